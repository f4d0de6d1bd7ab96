package io.kvorum.gateway.auth;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.kvorum.access.Account;
import io.kvorum.access.Accounts;
import io.kvorum.access.Caller;
import io.kvorum.access.Certified;
import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.port.Clock;
import io.kvorum.text.Sha256;
import java.security.MessageDigest;

/**
 * Authenticates client requests, by bearer token if there is one and by client certificate otherwise. Used on one event
 * loop.
 */
public final class Authenticator {
    private static final String BEARER = "Bearer ";

    private static final int REMEMBERED = 1_024;

    private final AccessControl control;
    private final Clock clock;
    private final MessageDigest digest = Sha256.newDigest();

    /**
     * A cache of each connection's last valid token, in a slot that other connections may share. A connection usually
     * repeats the same token, and hashing it would take a fiftieth of a read's time.
     */
    private final Login[] lastLogins = new Login[REMEMBERED];

    /** A cached login. It is not a record, because a record's string form would print the token. */
    private static final class Login {
        private final String header;
        private final Accounts among;
        private final Account account;

        Login(String header, Accounts among, Account account) {
            this.header = header;
            this.among = among;
            this.account = account;
        }

        /** Compares in constant time, because the other header may be an attacker's guess. */
        boolean hasHeader(String other) {
            if (other.length() != header.length()) {
                return false;
            }
            int differences = 0;
            for (int i = 0; i < other.length(); i++) {
                differences |= header.charAt(i) ^ other.charAt(i);
            }
            return differences == 0;
        }
    }

    public Authenticator(AccessControl control, Clock clock) {
        this.control = control;
        this.clock = clock;
    }

    /**
     * Returns the caller's account, or null if the request names none.
     *
     * @param header the Authorization header; null if absent
     * @param certified the client's certificate; null if there is none
     * @param connection any object that is the same for all requests of a connection
     * @throws KvorumException UNAUTHENTICATED if the credentials are not valid, or TOO_MANY_FAILED_LOGINS
     */
    public Caller account(String header, Certified certified, String address, Object connection, Need need) {
        Login last = header == null ? null : lastLogins[place(connection)];
        if (last != null && last.among == control.accounts() && last.hasHeader(header)) {
            return valid(last.account, Caller.Kind.TOKEN, need);
        }
        if (header != null && header.regionMatches(true, 0, BEARER, 0, BEARER.length())) {
            return ofToken(header, address, connection, need);
        }
        Account account = certified == null ? null : control.accounts().ofCertificate(certified.commonName());
        return account == null ? null : valid(account, Caller.Kind.CERTIFICATE, need);
    }

    /**
     * Counts the failure of a request with a token as a failed login and returns the penalty, or returns null if it is
     * not a failed login.
     */
    public FailedLogins.Penalty penalty(String address, Throwable failure) {
        return failure instanceof KvorumException refusal
                        && refusal.code() == FailureCode.UNAUTHENTICATED
                        && !TokenFault.isOnlyUntimely(refusal)
                ? control.failedLogins().add(address, refusal)
                : null;
    }

    private static int place(Object connection) {
        return System.identityHashCode(connection) & (REMEMBERED - 1);
    }

    private Caller ofToken(String header, String address, Object connection, Need need) {
        String token = header.substring(BEARER.length()).strip();
        byte[] sha256 = digest.digest(token.getBytes(ISO_8859_1));
        Accounts accounts = control.accounts();
        Account account = accounts.ofToken(sha256);
        if (account != null) {
            lastLogins[place(connection)] = new Login(header, accounts, account);
            return valid(account, Caller.Kind.TOKEN, need);
        }
        if (control.jwts() != null && token.indexOf('.') >= 0) {
            Caller claimed = control.jwts().caller(token, sha256, address, need);
            // An account takes precedence over the claims, so that the operator can narrow or revoke what a provider
            // grants.
            Account named = accounts.ofJwtSubject(claimed.name());
            return named == null ? claimed : valid(named, Caller.Kind.JWT, need);
        }
        throw TokenFault.INVALID.refusal(
                need,
                "Unknown token. Check that the token is not truncated and that every node has the current accounts file");
    }

    private Caller valid(Account account, Caller.Kind kind, Need need) {
        if (account.revoked()) {
            throw ended(account, "has been revoked", kind, need);
        }
        if (account.expires() != null && account.hasExpired(clock.wallMillis())) {
            throw ended(account, "expired at " + account.expires(), kind, need);
        }
        return new Caller(kind, account.name(), account.rights());
    }

    private static KvorumException ended(Account account, String how, Caller.Kind kind, Need need) {
        String why = "Account \"" + account.name() + "\" " + how + "; ask your administrator for new credentials";
        return kind == Caller.Kind.CERTIFICATE ? need.unauthenticated(why) : TokenFault.INVALID.refusal(need, why);
    }
}
