package io.kvorum.gateway.auth;

import io.kvorum.access.Account;
import io.kvorum.access.Accounts;
import java.util.LinkedHashSet;
import java.util.Objects;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The certificate common names known to belong to clients: those that an account, revoked or not, has or has had since
 * the node started. Deleting an account must not give its certificate more rights, by letting it pass for a node's.
 * Callable from any thread.
 */
final class ClientNames {
    private static final Logger LOG = LoggerFactory.getLogger(ClientNames.class);
    private static final int MAX_REMOVED = 10_000;

    /** The common names of deleted accounts, oldest first. */
    private final Set<String> removed = new LinkedHashSet<>();

    private Accounts accounts = Accounts.NONE;

    synchronized void take(Accounts now) {
        accounts.all().stream()
                .map(Account::commonName)
                .filter(Objects::nonNull)
                .filter(name -> now.ofCertificate(name) == null)
                .forEach(this::remember);
        accounts = now;
    }

    private void remember(String name) {
        LOG.warn(
                "The account for client certificate CN={} was deleted. If the certificate's extended key usage"
                        + " includes serverAuth, it could be mistaken for a node certificate after the next restart."
                        + " To prevent this, restore the account, then revoke it rather than deleting it",
                name.replaceAll("\\p{C}", "?"));
        removed.add(name);
        if (removed.size() > MAX_REMOVED) {
            removed.remove(removed.iterator().next());
        }
    }

    synchronized boolean contains(String commonName) {
        return accounts.ofCertificate(commonName) != null || removed.contains(commonName);
    }
}
