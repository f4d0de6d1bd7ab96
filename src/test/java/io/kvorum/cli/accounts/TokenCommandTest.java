package io.kvorum.cli.accounts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.access.Account;
import io.kvorum.access.Accounts;
import io.kvorum.access.AccountsCodec;
import io.kvorum.access.Rights;
import io.kvorum.cli.CliTest;
import io.kvorum.cli.command.FileReplacement;
import io.kvorum.failure.Outcome;
import io.kvorum.testing.NeedsPosix;
import io.kvorum.text.Sha256;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@NeedsPosix
class TokenCommandTest extends CliTest {
    @TempDir
    private Path directory;

    private Path file() {
        return directory.resolve("accounts.json");
    }

    private Outcome token(String words) {
        return run(
                Map.of("KVORUM_ACCESS_ACCOUNTS_FILE", file().toString(), "SUDO_USER", "ann"),
                ("token " + words).split(" ", -1));
    }

    private Accounts accounts() throws IOException {
        return AccountsCodec.decode(Files.readString(file()));
    }

    private String mode() throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(file()));
    }

    @Test
    void the_token_is_printed_once_and_its_hash_never() throws IOException {
        Outcome created = token("create shop --read shop/ --write shop/ --expires 90d");
        String secret = created.out().strip();
        Account shop = accounts().named("shop");

        assertThat(shop.sha256()).isEqualTo(Sha256.hex(secret));
        assertThat(shop.rights().words()).containsExactly("read:shop/", "write:shop/");
        assertThat(Duration.between(Instant.now(), shop.expires()).toDays()).isEqualTo(89);
        assertThat(shop.changedBy()).startsWith("ann");
        assertThat(mode()).isEqualTo("rw-------");
        assertThat(created.err()).contains("to each node").doesNotContain(secret);
        assertThat(List.of(token("list").out(), token("list -o json").out()))
                .allSatisfy(list ->
                        assertThat(list).contains("active", "read:shop/").doesNotContain(shop.sha256()));
        assertThat(token("revoke " + secret).failed(3, "no_such_account").err()).doesNotContain(secret);
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void a_file_may_have_a_byte_order_mark_and_crlf(String encoding) throws IOException {
        token("create shop --read köln/");
        Files.write(file(), ("\uFEFF" + Files.readString(file()).replace("\n", "\r\n")).getBytes(encoding));

        assertThat(token("list").succeeded().out()).contains("read:köln/");
    }

    @Test
    void a_file_that_is_not_utf_8_is_refused_and_not_rewritten() throws IOException {
        token("create shop --read köln/");
        byte[] latin1 = Files.readString(file()).getBytes(StandardCharsets.ISO_8859_1);
        Files.write(file(), latin1);

        for (String command : List.of("list", "create other --all", "revoke shop")) {
            Outcome outcome = token(command);
            assertThat(outcome.exit()).isNotZero();
            assertThat(outcome.err()).contains("Save it as UTF-8").doesNotContain("\uFFFD");
        }
        assertThat(file()).hasBinaryContent(latin1);
    }

    @ParameterizedTest
    @CsvSource({"1h30m", "PT90M", "1h30m0s"})
    void the_end_may_be_any_duration(String duration) throws IOException {
        token("create shop --all --expires " + duration);

        assertThat(Duration.between(Instant.now(), accounts().named("shop").expires())
                        .toMinutes())
                .isBetween(80L, 90L);
    }

    @Test
    void an_account_of_a_jwt_subject_has_no_token_and_keeps_the_subject_to_itself() throws IOException {
        String subject = "system:serviceaccount:shop:cart";
        assertThat(token("create cart --read cart/ --jwt-subject " + subject).out())
                .isEmpty();
        assertThat(token("list").out()).contains("sub=" + subject);
        assertThat(token("list -o json").out()).contains(subject);

        token("revoke cart");
        assertThat(accounts().ofJwtSubject(subject).revoked()).isTrue();
        assertThat(token("create other --all --jwt-subject " + subject)
                        .failed(4, "account_exists")
                        .err())
                .contains("cart");

        token("create cart --monitor --jwt-subject " + subject);
        assertThat(accounts().ofJwtSubject(subject).rights().words()).containsExactly("monitor");
    }

    @ParameterizedTest
    @CsvSource({"--common-name, --common-name=new", "--common-name, --admin", "--jwt-subject, --jwt-subject=new"})
    void a_revoked_certificate_or_subject_stays_revoked_when_its_name_is_used_again(String flag, String successor)
            throws IOException {
        String name = "n".repeat(64);
        token("create " + name + " --all " + flag + " old");
        token("revoke " + name);
        assertThat(accounts().all()).hasSize(1);

        assertThat(token("create " + name + " --monitor " + successor).exit()).isZero();
        assertThat(accounts().named(name).revoked()).isFalse();
        assertThat(holderOfOld(flag).revoked()).isTrue();

        token("revoke " + name);
        assertThat(token("create " + name + " --all " + flag + " old").exit()).isZero();
        assertThat(holderOfOld(flag)).isEqualTo(accounts().named(name));
    }

    private Account holderOfOld(String flag) throws IOException {
        return flag.equals("--common-name")
                ? accounts().ofCertificate("old")
                : accounts().ofJwtSubject("old");
    }

    @Test
    void a_name_is_free_again_when_its_account_has_ended() throws IOException {
        Files.writeString(
                file(),
                AccountsCodec.encode(
                        Accounts.NONE.with(new Account("shop", null, "shop", Rights.ALL, Instant.EPOCH, false, null))));
        assertThat(token("create shop --read ").err()).contains("can read ALL keys");
        assertThat(token("create shop --all").failed(4, "account_exists").out()).isEmpty();
        assertThat(token("revoke shop").exit()).isZero();
        assertThat(accounts().named("shop").revoked()).isTrue();
        assertThat(token("create shop --admin --common-name till --expires 2999-01-02")
                        .out())
                .isEmpty();
        assertThat(accounts().ofCertificate("till").expires()).isEqualTo("2999-01-02T00:00:00Z");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "shop | no permissions",
                "shop --read shop/* | use \"shop/\"",
                "shop --all --read shop/ | cannot be combined",
                "a/b --all | letters",
                "shop --all --expires 90 | a duration between",
                "shop --all --expires 2001-01-01 | future",
                "shop --all --jwt-subject system:serviceaccount:shop:* | not a pattern",
                "shop --all --jwt-subject a --common-name b | not both",
                "shop --all --common-name CN=shop | must be a plain name, such as"
            })
    void a_slip_makes_no_account(String words, String hint) {
        assertThat(token("create " + words).failed(2, "usage").err()).contains(hint);
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void a_file_that_holds_something_else_stays() throws IOException {
        Files.writeString(file(), "{\"node\":{}}");
        assertThat(token("create shop --all").failed(1, "error").out()).isEmpty();
        assertThat(file()).hasContent("{\"node\":{}}");
        assertThat(directory).isDirectoryNotContaining("glob:**.lock");
    }

    @Test
    void the_file_of_a_configuration_keeps_its_link_mode_and_owner() throws IOException {
        Path link = Files.createSymbolicLink(directory.resolve("link"), file().getFileName());
        Files.setPosixFilePermissions(Files.createFile(file()), PosixFilePermissions.fromString("rw-r-----"));
        if (Files.getAttribute(file(), "unix:uid").equals(0)) {
            Files.setAttribute(file(), "unix:uid", 65532);
            Files.setAttribute(file(), "unix:gid", 65531);
        }
        Map<String, Object> before = Files.readAttributes(file(), "unix:uid,gid,mode");
        Path conf = Files.writeString(
                directory.resolve("conf"),
                JsonObject.of("access", JsonObject.of("accountsFile", link.toString()))
                        .encode());

        assertThat(run(Map.of("KVORUM_CONF", conf.toString()), "token", "create", "shop", "--all")
                        .exit())
                .isZero();

        assertThat(link).isSymbolicLink();
        assertThat(accounts().all()).hasSize(1);
        assertThat(Files.readAttributes(file(), "unix:uid,gid,mode")).isEqualTo(before);
    }

    @Test
    void commands_at_once_lose_nothing() throws IOException {
        List<CompletableFuture<Outcome>> all = IntStream.range(0, 6)
                .mapToObj(i -> CompletableFuture.supplyAsync(
                        () -> token("create n" + i + " --all"), task -> new Thread(task).start()))
                .toList();
        List<String> hashes =
                all.stream().map(one -> Sha256.hex(one.join().out().strip())).toList();
        assertThat(accounts().all()).map(Account::sha256).isEqualTo(hashes);
    }

    @Test
    void who_waits_in_vain_hears_what_to_remove() throws IOException {
        try (FileReplacement first = FileReplacement.locked(file(), Duration.ZERO)) {
            assertThatThrownBy(() -> FileReplacement.locked(file(), Duration.ofMillis(20)))
                    .hasMessageEndingWith("remove the stale lock file " + file() + ".lock");
            first.commit("first");
        }
        assertThat(file()).hasContent("first");
    }
}
