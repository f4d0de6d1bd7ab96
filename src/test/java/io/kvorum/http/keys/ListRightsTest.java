package io.kvorum.http.keys;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.kvorum.access.Account;
import io.kvorum.access.Rights;
import io.kvorum.bus.CoordinatorMessages.ListKeys;
import io.kvorum.http.ApiFixture;
import io.kvorum.request.ListAnswer;
import io.kvorum.request.ListEntry;
import io.kvorum.testing.RawHttp;
import io.kvorum.testing.TestAccounts;
import io.kvorum.text.Sha256;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that a list that is under way reads no further page once its account has lost the right. */
class ListRightsTest {
    private static final String LINES = "application/x-ndjson";

    @TempDir
    Path directory;

    private final Promise<ListAnswer> firstPage = Promise.promise();
    private final AtomicInteger pages = new AtomicInteger();
    private TestAccounts accounts;
    private String bearer;
    private ApiFixture api;

    @BeforeEach
    void start() {
        accounts = new TestAccounts(directory.resolve("accounts.json"));
        bearer = accounts.bearer("shop", "read:shop/", "monitor");
        api = ApiFixture.serving(accounts.setting(), "quorum.timeoutMs=30000");
        api.coordinator = message -> !(message instanceof ListKeys)
                ? Future.failedFuture("Only lists are expected")
                : pages.incrementAndGet() == 1 ? firstPage.future() : Future.succeededFuture(page("shop/later", null));
    }

    @AfterEach
    void stop() {
        api.close();
    }

    private static ListAnswer page(String key, String next) {
        return new ListAnswer(List.of(ListEntry.of(key, ApiFixture.text("value"), true)), next);
    }

    private void revoke() {
        accounts.revoke("shop");
        awaitStatusOfMonitoring(401);
    }

    private void awaitStatusOfMonitoring(int status) {
        await().until(() -> {
            api.files.lookInBackground();
            return api.send("GET", "/cluster/nodes?unknown", "Authorization", bearer)
                            .status()
                    == status;
        });
    }

    private RawHttp.Response list(String query, Runnable duringFirstPage) {
        try (RawHttp http = new RawHttp(api.port())) {
            http.write(RawHttp.request(
                    "GET", "/kv?prefix=shop/&" + query, null, "Authorization", bearer, "Accept", LINES));
            await().until(() -> pages.get() == 1);
            duringFirstPage.run();
            firstPage.complete(page("shop/first", "shop/first"));
            return http.read();
        }
    }

    @Test
    void a_stream_ends_with_its_token() {
        RawHttp.Response answer = list("values=true", this::revoke);

        assertThat(answer.text()).contains("shop/first", "has been revoked").doesNotContain("shop/later");
        assertThat(answer.isComplete()).isFalse();
    }

    @Test
    void a_stream_ends_when_its_account_may_read_less() {
        RawHttp.Response answer = list("values=true", () -> {
            Rights fewer = Rights.of(List.of("read:shop/f"));
            String hash = Sha256.hex(bearer.substring("Bearer ".length()));
            accounts.put(new Account("shop", hash, null, fewer, null, false, null));
            awaitStatusOfMonitoring(403);
        });

        assertThat(answer.text()).contains("forbidden").doesNotContain("shop/later");
    }

    @Test
    void a_backup_page_is_refused_if_its_body_comes_after_the_revocation() {
        try (RawHttp http = new RawHttp(api.port())) {
            http.write("POST /backup/page?prefix=shop/ HTTP/1.1\r\nHost: localhost\r\nAuthorization: " + bearer
                    + "\r\nContent-Type: application/json\r\nContent-Length: 2\r\nExpect: 100-continue\r\n\r\n");
            assertThat(http.readHead().status()).isEqualTo(100);
            revoke();

            http.write("{}");

            assertThat(http.read().status()).isEqualTo(401);
        }
    }

    @Test
    void a_count_ends_with_its_token() {
        assertThat(list("count=true", this::revoke).status()).isEqualTo(401);
        assertThat(pages).hasValue(1);
    }
}
