package io.kvorum.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.cli.CliTest;
import io.vertx.core.json.JsonObject;
import org.junit.jupiter.api.Test;

class ExplainCommandTest extends CliTest {
    private static final JsonObject ANSWER = new JsonObject("""
            {"key":"a/b","hash":7,"summary":"The replicas differ.",
             "present":{"n":2,"w":2,"r":1,"replicas":["a","c"],"tokens":[{"token":8,"node":"a","zone":"x","role":"replica"},
              {"token":9,"node":"b","zone":"x","role":"same_zone"},{"token":10,"node":"c","zone":"y","role":"replica"}]},
             "next":{"n":1,"w":1,"r":1,"replicas":["a"],"tokens":[{"token":8,"node":"a","zone":null,"role":"replica"}]},
             "replicas":[{"node":"a","state":"current","record":{"clock":{"a@1":2},"promise":"5.00000","siblingCount":3,"siblings":[
               {"kind":"value","etag":"a@1:2","value":{"format":"text","preview":"\\u001b[31m\\n","bytes":6}},
               {"kind":"tombstone","etag":"a@1:1","value":null}]}},
              {"node":"c","state":"stale","record":null}],
             "hints":[{"keeper":"a","replica":"c"}],"hintsUnknown":[{"node":"b","reason":"no_answer"}]}
            """);

    @Test
    void replicas_hints_and_both_layouts_are_shown_and_a_value_stays_in_its_row() {
        node.route("GET /cluster/explain/a%2Fb", 200, ANSWER);
        assertThat(run("explain", "a/b").succeeded().lines())
                .containsSubsequence(
                        "The replicas differ.",
                        "a        current  a@1:2  -        \"\\u001b[31m\\n\"",
                        "a        current  a@1:1  -        tombstone",
                        "a        current  -      -        and 1 more",
                        "c        stale    -      -        nothing",
                        "a has vector clock {\"a@1\":2} and Paxos promise 5.00000",
                        "a holds an undelivered write (hint) for c",
                        "Cannot check b for undelivered writes (hints): it did not respond",
                        "9      b     x     skipped: zone already has enough replicas",
                        "10     c     y     replica 2",
                        "After the layout change, with n=1 w=1 r=1:");
        assertThat(new JsonObject(
                        run("explain", "a/b", "-o", "json").succeeded().out()))
                .isEqualTo(ANSWER);
    }
}
