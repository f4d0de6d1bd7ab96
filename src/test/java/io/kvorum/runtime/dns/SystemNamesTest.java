package io.kvorum.runtime.dns;

import static io.kvorum.testing.Futures.await;
import static io.kvorum.testing.Futures.awaitFailure;
import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.net.UnknownHostException;
import java.util.List;
import org.junit.jupiter.api.Test;

class SystemNamesTest {
    private final SystemNames names = new SystemNames("names", Runnable::run);

    private Future<List<String>> lookUp(String name) {
        Promise<List<String>> answer = Promise.promise();
        names.lookUp(name, answer::complete, answer::fail);
        return answer.future();
    }

    @Test
    void this_machine_has_a_name() {
        assertThat(await(lookUp("localhost"))).isNotEmpty().allMatch(address -> address.matches("127\\..*|.*:.*1"));
    }

    @Test
    void what_is_no_name_leads_nowhere() {
        assertThat(awaitFailure(lookUp("[1"), UnknownHostException.class)).hasMessageContaining("[1");
    }
}
