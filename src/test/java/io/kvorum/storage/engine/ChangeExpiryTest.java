package io.kvorum.storage.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.storage.FsyncPolicy;
import io.kvorum.storage.Journal;
import io.kvorum.storage.StorageRig;
import io.kvorum.storage.StorageSettings;
import io.kvorum.testing.FaultyDisk;
import io.kvorum.version.Attributes;
import io.kvorum.version.ConflictPolicy;
import io.kvorum.version.ContextToken;
import io.kvorum.version.Dot;
import io.kvorum.version.Expiry;
import io.kvorum.version.HybridTimestamp;
import io.kvorum.version.Record;
import io.kvorum.version.Sibling;
import io.kvorum.version.Value;
import io.kvorum.version.Versioned;
import io.kvorum.version.Window;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The end of a value changes, and the value stays. */
class ChangeExpiryTest {
    private static final Attributes MARKED = Attributes.of(Map.of("mark", "1"));

    private static StorageRig holding(ConflictPolicy policy) {
        StorageSettings settings = StorageRig.with(policy, FsyncPolicy.ALWAYS, 1 << 20, 0, false);
        StorageRig rig =
                StorageRig.start(new FaultyDisk(), settings, new Journal()).assertOpened();
        rig.engine.appender().write("k", Value.text("old"), null, MARKED, Expiry.after(1_000), Window.ANY);
        rig.runUntilIdle();
        rig.clock.advanceMillis(3_600_000);
        return rig;
    }

    private static Versioned change(StorageRig rig, Versioned seen, Expiry expiry) {
        Sibling only = seen.values().get(0);
        Appended changed = rig.engine
                .appender()
                .changeExpiry("k", only.value(), only.attributes(), only.dot(), ContextToken.of(seen), expiry);
        rig.runUntilIdle();
        assertThat(rig.storedRecord("k")).isEqualTo(changed.record());
        return changed.record().versioned();
    }

    @ParameterizedTest
    @EnumSource(ConflictPolicy.class)
    void the_value_and_all_else_beside_it_stay_under_a_new_version(ConflictPolicy policy) {
        StorageRig rig = holding(policy);
        Versioned before = rig.storedRecord("k").versioned();

        Versioned changed = change(rig, before, Expiry.after(5_000));

        assertThat(changed.values()).hasSize(1);
        Sibling only = changed.values().get(0);
        assertThat(only.value()).isEqualTo(Value.text("old"));
        assertThat(only.expiresMillis()).isEqualTo(rig.clock.wallMillis() + 5_000);
        assertThat(only).isGreaterThan(before.siblings().get(0));
        assertThat(ContextToken.of(changed)).isNotEqualTo(ContextToken.of(before));
        Sibling lasting = change(rig, changed, Expiry.NEVER).values().get(0);
        assertThat(lasting).isGreaterThan(only);
        assertThat(lasting.expiresMillis()).isEqualTo(Expiry.NEVER_MILLIS);
        assertThat(lasting.attributes().texts()).containsEntry("mark", "1");
    }

    @ParameterizedTest
    @EnumSource(ConflictPolicy.class)
    void a_value_that_was_replaced_since_it_was_read_does_not_come_back(ConflictPolicy policy) {
        StorageRig rig = holding(policy);
        Versioned seen = rig.storedRecord("k").versioned();
        rig.write("k", Value.text("new"), ContextToken.of(seen));

        assertThat(change(rig, seen, Expiry.after(5_000)).values())
                .extracting(sibling -> sibling.value().asText())
                .containsExactly("new");
    }

    @ParameterizedTest
    @EnumSource(value = ConflictPolicy.class, names = "LWW")
    void a_value_that_another_replica_took_a_moment_before_wins(ConflictPolicy policy) {
        StorageRig rig = holding(policy);
        Versioned seen = rig.storedRecord("k").versioned();
        HybridTimestamp before = HybridTimestamp.ofMillis(rig.clock.wallMillis() - 500);
        Versioned elsewhere = seen.write(new Dot("node2@00", 1), before, null, Value.text("new"), policy);

        change(rig, seen, Expiry.after(5_000));
        rig.merge(Record.of("k", elsewhere));
        rig.runUntilIdle();

        assertThat(rig.value("k")).isEqualTo("new");
    }
}
