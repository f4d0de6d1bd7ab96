package io.kvorum.config;

/**
 * Who gets in. A path that nobody set is null.
 *
 * @param accountsFile default none, a file path; the accounts
 * @param clusterSecretFile default none, a file path; the secret by which nodes know each other without TLS
 * @param required default true, true or false; whether callers must prove who they are once they can
 * @param refuseOpen default true, true or false; whether the node refuses to listen beyond loopback without required accounts
 * @param bus default true, true or false; whether the event bus has the addresses for applications
 */
public record AccessConfig(
        String accountsFile, String clusterSecretFile, boolean required, boolean refuseOpen, boolean bus) {
    /** Advice for the operator of a node without authentication. */
    public static final String HOW_TO_CLOSE =
            "To require authentication, run \"kvorum token create admin --all --file accounts.json\", then add \"--set"
                    + " access.accountsFile=accounts.json\" to \"kvorum server\".";

    static final ConfigField<String> ACCOUNTS_FILE = FileType.field(
            "access.accountsFile", "The accounts file written by \"kvorum token\". Changes apply within two seconds.");
    static final ConfigField<String> CLUSTER_SECRET_FILE = FileType.field(
            "access.clusterSecretFile",
            "File of secrets for authentication between nodes, one per line, at least 32 characters each. The first"
                    + " is used for signing; all are accepted.");
    static final ConfigField<Boolean> REQUIRED = ConfigField.of(
            "access.required",
            new BooleanType(),
            true,
            "Whether to enforce authentication once accounts or a cluster secret are configured. Set to false while"
                    + " introducing authentication on a running cluster.");
    static final ConfigField<Boolean> REFUSE_OPEN = ConfigField.of(
            "access.refuseOpen",
            new BooleanType(),
            true,
            "Whether to refuse to start if the node would accept anonymous requests on a non-loopback address.");
    static final ConfigField<Boolean> BUS = ConfigField.of(
            "access.bus",
            new BooleanType(),
            true,
            "Whether an embedded node serves requests on the event bus, which has no authentication. Set to false"
                    + " if a bridge exposes its addresses. That also disables client().");

    static final AccessConfig DEFAULT = new AccessConfig(
            ACCOUNTS_FILE.defaultValue(),
            CLUSTER_SECRET_FILE.defaultValue(),
            REQUIRED.defaultValue(),
            REFUSE_OPEN.defaultValue(),
            BUS.defaultValue());

    static AccessConfig from(Settings settings) {
        return new AccessConfig(
                settings.get(ACCOUNTS_FILE),
                settings.get(CLUSTER_SECRET_FILE),
                settings.get(REQUIRED),
                settings.get(REFUSE_OPEN),
                settings.get(BUS));
    }

    void into(Settings settings) {
        settings.put(ACCOUNTS_FILE, accountsFile)
                .put(CLUSTER_SECRET_FILE, clusterSecretFile)
                .put(REQUIRED, required)
                .put(REFUSE_OPEN, refuseOpen)
                .put(BUS, bus);
    }
}
