package io.kvorum.check;

/** A promise that was broken. */
public final class Violation extends AssertionError {
    private static final long serialVersionUID = 1L;

    /** Which promise, for counting what a check catches. */
    private final Promise promise;

    /** The promises that are checked. */
    public enum Promise {
        NO_ACKNOWLEDGED_WRITE_LOST("no acknowledged write is lost"),
        NO_VALUE_OUT_OF_NOWHERE("no value that nobody wrote"),
        NO_REFUSED_WRITE_APPEARS("what was called not applied never appears"),
        NO_WRITE_DONE_TWICE("no write of a client is done twice"),
        NO_DELETE_UNDONE("no delete is undone by an older write"),
        NO_LATER_WRITE_UNDONE("no repeat undoes a later write of its client"),
        ONLY_DELETED_VALUES_SET_ASIDE("a value that a majority acknowledged is set aside only if it was deleted"),
        ENDED_VALUES_STAY_AWAY("a value that has ended is never shown again"),
        READS_SEE_ACKNOWLEDGED_WRITES("a strict read sees what was acknowledged before it began"),
        LISTED_ONCE("a list shows no key twice, and all in their order"),
        READS_NEVER_GO_BACK("with blocking repair reads never go back"),
        LINEARIZABLE("conditional writes and linearizable reads of a key fit into one order"),
        RATE_IS_KEPT("with right clocks no interval admits more than a rate limit's burst and rate allow"),
        TOKENS_TAKEN_ONCE("an admitted call of a rate limit takes its tokens once, and a refused one takes none"),
        ONE_HOLDER("no lock has two holders"),
        TOKENS_GROW("each holder of a lock has a greater fencing token than the last"),
        WAITERS_KEEP_ORDER("without a fault no waiter of a lock is passed by one that came a round later"),
        LOCK_IS_HANDED_OVER("without a fault a lock with waiters stays free only for a pause"),
        EVENTS_NEVER_GO_BACK("the events of a followed key never go back"),
        SYNCED_IS_TRUE("at synced a follower has all that was acknowledged before the mark"),
        NEVER_SILENT("a follower hears synced or stale every 5 seconds"),
        FOLLOWING_NEEDS_ONLY_REPLICAS("a key is followed without a break, however many other nodes are dead"),
        MIRROR_BECOMES_EQUAL("a mirror becomes equal to the replicas, and reads then stop"),
        ONE_DOT_ONE_VALUE("one dot never names two values"),
        REPLICAS_AGREE("after healing and reading all replicas are alike"),
        SERVES_AGAIN("a healed cluster serves every request again"),
        REQUESTS_END("every request ends soon after its deadline"),
        BOUNDED("memory, queues and batches stay inside their limits"),
        ROOM_COMES_BACK("no replica keeps the bytes of a value that is gone, or counts its key"),
        QUOTAS_ARE_COUNTED("the counter of a quota equals a recount"),
        STARTS_AGAIN("a node whose files are whole starts again"),
        DAMAGE_IS_REPORTED("damage that is no torn tail is reported"),
        ATTRIBUTES_STAY("what a node does not know in a record it keeps and passes on"),
        CHANGES_OF_MEMBERS_STAY("a node that was let go stays away"),
        COORDINATORS_LEARN("a replica counts only once the coordinator knows its member list"),
        MOVES_END_ONCE("a move ends, and in one way for all nodes"),
        NO_FAILURE_WITHOUT_FAULT("without a fault no request fails"),
        NO_SURPRISE("nothing fails in a way that nobody foresaw"),
        SAME_SEED_SAME_RUN("the same seed gives the same run");

        private final String text;

        Promise(String text) {
            this.text = text;
        }

        /** The promise as a sentence without its full stop. */
        public String text() {
            return text;
        }
    }

    public Violation(Promise promise, String found) {
        this(promise, found, null);
    }

    public Violation(Promise promise, String found, Throwable cause) {
        super("Broken: " + promise.text() + ". " + found, cause);
        this.promise = promise;
    }

    public Promise promise() {
        return promise;
    }
}
