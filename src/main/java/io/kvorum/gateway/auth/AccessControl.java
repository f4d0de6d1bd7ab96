package io.kvorum.gateway.auth;

import io.kvorum.access.Account;
import io.kvorum.access.Accounts;
import io.kvorum.access.AccountsCodec;
import io.kvorum.access.Audit;
import io.kvorum.access.Caller;
import io.kvorum.access.Handovers;
import io.kvorum.config.KvorumConfig;
import io.kvorum.config.TlsMode;
import io.kvorum.failure.KvorumException;
import io.kvorum.port.Clock;
import io.kvorum.runtime.FileWatch;
import io.kvorum.runtime.NamedFile;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.vertx.core.Vertx;
import java.util.List;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node's access control state: the accounts, secrets and keys currently in its files, and what it remembers of past
 * callers, such as failed logins. All servers of a node share one instance. Callable from any thread.
 */
public final class AccessControl {
    private static final Logger LOG = LoggerFactory.getLogger(AccessControl.class);

    private final KvorumConfig config;
    private final Audit audit;
    private final FailedLogins failedLogins;
    private final Handovers handovers;
    private final Signatures signatures;
    private final Jwts jwts;
    private final MeterRegistry meters;
    private final Counter anonymous;
    private final Counter plain;
    private volatile Accounts accounts = Accounts.NONE;
    private volatile boolean hasAccounts;
    private Runnable beforeFirstAccount = () -> {};

    /** Creates the state without reading any file; see {@link #watch(FileWatch, Vertx)}. */
    public AccessControl(KvorumConfig config, Clock clock, MeterRegistry meters) {
        this.config = config;
        this.audit = new Audit(clock);
        this.failedLogins = new FailedLogins(clock);
        this.handovers = new Handovers(clock, config.quorum().maxTimeoutMs());
        this.signatures = config.access().clusterSecretFile() == null
                ? null
                : new Signatures(clock, config.clock().maxSkewMs());
        this.jwts = config.jwt().keysFile() == null
                ? null
                : new Jwts(config.jwt(), clock, config.clock().maxSkewMs());
        this.hasAccounts = jwts != null;
        this.meters = meters;
        this.plain = Counter.builder("kvorum.tls.plain.requests")
                .description("Requests without TLS that were allowed only because tls.mode is optional")
                .register(meters);
        this.anonymous = Counter.builder("kvorum.access.anonymous")
                .description("Unauthenticated requests that were allowed only because access.required is false")
                .register(meters);
    }

    /**
     * Reads the configured files now, and again whenever they change. Blocks.
     *
     * @throws IllegalArgumentException if a file is unusable
     */
    public void watch(FileWatch files, Vertx vertx) {
        if (config.access().accountsFile() != null) {
            watch(
                    files,
                    NamedFile.text("access.accountsFile", config.access().accountsFile()),
                    text -> take(AccountsCodec.decode(text)));
        }
        if (signatures != null) {
            watch(
                    files,
                    NamedFile.secret("access.clusterSecretFile", config.access().clusterSecretFile()),
                    signatures::take);
        }
        if (jwts != null) {
            watch(files, NamedFile.open("jwt.keysFile", config.jwt().keysFile()), text -> jwts.take(vertx, text));
        }
        if (config.namesAccounts() && !hasAccounts) {
            LOG.warn("access.accountsFile contains no accounts, so anyone can access this node."
                    + " Run \"kvorum token create\" to add an account");
        }
    }

    private static void watch(FileWatch files, NamedFile file, Consumer<String> take) {
        files.add(List.of(file), texts -> {
            try {
                take.accept(texts.get(0));
            } catch (IllegalArgumentException e) {
                throw file.unusable(e.getMessage());
            }
        });
    }

    /** Runs a task that may block: now if the node has accounts, and otherwise just before the first takes effect. */
    public synchronized void onceItHasAccounts(Runnable task) {
        if (hasAccounts) {
            task.run();
        } else {
            beforeFirstAccount = task;
        }
    }

