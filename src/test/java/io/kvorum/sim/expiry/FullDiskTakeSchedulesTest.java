package io.kvorum.sim.expiry;

import static io.kvorum.testing.Futures.assertFailed;
import static io.kvorum.testing.Futures.assertSucceeded;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.request.RequestFields;
import io.kvorum.request.RequestOptions;
import io.kvorum.request.WriteAnswer;
import io.kvorum.sim.cluster.SimNode;
import io.kvorum.storage.EngineType;
import io.kvorum.version.HybridTimestamp;
import io.kvorum.version.WriteId;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Three nodes whose disks have only a part of their reserve left. */
@Tag("medium")
class FullDiskTakeSchedulesTest {
    private static final long RESERVE = 10_000_000;
    private static final String LARGE = "x".repeat(40_000);

    @ParameterizedTest
    @CsvSource({"95, true", "70, false"})
    void large_take_keeps_its_receipt_unless_further_deletes_need_the_room(int percentLeft, boolean keepsReceipt) {
        PurgeScript script = new PurgeScript(EngineType.MEMORY, "{'limits':{'diskReserveBytes':" + RESERVE + "}}");
        List<SimNode> nodes = List.of(script.a, script.b, script.c);
        script.write("upload", LARGE, PurgeScript.IF_ABSENT);
        script.advanceSeconds(1);
        nodes.forEach(node -> node.disk().setCapacity(node.disk().usedBytes() + RESERVE * percentLeft / 100));
        // The free space is sampled after a write.
        script.delete("unknown");
        script.advanceSeconds(2);
        assertFailed(script.tryWrite(script.a, "new", "v", RequestOptions.NONE));
        HybridTimestamp birth =
                HybridTimestamp.ofMillis(script.a.process().clock().fastestMillis());
        RequestOptions take =
                RequestOptions.NONE.with(RequestFields.TAKE, true).with(RequestFields.ID, new WriteId(birth, "shop"));

        WriteAnswer taken = assertSucceeded(script.tryWrite(script.a, "upload", null, take));
        script.advanceSeconds(1);

        assertThat(taken.versioned().last().value().asText()).isEqualTo(LARGE);
        assertThat(nodes)
                .allMatch(node -> (node.storedRecord("upload").line().length > LARGE.length()) == keepsReceipt);
    }
}
