package io.kvorum.version;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

class NeededTest {
    private static final long DAY = 86_400_000;

    private long writes;

    private Versioned write(Versioned before, long atMillis, String textOrNull, Expiry expiry) {
        return before.write(
                new Dot("a", ++writes),
                HybridTimestamp.ofMillis(atMillis),
                null,
                textOrNull == null ? null : Value.text(textOrNull),
                expiry.beside(Attributes.NONE, atMillis),
                ConflictPolicy.LWW);
    }

    private Versioned delete(Versioned before, long atMillis) {
        return write(before, atMillis, null, Expiry.NEVER);
    }

    private final Versioned session = write(Versioned.empty(), 1_000, "session", Expiry.after(DAY));

    @Test
    void value_that_ends_is_needed_until_then_and_one_that_lasts_for_ever() {
        assertThat(session.neededUntilMillis()).isEqualTo(1_000 + DAY);
        assertThat(write(session, 2_000, "lasts", Expiry.NEVER).neededUntilMillis())
                .isEqualTo(Expiry.NEVER_MILLIS);
    }

    @Test
    void session_that_is_only_prolonged_has_nothing_to_remember() {
        Versioned prolonged = write(session, 5_000, "session", Expiry.after(DAY));

        assertThat(prolonged.attributes()).isEqualTo(Attributes.NONE);
        assertThat(prolonged.neededUntilMillis()).isEqualTo(5_000 + DAY);
    }

    @Test
    void value_that_would_have_lasted_longer_is_remembered_until_something_lasts_as_long() {
        Versioned shorter = write(session, 5_000, "session", Expiry.after(1));
        assertThat(shorter.attributes().texts()).isEqualTo(Map.of("neededUntil", "86401000"));
        assertThat(shorter.neededUntilMillis()).isEqualTo(1_000 + DAY);

        Versioned lasting = write(shorter, 6_000, "lasts", Expiry.NEVER);
        assertThat(lasting.attributes()).isEqualTo(Attributes.NONE);
        assertThat(write(lasting, 7_000, "session", Expiry.after(DAY)).neededUntilMillis())
                .isEqualTo(Expiry.NEVER_MILLIS);
    }

    @Test
    void delete_of_a_session_is_needed_as_long_as_the_session_would_have_been() {
        assertThat(delete(session, 2_000).neededUntilMillis()).isEqualTo(1_000 + DAY);
        assertThat(delete(session, 9 * DAY).neededUntilMillis()).isEqualTo(9 * DAY);
        assertThat(delete(delete(session, 2_000), 3_000).neededUntilMillis()).isEqualTo(1_000 + DAY);
    }

    @Test
    void delete_of_what_lasts_or_is_not_known_is_needed_for_ever() {
        Versioned lasting = write(Versioned.empty(), 1_000, "lasts", Expiry.NEVER);

        assertThat(delete(lasting, 2_000)).satisfies(deleted -> {
            assertThat(deleted.neededUntilMillis()).isEqualTo(Expiry.NEVER_MILLIS);
            assertThat(deleted.attributes()).isEqualTo(Attributes.NONE);
        });
        assertThat(delete(Versioned.empty(), 2_000).neededUntilMillis()).isEqualTo(Expiry.NEVER_MILLIS);
    }

    @Test
    void key_with_attributes_that_nobody_knows_is_needed_for_ever() {
        Attributes unknown = Attributes.of(Map.of("unheardOf", "1", "neededUntil", "5"));

        assertThat(Versioned.of(session.context(), session.siblings(), unknown).neededUntilMillis())
                .isEqualTo(Expiry.NEVER_MILLIS);
    }
}
