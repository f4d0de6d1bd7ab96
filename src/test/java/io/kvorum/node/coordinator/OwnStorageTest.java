package io.kvorum.node.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.bus.Bus;
import io.kvorum.bus.BusMessage;
import io.kvorum.bus.NodeBus;
import io.kvorum.bus.StorageMessages.Fetch;
import io.kvorum.bus.StorageMessages.Fetched;
import io.kvorum.bus.StorageMessages.Found;
import io.kvorum.bus.StorageMessages.Look;
import io.kvorum.bus.StorageMessages.RenewActor;
import io.kvorum.bus.StorageMessages.Wanted;
import io.kvorum.bus.StorageMessages.Write;
import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.node.coordinator.FrontMessages.AwaitActor;
import io.kvorum.replication.KeysRequest;
import io.kvorum.replication.KeysResponse;
import io.kvorum.replication.Minted;
import io.kvorum.replication.Replicas;
import io.kvorum.replication.transfer.ReadGate;
import io.kvorum.request.ListEntry;
import io.kvorum.request.ListedValue;
import io.kvorum.request.RequestOptions;
import io.kvorum.request.WriteRequest;
import io.kvorum.storage.table.ListedKey;
import io.kvorum.storage.table.ListedPage;
import io.kvorum.testing.ManualClock;
import io.kvorum.testing.Versions;
import io.kvorum.version.Record;
import io.kvorum.version.Value;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The storage answers when the test says so, and in any order. */
class OwnStorageTest {
    private final KvorumException stuck = new KvorumException(FailureCode.OUTCOME_UNKNOWN, "No answer in time");

    private final List<BusMessage<?>> asked = new ArrayList<>();
    private final List<Promise<?>> answers = new ArrayList<>();
    private final List<Long> timeouts = new ArrayList<>();
    private final ManualClock clock = new ManualClock();
    private final ReadGate readGate = new ReadGate("node1");
    private final NodeBus bus = new NodeBus(
            new Bus() {
                @Override
                public <A> Future<A> ask(String address, BusMessage<A> question, long timeoutMillis) {
                    Promise<A> answer = Promise.promise();
                    asked.add(question);
                    timeouts.add(timeoutMillis);
                    answers.add(answer);
                    return answer.future();
                }

                @Override
                public Registration serve(String address, Function<BusMessage<?>, Future<?>> handler) {
                    throw new UnsupportedOperationException("The test answers");
                }
            },
            "node1");
    private final OwnStorage storage = new OwnStorage(bus, readGate, clock);

    private Future<Minted> write() {
        return storage.mint(WriteRequest.put("key", Value.text("value"), RequestOptions.NONE, 0));
    }

    private List<Class<?>> kinds() {
        return asked.stream().<Class<?>>map(Object::getClass).toList();
    }

    @Test
    void write_waits_until_the_storage_has_taken_its_new_actor() {
        write();
        assertThat(kinds()).containsExactly(Write.class);

        storage.renewActor();
        write();
        assertThat(kinds()).containsExactly(Write.class, RenewActor.class);

        answers.get(1).complete();
        assertThat(kinds()).containsExactly(Write.class, RenewActor.class, Write.class);
    }

    @Test
    void write_of_a_front_loop_waits_for_the_new_actor_that_the_home_loop_has_asked_for() {
        OwnStorage front = storage.onFrontLoop(bus);
        storage.renewActor();

        front.mint(WriteRequest.put("key", Value.text("value"), RequestOptions.NONE, 0));
        storage.renewed().onSuccess(done -> answers.get(1).complete());
        assertThat(kinds()).containsExactly(RenewActor.class, AwaitActor.class);

        answers.get(0).complete();
        assertThat(kinds()).containsExactly(RenewActor.class, AwaitActor.class, Write.class);
    }

    @Test
    void write_waits_for_the_last_of_several_new_actors() {
        storage.renewActor();
        storage.renewActor();
        write();

        answers.get(0).complete();
        assertThat(kinds()).containsExactly(RenewActor.class, RenewActor.class);
        answers.get(1).complete();
        assertThat(kinds()).containsExactly(RenewActor.class, RenewActor.class, Write.class);
    }

    @Test
    void new_actor_that_the_storage_did_not_take_is_asked_for_again_before_a_write() {
        storage.renewActor();
        Future<Minted> refused = write();
        answers.get(0).fail(stuck);
        assertThat(refused.cause()).isSameAs(stuck);
        assertThat(kinds()).containsExactly(RenewActor.class);

        write();
        assertThat(kinds()).containsExactly(RenewActor.class, RenewActor.class);
        answers.get(1).complete();
        assertThat(kinds()).containsExactly(RenewActor.class, RenewActor.class, Write.class);
    }

    @Test
    void dot_is_awaited_only_until_the_deadline_of_its_write() {
        storage.mintDot("key", clock.nanoTime() + 70_000_000);
        assertThat(timeouts).containsExactly(70L);
    }

    @Test
    void nothing_is_read_that_this_node_may_not_answer_yet() {
        readGate.unconfirmed();
        Future<Record> fetched = storage.fetch("key", 0);
        Future<Replicas.Lookup> looked = storage.lookup("key", 1, false, 0);

        assertThat(((KvorumException) fetched.cause()).code()).isEqualTo(FailureCode.NOT_READY);
        assertThat(looked.result()).isEqualTo(Replicas.Lookup.UNKNOWN);
        assertThat(asked).isEmpty();
    }

    @Test
    void keys_that_this_node_may_answer_are_read() {
        storage.fetch("key", 0);
        storage.lookup("key", 1, false, 0);
        assertThat(kinds()).containsExactly(Fetch.class, Look.class);
    }

    @SuppressWarnings("unchecked") // the test knows the question
    private <A> void answer(int index, A answer) {
        ((Promise<A>) answers.get(index)).complete(answer);
    }

    @Test
    void a_page_comes_with_the_records_that_it_has_room_for_in_one_message() {
        Record record = Versions.first("a", "node1@1", 1, "four");
        List<ListedValue> four = ListEntry.of("a", record.versioned(), false).values();
        ListedPage page = new ListedPage(
                Stream.of("a", "b", "c").map(key -> new ListedKey(key, 1, four)).toList(), null);

        Future<KeysResponse> held = storage.keys(new KeysRequest("", null, 9, 11, null, true, null), 0);
        answer(0, page);
        assertThat(((Fetch) asked.get(1)).wanted()).map(Wanted::key).containsExactly("a", "b");
        answer(1, new Fetched(List.of(Found.of(record), Found.OMITTED)));
        assertThat(held.result().records()).isEqualTo(Map.of("a", record));

        Future<KeysResponse> keysAlone = storage.keys(new KeysRequest("", null, 9, 11), 0);
        answer(2, page);
        assertThat(keysAlone.result().records()).isEmpty();
    }
}
