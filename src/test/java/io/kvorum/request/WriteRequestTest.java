package io.kvorum.request;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.failure.KvorumException;
import io.kvorum.request.WriteRequest.Kind;
import io.kvorum.version.ContextToken;
import io.kvorum.version.Dot;
import io.kvorum.version.Expiry;
import io.kvorum.version.HybridTimestamp;
import io.kvorum.version.Sibling;
import io.kvorum.version.Value;
import io.kvorum.version.VectorClock;
import io.kvorum.version.Versioned;
import java.util.List;
import org.junit.jupiter.api.Test;

class WriteRequestTest {
    private static final long DEADLINE = 1;
    private static final Value VALUE = Value.text("v");
    private static final RequestOptions NONE = RequestOptions.NONE;
    private static final RequestOptions TTL = NONE.with(RequestFields.TTL, Expiry.after(1_000));
    private static final RequestOptions ADD = NONE.with(RequestFields.ADD, 1L);
    private static final RequestOptions TAKE = NONE.with(RequestFields.TAKE, true);

    private static Kind kindOf(Operation operation, Value value, RequestOptions options) {
        return WriteRequest.of(operation, "k", value, options, DEADLINE).kind();
    }

    @Test
    void each_api_operation_maps_to_its_kind() {
        assertThat(kindOf(Operation.PUT, VALUE, TTL)).isEqualTo(Kind.PUT);
        assertThat(kindOf(Operation.DELETE, null, NONE)).isEqualTo(Kind.DELETE);
        assertThat(kindOf(Operation.DELETE, null, TAKE)).isEqualTo(Kind.TAKE);
        assertThat(kindOf(Operation.PATCH, null, TTL)).isEqualTo(Kind.CHANGE_EXPIRY);
        assertThat(kindOf(Operation.PATCH, null, ADD.and(TTL))).isEqualTo(Kind.ADD);
        assertThatIllegalArgumentException().isThrownBy(() -> kindOf(Operation.GET, null, NONE));
    }

    @Test
    void a_put_without_a_value_fails_instead_of_deleting() {
        assertThatIllegalStateException().isThrownBy(() -> WriteRequest.put("k", null, NONE, DEADLINE));
    }

    @Test
    void options_cannot_turn_a_request_into_another_kind() {
        WriteRequest delete = WriteRequest.delete("k", NONE, DEADLINE);
        for (RequestOptions options : List.of(TTL, ADD, TAKE)) {
            assertThatIllegalStateException().isThrownBy(() -> delete.withOptions(options));
        }
    }

    @Test
    void a_patch_that_changes_nothing_is_a_client_error() {
        for (RequestOptions options : List.of(NONE, NONE.with(RequestFields.TTL, Expiry.KEEP))) {
            assertThatThrownBy(() -> WriteRequest.patch("k", options, DEADLINE))
                    .isInstanceOf(KvorumException.class)
                    .hasMessageContaining("A PATCH needs");
        }
    }

    @Test
    void an_expiry_change_becomes_a_rewrite_and_can_be_restored() {
        Dot dot = new Dot("node1@00", 3);
        Sibling current = new Sibling(dot, HybridTimestamp.of(1_000, 0), VALUE);
        Versioned state = Versioned.of(VectorClock.of(dot), List.of(current));
        WriteRequest change = WriteRequest.patch("k", TTL, DEADLINE).asForwarded();

        WriteRequest rewrite = change.withCurrentValue(current, state);

        assertThat(rewrite.kind()).isEqualTo(Kind.REWRITE);
        assertThat(rewrite.value()).isEqualTo(VALUE);
        assertThat(rewrite.rewrittenDot()).isEqualTo(dot);
        assertThat(rewrite.context()).isEqualTo(ContextToken.of(state));
        assertThat(rewrite.forRound()).isEqualTo(change);
    }
}