    private synchronized void take(Accounts now) {
        Accounts before = accounts;
        accounts = now;
        // The flag is never reset, because a file emptied by mistake must not turn access control off.
        if (!now.isEmpty() && !hasAccounts) {
            beforeFirstAccount.run();
            hasAccounts = true;
        }
        for (Account account : now.all()) {
            if (!account.equals(before.named(account.name()))) {
                Audit.event(
                        account.revoked() ? "account_revoked" : "account_set",
                        "account",
                        account.name(),
                        "by",
                        account.changedBy(),
                        "rights",
                        account.rights().words(),
                        "expires",
                        account.expires());
                warnOfMissingProvider(account);
            }
        }
        before.all().stream()
                .filter(account -> now.named(account.name()) == null)
                .forEach(account -> Audit.event("account_removed", "account", account.name()));
    }

    private void warnOfMissingProvider(Account account) {
        if (jwts == null && account.jwtSubject() != null && !account.revoked()) {
            LOG.warn(
                    "Account \"{}\" uses JWT authentication, which is not configured on this node."
                            + " Set jwt.keysFile, jwt.issuer and jwt.audience",
                    account.name());
        }
    }

    /** Whether a client without an account is refused. */
    public boolean refusesAnonymous() {
        return hasAccounts && config.access().required();
    }

    /**
     * Whether the internal routes refuse a caller that does not prove to be a node. Without that, accounts would
     * protect nothing.
     */
    public boolean refusesUnprovenNodes() {
        return config.tls().mode() == TlsMode.REQUIRED
                || (config.access().required() && (hasAccounts || signatures != null));
    }

    /** Whether a CA is configured, so that nodes can identify each other by their certificates. */
    public boolean hasAuthority() {
        return config.tls().isOn() && config.tls().authoritiesFile() != null;
    }

    /** Whether every call between nodes has TLS, so that a member with a certificate of its own needs no secret. */
    public boolean goesByCertificates() {
        return hasAuthority() && config.tls().mode() == TlsMode.REQUIRED;
    }

    /** A digest that is equal on nodes that admit the same callers; null on a node without accounts. */
    public String digest() {
        if (!hasAccounts) {
            return null;
        }
        return jwts == null ? accounts.digest() : accounts.digest() + "+" + jwts.digest();
    }

    /** Counts a refusal, and records it in the audit trail. */
    public void refused(String source, Caller caller, String route, String requestId, KvorumException why) {
        Counter.builder("kvorum.access.refused")
                .description("Requests and batch items denied by access control")
                .tag("code", why.code().code())
                .register(meters)
                .increment();
        audit.refused(
                source,
                "by",
                caller,
                "route",
                route,
                "code",
                why.code().code(),
                "detail",
                why.getMessage(),
                "id",
                requestId);
    }

    public Audit audit() {
        return audit;
    }

    public Handovers handovers() {
        return handovers;
    }

    /** The verifier of signed calls; null if no cluster secret is configured. */
    public Signatures signatures() {
        return signatures;
    }

    FailedLogins failedLogins() {
        return failedLogins;
    }

    /** The verifier of JWTs; null if no identity provider is configured. */
    Jwts jwts() {
        return jwts;
    }

    Accounts accounts() {
        return accounts;
    }

    /** Whether a node that is not yet a member must have the cluster secret, whatever its certificate. */
    public boolean asksNewcomersForSecret() {
        return signatures != null && config.access().required();
    }

    public boolean hasAccounts() {
        return hasAccounts;
    }

    public void countPlain() {
        plain.increment();
    }

    /** Whether to admit a request that is authenticated neither as an account nor as a node. */
    public boolean acceptAnonymous(Need need) {
        if (need.isForNodesOnly() ? refusesUnprovenNodes() : refusesAnonymous()) {
            return false;
        }
        if (hasAccounts || (need.isForNodesOnly() && signatures != null)) {
            anonymous.increment();
        }
        return true;
    }
}
