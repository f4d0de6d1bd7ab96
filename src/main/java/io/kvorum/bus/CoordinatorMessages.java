package io.kvorum.bus;

import io.kvorum.bus.BusMessage.AboutKey;
import io.kvorum.bus.BusMessage.AboutKeys;
import io.kvorum.bus.BusMessage.AboutNode;
import io.kvorum.cluster.Applicant;
import io.kvorum.cluster.Member;
import io.kvorum.cluster.Topology;
import io.kvorum.quorum.Step;
import io.kvorum.quorum.Vote;
import io.kvorum.replication.HeldKeys;
import io.kvorum.replication.KeysRequest;
import io.kvorum.replication.Layout;
import io.kvorum.replication.explain.Explanation;
import io.kvorum.replication.moves.LayoutRequest;
import io.kvorum.replication.moves.MovePlan;
import io.kvorum.replication.moves.MoveStatus;
import io.kvorum.replication.moves.Moves;
import io.kvorum.replication.paxos.voters.VoterMessages.ElectionReply;
import io.kvorum.replication.paxos.voters.VoterMessages.ElectionRequest;
import io.kvorum.replication.paxos.voters.VoterMessages.Pull;
import io.kvorum.replication.paxos.voters.VoterMessages.Report;
import io.kvorum.replication.purge.PurgeRequest;
import io.kvorum.replication.purge.ReservedPurgeRequest;
import io.kvorum.replication.quarantine.PurgeStatus;
import io.kvorum.replication.repair.BucketDigests;
import io.kvorum.replication.transfer.TransferPage;
import io.kvorum.replication.watch.JournalMessages;
import io.kvorum.request.ListAnswer;
import io.kvorum.request.ListRequest;
import io.kvorum.request.ReadAnswer;
import io.kvorum.request.ReadRequest;
import io.kvorum.request.WatchEvents;
import io.kvorum.request.WatchRequest;
import io.kvorum.request.WriteAnswer;
import io.kvorum.request.WriteRequest;
import io.kvorum.ring.Ring;
import io.kvorum.version.HybridTimestamp;
import io.kvorum.version.Record;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/** What the coordinator verticle is asked, and what it answers. */
public final class CoordinatorMessages {
    private CoordinatorMessages() {}

    /** A client's read. */
    public record Read(ReadRequest request) implements AboutKey<ReadAnswer> {
        @Override
        public String key() {
            return request.key();
        }
    }

    /** A client's write or delete. */
    public record Write(WriteRequest request) implements AboutKey<WriteAnswer> {
        @Override
        public String key() {
            return request.key();
        }
    }

    /**
     * A linearizable read that another node hands to this one.
     *
     * @param deadlineNanos on this node's monotonic clock
     */
    public record ForwardedRead(String key, long deadlineNanos) implements AboutKey<ReadAnswer> {}

    /** A read repair that a departed node hands to this one; answered when W replicas hold what a read finds. */
    public record RepairKey(String key) implements AboutKey<Void> {}

    /** Another node's steps of rounds, on which this one is to vote. */
    public record CastVotes(List<Step> steps) implements AboutKeys<List<Vote>> {}

    /**
     * Another replica queues for the turn of a key; answered when the turn is lent to it.
     *
     * @param deadlineNanos on this node's monotonic clock
     */
    public record BorrowTurn(String key, long deadlineNanos) implements AboutNode<Void> {}

    /** The lender's question whether a round of the key still runs here in a borrowed turn. */
    public record UsesTurn(String key) implements AboutNode<Boolean> {}

    /** Remove tombstones, or say whether they may be removed: answered as {@link PurgeRequest} says. */
    public record Purge(PurgeRequest request) implements AboutKeys<List<Boolean>> {}

    /** The same for reserved keys: answered as {@link ReservedPurgeRequest} says. */
    public record PurgeReserved(ReservedPurgeRequest request) implements AboutKeys<List<Boolean>> {}

    /** A client's question for a page of the cluster's keys. */
    public record ListKeys(ListRequest request) implements AboutNode<ListAnswer> {}

    /**
     * Another node's question for the keys that this one holds.
     *
     * @param deadlineNanos on this node's monotonic clock
     */
    public record ListHeld(KeysRequest request, long deadlineNanos) implements AboutKeys<HeldKeys> {}

    /** As {@link StorageMessages.ScanBuckets}, unless this node is still receiving those keys. */
    public record GetBucketDigests(BucketDigests.Request request) implements AboutNode<BucketDigests> {}

    /** Begin a stream of events; answered with the follower's number. Whoever got one must say {@link Unfollow} in the end. */
    public record Follow(WatchRequest request) implements AboutNode<Long> {}

