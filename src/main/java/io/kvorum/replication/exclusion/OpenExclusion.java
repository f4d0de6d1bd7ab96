package io.kvorum.replication.exclusion;

import io.kvorum.cluster.Exclusion;
import io.kvorum.cluster.Exclusions;
import io.kvorum.port.Clock;
import io.kvorum.quorum.QuorumSpec;
import io.kvorum.replication.Layout;
import io.kvorum.replication.ReplicationSettings;
import io.kvorum.replication.members.Members;
import io.kvorum.replication.quarantine.OldFiles;
import io.kvorum.version.ConflictPolicy;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/**
 * Whether this node takes part in purges without a silent member. Only a new number opens an exclusion. It stays in
 * memory, so a restart closes it, and so does any call that succeeds between the two nodes.
 *
 * <p>An excluded member that is <i>stalled</i> responds, but cannot go on with its check. It counts as silent whatever calls
 * succeed, because none of them carries a vote. Used on the coordinator's loop.
 */
public final class OpenExclusion implements OldFiles.Excluding {

    private final String self;
    private final ReplicationSettings settings;
    private final Members members;
    private final MemberSilences silences;
    private final MemberSilences stalls = new MemberSilences();
    private final Clock clock;

    /** The last exclusion that was opened and not closed since; may be null. */
    private Exclusion opened;

    /** When the silence began that it was opened for. */
    private Long silentSinceNanos;

    private boolean isCompared;

    public OpenExclusion(ReplicationSettings settings, Members members, MemberSilences silences, Clock clock) {
        this.self = settings.self();
        this.settings = settings;
        this.members = members;
        this.silences = silences;
        this.clock = clock;
    }

    /** Notes that the failure detector considers the member down. */
    void noteDown(String node) {
        silences.begin(node, clock.nanoTime());
    }

    /** Notes that an excluded member is stalled. */
    void noteStalled(String node) {
        stalls.begin(node, clock.nanoTime());
    }

    /** Notes that the member goes on with its check, or has passed one. */
    void endStall(String node) {
        stalls.end(node);
    }

    private Long sinceNanos(String node) {
        Long stalled = stalls.sinceNanos(node);
        return stalled == null ? silences.sinceNanos(node) : stalled;
    }

    /**
     * The member that this node is ready to exclude; null if there is none. After twice the transit time, no request
     * holds a vote of that member, and none of its calls is still being served.
     */
    @Override
    public String silent() {
        if (!mayExclude()) {
            return null;
        }
        long longestNanos =
                TimeUnit.MILLISECONDS.toNanos(2 * settings.retention().underWayMillis());
        List<String> all = members.membership().ring().nodes();
        List<String> silent = all.stream()
                .filter(node -> {
                    Long since = sinceNanos(node);
                    return since != null && clock.nanoTime() - since >= longestNanos;
                })
                .toList();
        Exclusions exclusions = members.incarnationMonitor().exclusions();
        boolean isOnlyOne =
                silent.size() == 1 && all.stream().filter(exclusions::excludes).allMatch(silent::contains);
        return isOnlyOne ? silent.get(0) : null;
    }

    private boolean mayExclude() {
        Layout layout = members.membership().layout();
        QuorumSpec spec = layout.spec();
        return settings.policy() == ConflictPolicy.LWW
                && settings.retention().isLimited()
                && spec.n() >= 3
                && spec.w() >= spec.majority()
                && layout.ring().nodes().size() >= spec.n()
                && layout.ring().nodes().contains(self)
                && !layout.isMoving()
                && !members.readGate().isClosed()
                && !members.incarnationMonitor().isExcluded();
    }

    /** Opens an exclusion of the {@link #silent} member, whose number this node has only just taken. */
    void open(Exclusion exclusion) {
        opened = exclusion;
        silentSinceNanos = sinceNanos(exclusion.node());
        isCompared = false;
    }

    void close() {
        opened = null;
    }

    @Override
    public boolean isOpen() {
        return opened() != null;
    }

    /** The open exclusion; null if there is none. */
    Exclusion opened() {
        if (opened != null && !isStillValid(opened)) {
            close();
        }
        return opened;
    }

    private boolean isStillValid(Exclusion exclusion) {
        Exclusions.Entry entry = members.incarnationMonitor().exclusions().of(exclusion.node());
        return entry.number() == exclusion.number()
                && entry.passed() < exclusion.number()
                && exclusion.node().equals(silent())
                && Objects.equals(silentSinceNanos, sinceNanos(exclusion.node()));
    }

    /** Notes that the disk records the comparison under the open exclusion. */
    void compared() {
        isCompared = true;
    }

    /** The exclusion under which this node purges, because it is open and compared; null if there is none. */
    public Exclusion inForce() {
        return isCompared ? opened() : null;
    }
}
