package io.kvorum.access;

import io.kvorum.text.Sha256;
import java.security.MessageDigest;
import java.util.Collection;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** All accounts of a file. Immutable. */
public final class Accounts {
    public static final Accounts NONE = new Accounts(List.of());

    private static final int DIGEST_DIGITS = 12;

    private final Map<String, Account> byName = new TreeMap<>();
    private final Map<String, Account> byCommonName = new HashMap<>();
    private final Map<String, Account> byJwtSubject = new HashMap<>();
    private final Map<Hash, Account> byHash = new HashMap<>();

    /** @throws IllegalArgumentException when two have the same name, token, certificate or JWT subject */
    public Accounts(Collection<Account> accounts) {
        for (Account account : accounts) {
            if (byName.put(account.name(), account) != null) {
                throw new IllegalArgumentException(
                        "two accounts have the same name, \"" + account.name() + "\"; remove one of them");
            }
            if (account.jwtSubject() != null) {
                requireFirst(byJwtSubject.put(account.jwtSubject(), account), account, "JWT subject");
            } else if (account.sha256() == null) {
                requireFirst(byCommonName.put(account.commonName(), account), account, "common name");
            } else {
                requireFirst(
                        byHash.put(new Hash(HexFormat.of().parseHex(account.sha256())), account), account, "token");
            }
        }
    }

    private static void requireFirst(Account before, Account account, String what) {
        if (before != null) {
            throw new IllegalArgumentException("accounts \"" + before.name() + "\" and \"" + account.name()
                    + "\" have the same " + what + "; remove one of them");
        }
    }

    /** All accounts, sorted by name. */
    public List<Account> all() {
        return List.copyOf(byName.values());
    }

    public boolean isEmpty() {
        return byName.isEmpty();
    }

    /** The account with this name, or null. */
    public Account named(String name) {
        return byName.get(name);
    }

    /** The account whose token has this SHA-256, null when there is none. */
    public Account ofToken(byte[] sha256) {
        return byHash.get(new Hash(sha256));
    }

    /** The account for a trusted certificate's common name, or null. */
    public Account ofCertificate(String commonName) {
        return byCommonName.get(commonName);
    }

    /** The account for a verified JWT's subject, or null. */
    public Account ofJwtSubject(String subject) {
        return byJwtSubject.get(subject);
    }

    /** A copy with the account added, replacing any account of the same name. */
    public Accounts with(Account account) {
        Map<String, Account> all = new TreeMap<>(byName);
        all.put(account.name(), account);
        return new Accounts(all.values());
    }

    /**
     * Like {@link #with}, but keeps the replaced account's common name or JWT subject in a separate, revoked account. Otherwise its
     * certificate could be mistaken for a new node's, and its JWTs would get the rights that they claim.
     */
    public Accounts withSuccessor(Account account) {
        Map<String, Account> all = new TreeMap<>(byName);
        Account old = named(account.name());
        if (old != null && old.sha256() == null) {
            all.put(old.retiredName(), old.retired());
        }
        if (account.sha256() == null) {
            all.remove(account.retiredName());
        }
        all.put(account.name(), account);
        return new Accounts(all.values());
    }

    /** A checksum of the accounts that ignores the file's formatting and who changed them. */
    public String digest() {
        List<Account> unsigned = byName.values().stream()
                .map(one -> new Account(
                        one.name(),
                        one.sha256(),
                        one.commonName(),
                        one.jwtSubject(),
                        one.rights(),
                        one.expires(),
                        one.revoked(),
                        null))
                .toList();
        return Sha256.hex(AccountsCodec.encode(new Accounts(unsigned))).substring(0, DIGEST_DIGITS);
    }

    /** A token's hash, compared in constant time. The map's bucket depends only on the hash, which reveals nothing about the token. */
    private static final class Hash {
        private final byte[] bytes;

        Hash(byte[] bytes) {
            this.bytes = bytes;
        }

        @Override
        public boolean equals(Object o) {
            return o instanceof Hash other && MessageDigest.isEqual(bytes, other.bytes);
        }

        @Override
        public int hashCode() {
            return bytes[0] << Byte.SIZE ^ bytes[1];
        }
    }
}
