package io.kvorum.config;

import java.util.Objects;

/**
 * Which tokens of an identity provider are accounts. What nobody set is null.
 *
 * @param keysFile default none, a file path; the provider's public keys
 * @param issuer default none, 1 to 1024 characters
 * @param audience default none, 1 to 1024 characters
 * @param rightsClaim default kvorum, 1 to 1024 characters
 */
public record JwtConfig(String keysFile, String issuer, String audience, String rightsClaim) {
    private static final TextType TEXT = new TextType("1 to 1024 characters", "^[^\\x00-\\x1f]{1,1024}$");

    static final ConfigField<String> KEYS_FILE = FileType.field(
            "jwt.keysFile",
            "File with the identity provider's public keys: a JWKS, or PEM keys or certificates. Changes"
                    + " apply within two seconds.");
    static final ConfigField<String> ISSUER = ConfigField.of(
            "jwt.issuer",
            new OptionalType<>(TEXT),
            null,
            "Expected value of the iss claim. Required with jwt.keysFile.");
    static final ConfigField<String> AUDIENCE = ConfigField.of(
            "jwt.audience",
            new OptionalType<>(TEXT),
            null,
            "Value that the aud claim must contain, so that tokens for other services are rejected."
                    + " Required with jwt.keysFile.");
    static final ConfigField<String> RIGHTS_CLAIM = ConfigField.of(
            "jwt.rightsClaim",
            TEXT,
            "kvorum",
            "The claim that lists permissions, such as \"read:shop/\". Accepts a claim name or a path like"
                    + " realm_access.roles.");

    static final JwtConfig DEFAULT = new JwtConfig(
            KEYS_FILE.defaultValue(), ISSUER.defaultValue(), AUDIENCE.defaultValue(), RIGHTS_CLAIM.defaultValue());

    public JwtConfig {
        Objects.requireNonNull(rightsClaim, "rightsClaim");
    }

    static JwtConfig from(Settings settings) {
        return new JwtConfig(
                settings.get(KEYS_FILE), settings.get(ISSUER), settings.get(AUDIENCE), settings.get(RIGHTS_CLAIM));
    }

    void into(Settings settings) {
        settings.put(KEYS_FILE, keysFile)
                .put(ISSUER, issuer)
                .put(AUDIENCE, audience)
                .put(RIGHTS_CLAIM, rightsClaim);
    }
}
