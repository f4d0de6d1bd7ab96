package io.kvorum.http.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.http.ApiFixture;
import io.kvorum.request.WatchEvent;
import io.kvorum.testing.FakeFollowers;
import io.kvorum.testing.ManualClock;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class UnsentEventsTest {
    private static final int LARGE = 100_000;

    private final ManualClock clock = new ManualClock();
    private final UnsentEvents unsent = new UnsentEvents(() -> LARGE * 5 / 2, clock);
    private final List<String> disconnected = new ArrayList<>();

    private UnsentEvents.Reader reader(String name) {
        return () -> disconnected.add(name);
    }

    private static List<WatchEvent> large() {
        return List.of(FakeFollowers.put("k", ApiFixture.text("v".repeat(LARGE))));
    }

    @Test
    void an_event_is_encoded_and_counted_once_for_all_its_readers() {
        List<WatchEvent> events = large();
        byte[] first = unsent.hold(reader("first"), events).get(0);
        clock.advanceMillis(5_000);
        for (int i = 0; i < 100; i++) {
            assertThat(unsent.hold(reader("further"), events).get(0)).isSameAs(first);
        }
        assertThat(disconnected).isEmpty();
    }

    @Test
    void without_room_the_slowest_reader_goes_and_no_more() {
        unsent.hold(reader("slowest"), large());
        unsent.hold(reader("slow"), large());
        clock.advanceMillis(1_000);

        assertThat(unsent.hold(reader("new"), large())).isNotNull();
        assertThat(disconnected).containsExactly("slowest");
    }

    @Test
    void while_nobody_is_slow_large_events_are_refused_until_there_is_room() {
        UnsentEvents.Reader first = reader("first");
        unsent.hold(first, large());
        unsent.hold(reader("second"), large());

        assertThat(unsent.hold(reader("third"), large())).isNull();
        unsent.release(first);
        assertThat(unsent.hold(reader("third"), large())).isNotNull();
        assertThat(disconnected).isEmpty();
    }
}
