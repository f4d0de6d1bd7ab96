package io.kvorum.http.keys;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.http.ApiFixture;
import io.kvorum.request.RequestFields;
import io.kvorum.request.WriteRequest;
import io.kvorum.testing.RawHttp;
import io.kvorum.version.Expiry;
import io.vertx.core.Future;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How HTTP says when a value ends. */
class KeyExpiryTest {
    private static final String MOMENT = "2030-12-24T20:15:30.123Z";
    private static final Expiry AT_MOMENT = Expiry.at(1_924_373_730_123L);

    private static ApiFixture api;

    @BeforeAll
    static void start() {
        api = ApiFixture.paused();
    }

    @AfterAll
    static void stop() {
        api.close();
    }

    @BeforeEach
    void takeAnything() {
        api.asked.clear();
        api.coordinator = message -> Future.succeededFuture(ApiFixture.written(
                ((WriteRequest) message).key(),
                ApiFixture.state(ApiFixture.sibling("node1@00", 1, ((WriteRequest) message).value()))));
    }

    private static Expiry said(RawHttp.Response answer) {
        assertThat(answer.status()).as(answer.text()).isEqualTo(200);
        return api.lastAsked(WriteRequest.class).expiry();
    }

    @Test
    void the_end_stands_in_the_query_or_in_the_envelope() {
        Expiry after = Expiry.after(90_000);
        assertThat(said(api.sendBody("PUT", "/kv/k?ttl=90s", "{\"value\":\"a\"}")))
                .isEqualTo(after);
        assertThat(said(api.sendBody("PUT", "/kv/k?ttl=90%20S", "a", "Content-Type", "text/plain")))
                .isEqualTo(after);
        assertThat(said(api.sendBody("PUT", "/kv/k", "{\"value\":\"a\",\"ttl\":90}")))
                .isEqualTo(after);
        assertThat(said(api.sendBody("PUT", "/kv/k?ttl=90", "{\"value\":\"a\",\"ttl\":\"90s\"}")))
                .isEqualTo(after);
        assertThat(said(api.sendBody("PUT", "/kv/k", "{\"value\":\"a\",\"expires\":\"" + MOMENT + "\"}")))
                .isEqualTo(AT_MOMENT);
        assertThat(said(api.sendBody("PUT", "/kv/k?expires=" + MOMENT, "a", "Content-Type", "text/plain")))
                .isEqualTo(AT_MOMENT);
        assertThat(said(api.sendBody("PUT", "/kv/k", "{\"value\":\"a\"}"))).isNull();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "PUT | /kv/k?ttl=PT30M | {'value':'a','ttl':null,'expires':null}",
                "PUT | /kv/k | {'value':'a','ttl':'30m0s','context':null,'contentType':null,'valueBase64':null}",
                "PUT | /kv/k | {'value':null,'ttl':1800.0}",
                "PATCH | /kv/k | {'ttl':'0.5h','expires':null}",
                "POST | /kv?ttl=30m0s | [{'op':null,'key':'k','value':'a','ttl':null,'ifMatch':null,'w':null}]",
                "POST | /kv | [{'op':'patch','key':'k','ttl':1.8e3,'context':null,'timeoutMs':null}]"
            })
    void durations_and_nulls_are_taken_as_programs_write_them(String method, String uri, String body) {
        assertThat(said(api.sendBody(method, uri, body.replace('\'', '"')))).isEqualTo(Expiry.after(1_800_000));
    }

    @Test
    void a_patch_takes_the_end_from_the_query_or_the_body_and_nothing_else() {
        api.send("PATCH", "/kv/k?ttl=10m");
        assertThat(api.lastAsked(WriteRequest.class).changesExpiry()).isTrue();
        assertThat(api.lastAsked(WriteRequest.class).expiry()).isEqualTo(Expiry.after(600_000));
        assertThat(said(api.sendBody("PATCH", "/kv/k", "{\"expires\":\"" + MOMENT + "\"}")))
                .isEqualTo(AT_MOMENT);
        assertThat(said(api.send("PATCH", "/kv/k?ttl=none&timeoutMs=27000"))).isEqualTo(Expiry.NEVER);
        assertThat(api.lastAsked(WriteRequest.class).options().get(RequestFields.TIMEOUT))
                .isEqualTo(27_000);
        api.asked.clear();

        for (RawHttp.Response refused : List.of(
                api.send("PATCH", "/kv/k"),
                api.sendBody("PATCH", "/kv/k", "{}"),
                api.sendBody("PATCH", "/kv/k", "{\"ttl\":null}"),
                api.sendBody("PATCH", "/kv/k?ttl=1h", "{\"value\":\"a\"}"))) {
            assertThat(refused.status()).isEqualTo(400);
            assertThat(refused.json().getString("detail")).contains("ttl");
        }
        assertThat(api.asked).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "?ttl=0 | {'value':'a'} | greater than 0",
                "?ttl= | {'value':'a'} | must be a duration like",
                "?ttl=90s | {'value':'a','ttl':'91s'} | conflicts with",
                "?ttl=90s | {'value':'a','expires':'2030-12-24T20:15:30Z'} | mutually exclusive",
                "'' | {'value':'a','ttl':true} | must be a duration like",
                "'' | {'value':'a','ttl':-1.5} | must be a duration like",
                "'' | {'value':'a','ttl':null,'ttl':1} | duplicate field",
                "'' | {'value':'a','tll':null} | unknown field",
                "'' | {'value':null,'valueBase64':'YQ=='} | got both",
                "'' | {'value':'a','expires':1924373730} | must be a string",
                "'' | {'value':'a','expires':'soon'} | must be a timestamp like 2030",
            })
    void a_bad_end_is_refused_with_what_is_expected(String query, String body, String expected) {
        RawHttp.Response answer = api.sendBody("PUT", "/kv/k" + query, body.replace('\'', '"'));

        assertThat(answer.status()).isEqualTo(400);
        assertThat(answer.json().getString("code")).isEqualTo("invalid_request");
        assertThat(answer.json().getString("detail")).contains(expected);
        assertThat(api.asked).isEmpty();
    }
}
