package io.kvorum.json;

import static io.kvorum.json.TypedJson.json;
import static io.kvorum.json.TypedJson.roundTrip;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.fasterxml.jackson.annotation.JsonAlias;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RenamedMembersTest {
    record Receipt(@JsonAlias("cents") long amount, boolean paid, String note, List<Receipt> parts) {
        public boolean isRefund() {
            return amount < 0;
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{'old':1990,'paid':true}",
                "{'amount':1990,'old':true}",
                "{'cents':1990,'old':true}",
                "{'amount':1,'paid':true,'parts':[{'amount':1,'paid':true},{'old':1990,'paid':true}]}"
            })
    void an_ignored_member_beside_an_invented_primitive_is_refused(String stored) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> RenamedMembers.requireNone(json(stored), roundTrip(Receipt.class)))
                .withMessageContaining("\"old\"");
    }

    /** The second has a member that replays as null, and a getter without a field. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "{'amount':1990}",
                "{'amount':1990,'paid':false,'old':'a note'}",
                "{'cents':1990}",
                "{'cents':0,'paid':true,'old':1}"
            })
    void added_removed_and_aliased_members_are_accepted(String stored) {
        assertThatCode(() -> RenamedMembers.requireNone(json(stored), roundTrip(Receipt.class)))
                .doesNotThrowAnyException();
    }
}
