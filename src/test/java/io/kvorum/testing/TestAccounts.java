package io.kvorum.testing;

import io.kvorum.access.Account;
import io.kvorum.access.Accounts;
import io.kvorum.access.AccountsCodec;
import io.kvorum.access.Rights;
import io.kvorum.access.Tokens;
import io.kvorum.runtime.SecureEntropy;
import io.kvorum.text.Sha256;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.util.List;

/** Maintains an accounts file for a test, and issues the accounts' tokens. */
public final class TestAccounts {
    private final Path file;
    private Accounts accounts = Accounts.NONE;

    public TestAccounts(Path file) {
        this.file = file;
    }

    /** Returns the setting that points a node at the file. */
    public String setting() {
        return "access.accountsFile=" + file;
    }

    /** Creates an account, and returns the value of its {@code Authorization} header. */
    public String bearer(String name, String... rights) {
        return bearer(name, null, Rights.of(List.of(rights)));
    }

    public String bearer(String name, Instant expires, Rights rights) {
        String token = Tokens.create(new SecureEntropy());
        put(new Account(name, Sha256.hex(token), null, rights, expires, false, "ann"));
        return "Bearer " + token;
    }

    public void revoke(String name) {
        put(accounts.named(name).revokedBy("bob"));
    }

    public void put(Account account) {
        accounts = accounts.with(account);
        write(file, AccountsCodec.encode(accounts));
    }

    /** Atomically replaces a file with one that only its owner can read. */
    public static Path write(Path file, String text) {
        try {
            return Files.move(
                    Files.writeString(Files.createTempFile(file.getParent(), "new", null), text),
                    file,
                    StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
