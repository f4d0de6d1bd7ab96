package io.kvorum.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.testing.RawHttp;
import io.kvorum.testing.RawHttp.Response;
import io.kvorum.testing.TestAccounts;
import io.micrometer.core.instrument.Timer;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The console's files over HTTP. The samples among them are resources of the tests. */
class ConsoleRoutesTest {
    private static final String BROWSER = "text/html,application/xhtml+xml,application/xml;q=0.9,*/*;q=0.8";
    private static final String NOTHING_HERE =
            "No such API endpoint. The API is served at /kv/:key, /cluster/, /health and /metrics";

    private static ApiFixture open;

    @BeforeAll
    static void serve() {
        open = ApiFixture.serving();
    }

    @AfterAll
    static void close() {
        open.close();
    }

    private static Response under(ApiFixture api, String host, String path) {
        try (RawHttp http = api.connect()) {
            http.write("GET " + path + " HTTP/1.1\r\nHost: " + host + "\r\n\r\n");
            return http.read();
        }
    }

    private static void assertProblem(Response answer, int status, String code, String... inDetail) {
        assertThat(answer.status()).isEqualTo(status);
        assertThat(answer.json().getString("code")).isEqualTo(code);
        assertThat(answer.json().getString("detail")).contains(inDetail);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "/console/ | text/html; charset=utf-8 | <!doctype html>",
                "/console/?from=bookmark | text/html; charset=utf-8 | <!doctype html>",
                "/console/sample-1.js | text/javascript; charset=utf-8 | grüß dich",
                "/console/samples/sample.css | text/css; charset=utf-8 | margin",
                "/console/samples/sample.svg | image/svg+xml | <svg",
                "/console/lib/preact.js | text/javascript; charset=utf-8 | .preact={}",
                "/console/lib/hooks.js | text/javascript; charset=utf-8 | .preactHooks={}",
                "/console/lib/uplot.js | text/javascript; charset=utf-8 | var uPlot=",
                "/console/lib/uplot.css | text/css; charset=utf-8 | .uplot"
            })
    void a_file_comes_with_its_type_and_the_policy(String path, String type, String part) {
        Response file = open.send("GET", path);

        assertThat(file.status()).isEqualTo(200);
        assertThat(file.text()).containsIgnoringCase(part);
        assertThat(file.headers())
                .containsEntry("content-type", type)
                .containsEntry(
                        "content-security-policy",
                        "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' blob:; connect-src 'self';"
                                + " base-uri 'none'; form-action 'none'; frame-ancestors 'none';"
                                + " require-trusted-types-for 'script'; trusted-types 'none'")
                .containsEntry("x-content-type-options", "nosniff")
                .containsEntry("referrer-policy", "no-referrer")
                .containsEntry("cross-origin-opener-policy", "same-origin");
        assertThat(open.send("HEAD", path).header("Content-Length")).isEqualTo(Integer.toString(file.body().length));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "missing.js",
                "index.html",
                "samples",
                "samples/",
                "samples/not-served.json",
                "samples/deeper/not-served.css",
                "samples/../sample-1.js",
                "../console/sample-1.js",
                "../build.properties",
                "%2e%2e/build.properties",
                "samples%2Fsample.css",
                "/sample-1.js",
                "sample-1.js/",
                "lib/preact.umd.js.map"
            })
    void no_other_name_leads_to_a_file(String name) {
        assertProblem(open.send("GET", "/console/" + name), 404, "no_such_route", "No such file");
    }

    @Test
    void all_files_count_as_one_route() {
        List.of("/console", "/console/", "/console/sample-1.js", "/console/missing.js")
                .forEach(path -> open.send("GET", path));

        assertThat(open.meters.find("kvorum.http.requests").timers())
                .map((Timer timer) -> timer.getId().getTag("route"))
                .filteredOn(route -> route.contains("console"))
                .containsOnly("/console/");
    }

    @Test
    void a_browser_is_sent_to_the_console_by_a_relative_address() {
        assertThat(List.of(open.send("GET", "/", "Accept", BROWSER), open.send("GET", "/console")))
                .allSatisfy(answer -> {
                    assertThat(answer.status()).isEqualTo(302);
                    assertThat(answer.header("Location")).isEqualTo("console/");
                });
    }

    @Test
    void every_other_request_for_the_root_finds_nothing() {
        assertThat(List.of(
                        open.send("GET", "/"),
                        open.send("GET", "/", "Accept", "*/*"),
                        open.send("GET", "/", "Accept", "text/*"),
                        open.send("GET", "/", "Accept", "text/html;q=0"),
                        open.send("GET", "/", "Accept", "text/html/nonsense"),
                        open.send("DELETE", "/", "Accept", BROWSER),
                        open.send("GET", "/consoles", "Accept", BROWSER)))
                .allSatisfy(answer -> assertProblem(answer, 404, "no_such_route", NOTHING_HERE));
    }

    @Test
    void the_files_cannot_be_changed() {
        assertProblem(open.sendBody("PUT", "/console/sample-1.js", "x"), 405, "method_not_allowed", "GET, HEAD");
    }

    @Test
    void a_console_that_is_off_names_its_setting_and_draws_no_browser() {
        try (ApiFixture api = ApiFixture.serving("http.console=false")) {
            assertThat(List.of("/console", "/console/", "/console/lib/preact.js"))
                    .allSatisfy(path -> assertProblem(api.send("GET", path), 404, "no_such_route", "http.console"));
            assertProblem(api.send("GET", "/", "Accept", BROWSER), 404, "no_such_route", NOTHING_HERE);
        }
    }

    @Test
    void a_node_that_is_open_to_the_network_serves_the_console_under_its_own_names_only_and_the_api_under_any() {
        try (ApiFixture api = ApiFixture.serving("http.host=0.0.0.0", "http.advertised=node1.internal:80")) {
            assertThat(List.of("localhost:1", "LOCALHOST.", "10.1.2.3", "[::1]:80", "node1.internal"))
                    .allMatch(host -> under(api, host, "/console/").status() == 200);
            assertThat(List.of("/console/", "/console/lib/preact.js"))
                    .allSatisfy(path -> assertProblem(
                            under(api, "kv.example", path),
                            403,
                            "foreign_host",
                            "kv.example",
                            "http.hosts",
                            "accounts",
                            "proxy_set_header Host $host"));
            assertThat(under(api, "kv.example", "/internal/ping").status()).isEqualTo(200);
        }
    }

    @Test
    void a_node_that_requires_accounts_serves_the_console_under_any_name(@TempDir Path directory) {
        TestAccounts accounts = new TestAccounts(directory.resolve("accounts.json"));
        accounts.bearer("shop", "read:");
        try (ApiFixture required = ApiFixture.serving(accounts.setting());
                ApiFixture optional = ApiFixture.serving(accounts.setting(), "access.required=false");
                ApiFixture listed = ApiFixture.serving(accounts.setting(), "http.hosts=other.example")) {
            assertThat(under(required, "kv.example", "/console/").status()).isEqualTo(200);
            assertProblem(under(optional, "kv.example", "/console/"), 403, "foreign_host", "add it to http.hosts");
            assertProblem(under(listed, "kv.example", "/console/"), 403, "foreign_host", "add it to http.hosts");
        }
    }

    @Test
    void a_listed_name_opens_the_console_of_an_open_node() {
        try (ApiFixture api = ApiFixture.serving("http.hosts=kv.example")) {
            assertThat(under(api, "kv.example:8080", "/console/").status()).isEqualTo(200);
            assertProblem(
                    under(api, "other.example", "/console/"),
                    403,
                    "foreign_host",
                    "add it to http.hosts",
                    "proxy_set_header Host $host");
        }
    }

    /** A page whose name was made to lead to the node has the same origin as the node, too. */
    @ParameterizedTest
    @ValueSource(strings = {"/kv", "/cluster/leave"})
    void a_post_from_a_page_is_refused_even_when_its_origin_is_the_node(String path) {
        try (RawHttp http = open.connect()) {
            String host = "localhost:" + open.port();
            http.write("POST " + path + " HTTP/1.1\r\nHost: " + host + "\r\nOrigin: http://" + host
                    + "\r\nContent-Length: 2\r\n\r\n[]");

            assertProblem(http.read(), 403, "foreign_origin", "not allowed from this web page");
        }
    }
}
