package io.kvorum.bus;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.bus.NodeBus.Part;
import io.kvorum.request.ReadRequest;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

class NodeBusTest {
    private final List<String> asked = new ArrayList<>();
    private final List<String> served = new ArrayList<>();
    private final Bus addresses = new Bus() {
        @Override
        public <A> Future<A> ask(String address, BusMessage<A> question, long timeoutMillis) {
            asked.add(address);
            return Future.succeededFuture();
        }

        @Override
        public Registration serve(String address, Function<BusMessage<?>, Future<?>> handler) {
            served.add(address);
            return () -> {};
        }
    };
    private final NodeBus bus = new NodeBus(addresses, "node1");

    private void assertArrives(Part part, BusMessage<?> question) {
        asked.clear();
        served.clear();
        bus.serve(part, Future::succeededFuture);
        bus.ask(question, 1);
        assertThat(asked).isEqualTo(served).hasSize(1);
    }

    @Test
    void question_finds_the_part_of_the_node_that_can_answer_it() {
        assertArrives(Part.REQUESTS, new CoordinatorMessages.Read(new ReadRequest("key", null, 0)));
        assertArrives(Part.COORDINATOR, new CoordinatorMessages.GetCluster());
        assertArrives(Part.STORAGE, new StorageMessages.Look("key", 1, false));
        assertArrives(Part.STORAGE, StorageMessages.Fetch.of("key"));
        assertArrives(Part.STORAGE, new StorageMessages.RenewActor());
    }

    @Test
    void each_part_of_each_node_has_an_address_of_its_own() {
        for (Part part : Part.values()) {
            bus.serve(part, Future::succeededFuture);
            new NodeBus(addresses, "node2").serve(part, Future::succeededFuture);
        }
        assertThat(served).hasSize(2 * Part.values().length).doesNotHaveDuplicates();
    }
}
