package io.kvorum.runtime.dns;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class MergedNamesTest {
    private final Promise<List<String>> ofVertx = Promise.promise();
    private final Promise<List<String>> ofSystem = Promise.promise();
    private final List<Runnable> delayed = new ArrayList<>();
    private int systemLookups;
    private final MergedNames names = new MergedNames(
            (name, found, failed) -> ofVertx.future().onComplete(found::accept, failed::accept),
            (name, found, failed) -> {
                systemLookups++;
                ofSystem.future().onComplete(found::accept, failed::accept);
            },
            delayed::add);

    private Future<List<String>> lookUp() {
        return Future.future(answer -> names.lookUp("kv1", answer::complete, answer::fail));
    }

    @ParameterizedTest
    @CsvSource({
        "10.0.0.1, ::1 10.0.0.1, 10.0.0.1 ::1",
        "::1, 10.0.0.1 ::1, ::1 10.0.0.1",
        "10.0.0.1, 10.0.0.1 10.0.0.2, 10.0.0.1",
        "10.0.0.2, 10.0.0.1 ::1, 10.0.0.2"
    })
    void the_system_adds_the_missing_family_only_if_both_mean_the_same_host(
            String vertx, String system, String merged) {
        Future<List<String>> result = lookUp();
        ofVertx.complete(List.of(vertx));
        ofSystem.complete(List.of(system.split(" ")));

        assertThat(String.join(" ", result.result())).isEqualTo(merged);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_name_that_only_one_resolver_knows_is_found_however_late(boolean isOfSystem) {
        Future<List<String>> result = lookUp();
        (isOfSystem ? ofVertx : ofSystem).fail("unknown");
        delayed.forEach(Runnable::run);
        (isOfSystem ? ofSystem : ofVertx).complete(List.of("10.0.0.1"));

        assertThat(result.result()).containsExactly("10.0.0.1");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_hanging_resolver_holds_up_the_other_only_for_the_delay(boolean isOfSystem) {
        Future<List<String>> result = lookUp();
        (isOfSystem ? ofSystem : ofVertx).complete(List.of("10.0.0.1"));
        assertThat(result.isComplete()).isFalse();

        delayed.forEach(Runnable::run);

        assertThat(result.result()).containsExactly("10.0.0.1");
    }

    @Test
    void a_lookup_of_the_system_is_shared_until_it_ends() {
        lookUp();
        lookUp();
        assertThat(systemLookups).isEqualTo(1);

        ofSystem.fail("timed out");
        lookUp();

        assertThat(systemLookups).isEqualTo(2);
    }

    @Test
    void an_unknown_name_fails_in_the_words_of_the_system() {
        ofVertx.fail("NXDOMAIN");
        ofSystem.fail("Name or service not known");

        assertThat(lookUp().cause()).hasMessage("Name or service not known");
    }
}
