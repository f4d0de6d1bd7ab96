package io.kvorum.replication.trust;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.replication.trust.FileTrust.AwaitingMembers;
import io.kvorum.replication.trust.FileTrust.CheckingAsPrecaution;
import io.kvorum.replication.trust.FileTrust.CheckingOldFiles;
import io.kvorum.replication.trust.FileTrust.Confirmed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class FileTrustTest {
    /** A question mark stands for a check during which the node still awaits members. */
    private static final Map<String, FileTrust> STATES = Map.of(
            "awaiting", new AwaitingMembers(false),
            "later list", new AwaitingMembers(true),
            "precaution?", new CheckingAsPrecaution(true),
            "precaution", new CheckingAsPrecaution(false),
            "old?", new CheckingOldFiles(true),
            "old", new CheckingOldFiles(false),
            "confirmed", new Confirmed());

    @ParameterizedTest
    @CsvSource({
        // from,      heardEnough, withLaterList, doubted, foundOld, checked, restart
        "awaiting,    confirmed,  later list, precaution?, old?, illegal,   awaiting",
        "later list,  confirmed,  later list, precaution?, old?, illegal,   old?",
        "precaution?, precaution, illegal,    illegal,     old?, awaiting,  old?",
        "precaution,  precaution, illegal,    illegal,     old,  confirmed, old?",
        "old?,        old,        illegal,    illegal,     old?, awaiting,  old?",
        "old,         old,        illegal,    illegal,     old,  confirmed, old?",
        "confirmed,   confirmed,  illegal,    illegal,     old,  illegal,   awaiting"
    })
    void each_state_has_only_these_transitions(
            String from,
            String heardEnough,
            String withLaterList,
            String doubted,
            String foundOld,
            String checked,
            String restart) {
        FileTrust state = STATES.get(from);

        assertLeadsTo(heardEnough, state::heardEnough);
        assertLeadsTo(withLaterList, state::withLaterList);
        assertLeadsTo(doubted, state::doubted);
        assertLeadsTo(foundOld, state::foundOld);
        assertLeadsTo(checked, state::checked);
        assertLeadsTo(restart, () -> FileTrust.atStart(state.needsCheckAfterRestart()));
    }

    private static void assertLeadsTo(String expected, Supplier<FileTrust> transition) {
        if (expected.equals("illegal")) {
            assertThatThrownBy(transition::get).hasMessageContaining("Invariant violated");
        } else {
            assertThat(transition.get()).isEqualTo(STATES.get(expected));
        }
    }

    @ParameterizedTest
    @EnumSource
    void manual_shows_the_table_that_the_node_enforces(Duty duty) throws IOException {
        String cells = Stream.of("awaiting", "precaution", "old", "confirmed")
                .map(state -> inWords(duty.extentIn(STATES.get(state))))
                .collect(Collectors.joining(" | ", "| ", " |"));

        assertThat(Files.readAllLines(Path.of("src/docs/internals/quarantine.md")))
                .filteredOn(line -> line.startsWith("| " + inWords(duty)))
                .singleElement()
                .asString()
                .endsWith(cells);
    }

    private static String inWords(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
}
