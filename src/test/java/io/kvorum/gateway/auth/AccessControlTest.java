package io.kvorum.gateway.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.failure.KvorumException;
import io.kvorum.runtime.FileWatch;
import io.kvorum.testing.Configs;
import io.kvorum.testing.LoggedLines;
import io.kvorum.testing.ManualClock;
import io.kvorum.testing.TestAccounts;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AccessControlTest {
    @TempDir
    Path directory;

    private final ManualClock clock = new ManualClock();

    @Test
    void the_first_account_shuts_the_door_and_no_mishap_with_the_file_opens_it() throws IOException {
        Path file = TestAccounts.write(directory.resolve("accounts.json"), "{\"accounts\":[]}");
        TestAccounts accounts = new TestAccounts(file);
        AccessControl control = new AccessControl(Configs.of(accounts.setting()), clock, new SimpleMeterRegistry());
        FileWatch files = new FileWatch();
        control.watch(files, null);
        assertThat(control.refusesAnonymous()).isFalse();

        accounts.bearer("shop", "read:");
        files.look();
        assertThat(control.refusesAnonymous() && control.refusesUnprovenNodes()).isTrue();

        try (LoggedLines log = LoggedLines.of(FileWatch.class.getName())) {
            Files.writeString(file, "{\"accounts\":[");
            IntStream.range(0, 3).forEach(again -> files.look());
            Files.delete(file);
            files.look();
            assertThat(log.all()).singleElement().asString().contains("access.accountsFile", "line 1");
        }
        assertThat(control.accounts().named("shop")).isNotNull();
        assertThat(files.stale()).isOne();

        TestAccounts.write(file, "{\"accounts\":[]}");
        files.look();
        assertThat(control.accounts().isEmpty() && control.refusesAnonymous()).isTrue();
        assertThat(files.stale()).isZero();
    }

    @Test
    void a_file_that_is_not_utf_8_stops_a_start() throws IOException {
        Path file = TestAccounts.write(directory.resolve("accounts.json"), "{\"accounts\":[]}");
        TestAccounts accounts = new TestAccounts(file);
        accounts.bearer("shop", "read:köln/");
        String text = Files.readString(file);
        Files.writeString(file, text, StandardCharsets.ISO_8859_1);
        AccessControl control = new AccessControl(Configs.of(accounts.setting()), clock, new SimpleMeterRegistry());

        assertThatThrownBy(() -> control.watch(new FileWatch(), null))
                .hasMessageContainingAll("access.accountsFile", "UTF-8");

        // Earlier commands stored U+FFFD when they rewrote such a file.
        Files.writeString(file, text.replace('ö', '\uFFFD'));
        control.watch(new FileWatch(), null);
        assertThat(control.accounts().all()).hasSize(1);
    }

    @Test
    void failed_logins_slow_their_own_network_down_until_they_are_forgiven() {
        FailedLogins logins = new FailedLogins(clock);
        KvorumException refusal = Need.READ.unauthenticated("No");

        List<Long> delays = IntStream.range(1, 100)
                .mapToObj(host -> logins.add("2001:db8::" + host, refusal).delayMillis())
                .toList();

        assertThat(delays).isSorted().startsWith(0L).endsWith(1_000L);
        assertThat(logins.add("2001:db8:0:1::1", refusal).delayMillis()).isZero();
        clock.advanceMillis(150_000);
        assertThat(logins.add("2001:db8::1", refusal)).isEqualTo(new FailedLogins.Penalty(refusal, 0));
    }
}