    /** A follower's next events, of bounded size: answered as soon as there are any, within 5 seconds. One question at a time. */
    public record NextEvents(long follower) implements AboutNode<WatchEvents> {}

    /** End a stream, if it has not ended. A waiting {@link NextEvents} is answered as the last one. */
    public record Unfollow(long follower) implements AboutNode<Void> {}

    /** Before a stop: give all followers a fresh id to resume with. Answered when they can pull it, after a second at the latest. */
    public record MarkNow() implements AboutNode<Void> {}

    /**
     * Another node's question to this one's journal, for the watches that it serves.
     *
     * @param deadlineNanos on this node's monotonic clock
     */
    public record AskJournal(JournalMessages.Request request, long deadlineNanos)
            implements AboutKeys<JournalMessages.Reply> {}

    /**
     * Take a node in; answered once every reachable member was told.
     *
     * @param applicant what the node says of itself; null when an operator asks, or an earlier build. It is a member at once then
     */
    public record Join(Member member, Applicant applicant) implements AboutNode<ClusterView> {
        /** Of an operator. */
        public Join(Member member) {
            this(member, null);
        }
    }

    /** Change the layout by a move, or only tell what that would do; see {@link Moves#set}. */
    public record SetLayout(LayoutRequest request, boolean dryRun) implements AboutNode<MovePlan> {}

    /** See {@link Moves#cancel}. Fails with MEMBER_CONFLICT when the switch comes first. */
    public record CancelMove() implements AboutNode<ClusterView> {}

    /** Let a member or a joining node go; answered once every reachable member was told. */
    public record Leave(String id) implements AboutNode<ClusterView> {}

    /** Make the members the voters without an election; answered when that is on this node's disk. */
    public record Confirm() implements AboutNode<ClusterView> {}

    /** What another node tells of its voter lists; answered with the same of this one, or null while it cannot take part. */
    public record HearVoter(Report report) implements AboutNode<Report> {}

    /** A step in the election of the next voter list; answered with null while this node cannot take part. */
    public record Elect(ElectionRequest request) implements AboutNode<ElectionReply> {}

    /** A new replica's question for reserved keys; answered with null when those of this node do not count. */
    public record GiveReserved(Pull pull) implements AboutNode<TransferPage> {}

    /** A client's question for what the replicas of a key hold. All members are asked, and nothing is changed. */
    public record Explain(String key) implements AboutNode<Explanation> {}

    /** Another node's question how far this one has purged. */
    public record GetPurgeStatus() implements AboutNode<PurgeStatus> {}

    /** A question of a node on old files: what this one has received of a key so far, or null. */
    public record GetReceived(String key) implements AboutNode<Record> {}

    /** Another node's question for the hints that this one keeps of a key: their timestamps, by the replica that each is for. */
    public record GetHints(String key) implements AboutNode<Map<String, HybridTimestamp>> {}

    /** Ask for the cluster as this node sees it. */
    public record GetCluster() implements AboutNode<ClusterView> {}

    /**
     * The cluster as this node sees it.
     *
     * @param joining the nodes that are no members yet
     * @param layout the one in force, and the next one during a move
     * @param move null when the layout is as it should be: nobody is joining, and no change is wanted or under way
     */
    public record ClusterView(
            String cluster,
            Topology topology,
            List<MemberView> members,
            List<MemberView> joining,
            Layout layout,
            MoveStatus move) {
        public Ring ring() {
            return layout.ring();
        }

        /** Replicas of each key. */
        public int n() {
            return layout.spec().n();
        }
    }

    /**
     * One member as this node sees it.
     *
     * @param self whether it is the node that answers
     * @param reachable whether the last call to it succeeded; always true for self
     * @param lastContact when it last answered, null when never
     */
    public record MemberView(Member member, boolean self, boolean reachable, Instant lastContact) {}

    /** Merge a topology that another node sent; answered with the one in force. */
    public record Learn(Topology topology) implements AboutNode<Topology> {}

    /**
     * What an internal request told of lives; answered when what is new is on disk.
     *
     * @param incarnation of the sender's data
     * @param knows what the sender knows of this node's, null when nothing
     */
    public record Hear(String node, String incarnation, String knows) implements AboutNode<Void> {}

    /**
     * What another node said of levels; answered at once, for it changes no answer.
     *
     * @param levels null when it said nothing
     * @param topology digest of the member list that it goes by
     */
    public record HearLevels(String node, String levels, String topology) implements AboutNode<Void> {}

    /**
     * Said by every internal request: make sure that this node knows at least this topology before it answers, fetching
     * it from the sender's address if need be.
     */
    public record CatchUp(long epoch, String digest, String senderAddress) implements AboutNode<Void> {}
}
