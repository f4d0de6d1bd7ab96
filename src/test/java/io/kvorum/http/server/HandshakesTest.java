package io.kvorum.http.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.Promise;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;

class HandshakesTest {
    private final List<String> events = new ArrayList<>();
    private final Queue<Promise<Void>> running = new ArrayDeque<>();
    private final Handshakes handshakes = new Handshakes(5, 1, task -> {
        task.run();
        Promise<Void> done = Promise.promise();
        running.add(done);
        return done.future();
    });

    /** The first letter is the source. */
    private Handshakes.Place begin(String name) {
        return handshakes.begin(name.substring(0, 1), () -> events.add(name + " displaced"));
    }

    private Handshakes.Place compute(String name) {
        Handshakes.Place place = begin(name);
        place.compute(() -> events.add(name));
        return place;
    }

    @Test
    void sources_take_turns_the_oldest_of_each_goes_first_and_who_left_costs_nothing() {
        Handshakes.Place oldest = compute("a1");
        compute("a2").leave();
        compute("a3");
        compute("a4");
        compute("b1");
        oldest.compute(() -> events.add("a1 again"));
        assertThat(events).containsExactly("a1");

        while (!running.isEmpty()) {
            running.remove().complete();
        }

        assertThat(events).containsExactly("a1", "a1 again", "b1", "a3", "a4");
    }

    @Test
    void two_steps_of_one_handshake_both_run_unless_it_has_left() {
        compute("a1");
        compute("a2").compute(() -> events.add("a2 again"));
        Handshakes.Place left = compute("a3");
        left.compute(() -> events.add("a3 again"));
        left.leave();

        while (!running.isEmpty()) {
            running.remove().complete();
        }

        assertThat(events).containsExactly("a1", "a2", "a2 again");
    }

    @Test
    void the_source_with_most_gives_way_and_of_equals_the_oldest() {
        List.of("z1", "a1", "a2", "b1", "c1", "d1", "e1").forEach(this::begin);

        assertThat(events).containsExactly("a1 displaced", "z1 displaced");
    }
}
