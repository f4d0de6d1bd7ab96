package io.kvorum.bus;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vertx.core.Future;
import org.junit.jupiter.api.Test;

class HandlerTableTest {
    private record Length(String key) implements BusMessage.AboutKey<Integer> {}

    private record Twice(String key) implements BusMessage.AboutKey<String> {}

    private record Unknown() implements BusMessage.AboutNode<Void> {}

    private final HandlerTable table = new HandlerTable("The test")
            .on(Length.class, asked -> Future.succeededFuture(asked.key().length()))
            .on(Twice.class, asked -> Future.succeededFuture(asked.key().repeat(2)));

    @Test
    void each_kind_of_question_has_its_own_handler() {
        assertThat(table.dispatch(new Length("key")).result()).isEqualTo(3);
        assertThat(table.dispatch(new Twice("key")).result()).isEqualTo("keykey");
    }

    @Test
    void question_without_a_handler_is_refused_by_name() {
        assertThat(table.handles(new Length("key"))).isTrue();
        assertThat(table.handles(new Unknown())).isFalse();
        assertThatThrownBy(() -> table.dispatch(new Unknown()))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("The test does not understand")
                .hasMessageContaining("Unknown");
    }
}
