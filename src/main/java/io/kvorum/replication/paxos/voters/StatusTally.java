package io.kvorum.replication.paxos.voters;

import io.kvorum.cluster.ElectedLayout;
import io.kvorum.cluster.Readiness;
import io.kvorum.cluster.Topology;
import io.kvorum.cluster.Voter;
import io.kvorum.cluster.VoterList;
import io.kvorum.cluster.VoterLists;
import io.kvorum.port.Entropy;
import io.kvorum.replication.paxos.voters.VoterMessages.Report;
import io.kvorum.ring.KeyRanges;
import io.kvorum.ring.Placement;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The nodes' reports, and the next step for the voter list that those reports allow. Pure logic, without side effects.
 *
 * @param reports the reports of this node and of all responding nodes, by id
 */
record StatusTally(Report own, Map<String, Report> reports) {
    /**
     * Builds the tally from this node's report and the responses.
     *
     * @param heard contains null for each node that does not respond
     */
    static StatusTally of(Report own, List<Report> heard) {
        Map<String, Report> reports = new TreeMap<>();
        heard.stream()
                .filter(Objects::nonNull)
                .forEach(report -> reports.put(report.voter().id(), report));
        reports.put(own.voter().id(), own);
        return new StatusTally(own, reports);
    }

    VoterLists lists() {
        return own.lists();
    }

    boolean answers(String node) {
        return reports.containsKey(node);
    }

    /** The report of exactly this voter; null if its node does not respond, or has become a different voter. */
    Report reportOf(Voter voter) {
        Report report = reports.get(voter.id());
        return report != null && report.voter().equals(voter) ? report : null;
    }

    /** Whether there are enough members for a majority of a key's {@code n} replicas. */
    boolean hasEnoughMembers(int n) {
        return own.members().size() >= VoterList.majorityOf(n);
    }

    /** The members that do not respond, or have a different member list. */
    List<String> absentMembers() {
        return own.members().stream()
                .filter(id -> !answers(id) || !reports.get(id).members().equals(own.members()))
                .toList();
    }

    /** The members whose voter lists were founded independently of this node's. */
    List<String> rivals() {
        return own.members().stream()
                .filter(id -> answers(id) && reports.get(id).lists().isRivalOf(lists()))
                .toList();
    }

    /**
     * Founds a voter list of the members, which replaces all reported lists. Call this only if no member is
     * {@link #absentMembers absent}.
     */
    VoterLists founding(boolean confirmed, Topology topology, Entropy entropy) {
        long max = reports.values().stream()
                .mapToLong(report -> report.lists().confirmations())
                .max()
                .orElse(0);
        List<Voter> voters =
                own.members().stream().map(id -> reports.get(id).voter()).toList();
        // The list has no next voters, so the first election calls off any running move.
        VoterList list = new VoterList(voters, topology.ringMembers().zones(), topology.layout(), List.of());
        return VoterLists.founded(confirmed ? max + 1 : 0, list, entropy);
    }

    /**
     * Whether this node should found a list, either the first list or a replacement for rival lists. While all members
     * respond and no node has left, no outside node can vote, so no operator has to confirm that. The first member
     * founds the list for the whole cluster.
     */
    boolean mayFound(int n) {
        return (own.members().stream()
                                .filter(this::answers)
                                .allMatch(id -> reports.get(id).lists().isEmpty())
                        || !rivals().isEmpty())
                && hasEnoughMembers(n)
                && own.members().get(0).equals(own.voter().id())
                && absentMembers().isEmpty()
                && nobodyHasLeft();
    }

    boolean nobodyHasLeft() {
        return reports.values().stream().allMatch(report -> report.departed() == 0);
    }

    /**
     * The members of the next layout that may know of a switch. This matters because a founded list calls the move off,
     * and the voter that elected the switch may have lost its disk since.
     */
    List<String> mayKnowOfSwitch(ElectedLayout layout) {
        return !layout.isMoving()
                ? List.of()
                : layout.next().members().ids().stream()
                        .filter(id ->
                                !answers(id) || reports.get(id).readiness().version() > layout.version())
                        .toList();
    }

    /** The member as a voter of the next list; null if it is new and has not responded. */
    private Voter candidate(String id) {
        return answers(id) && reports.get(id).lists().endsLike(lists())
                ? reports.get(id).voter()
                : lists().inForce().find(id);
    }

    /** The members that are not voters yet, and have not responded. */
    List<String> awaitedNewcomers() {
        return own.members().stream().filter(id -> candidate(id) == null).toList();
    }

    /** Whether the current voter list names exactly the members, with their current marks. */
    boolean isUpToDate() {
        return !lists().isEmpty()
                && lists().inForce()
                        .voters()
                        .equals(own.members().stream().map(this::candidate).toList());
    }

    /** Whether nothing is left to do. */
    boolean isAtRest() {
        return lists().isSettled() && isUpToDate() && rivals().isEmpty();
    }

    /** The current voters that have this node's member list and voter list. */
    List<Voter> supporters() {
        return lists().inForce().voters().stream()
                .filter(voter -> supports(reportOf(voter)))
                .toList();
    }

    private boolean supports(Report report) {
        return report != null
                && report.lists().endsLike(lists())
                && report.members().equals(own.members());
    }

    /** Summarizes the reports for the planning of moves. */
    LayoutProposer.Reports forMoves(Topology topology) {
        VoterList inForce = lists().inForce();
        Map<String, Readiness> readiness = new TreeMap<>();
        reports.values().stream()
                .filter(this::supports)
                .forEach(report -> readiness.put(report.voter().id(), report.readiness()));
        boolean hasNewMark = inForce.layout().isMoving()
                && (inForce.nextVoters().isEmpty()
                        || inForce.nextVoters().stream()
                                .anyMatch(voter -> answers(voter.id()) && reportOf(voter) == null));
        Set<String> withVotes = inForce.voters().stream()
                .filter(this::hasReceived)
                .map(Voter::id)
                .collect(Collectors.toSet());
        return new LayoutProposer.Reports(
                isUpToDate() && placesAlike(topology), lists().isSettled(), hasNewMark, readiness, withVotes);
    }

    private boolean placesAlike(Topology topology) {
        VoterList inForce = lists().inForce();
        return inForce.layout().equals(topology.layout())
                && inForce.zones().equals(topology.ringMembers().zones());
    }

    /**
     * The list that this node should propose; null if there is none.
     *
     * @param accepted the list that this node has accepted in the election, or null. That list may already be chosen,
     *     so the election is completed even if the members no longer need a change
     * @param topology the current member list
     * @param successor the layout that should follow the topology's layout; null for no change
     * @param isAbsent see {@link LayoutProposer#isAbsent}
     */
    VoterList nextList(
            int n, VoterList accepted, Topology topology, ElectedLayout successor, Predicate<String> isAbsent) {
        ElectedLayout layout = topology.layout();
        VoterList inForce = lists().inForce();
        // A member list that has yet to adopt the voter list's layout would undo a switch.
        if (supporters().size() < inForce.majority()
                || !layout.or(inForce.layout()).equals(layout)) {
            return null;
        }
        if ((!isUpToDate() || !placesAlike(topology))
                && hasEnoughMembers(n)
                && awaitedNewcomers().isEmpty()) {
            ElectedLayout kept = layout.isMoving() ? layout.calledOff() : layout;
            return new VoterList(
                    candidates(own.members()), topology.ringMembers().zones(), kept, List.of());
        }
        return successor == null || !layout.equals(inForce.layout()) ? accepted : listWith(successor, isAbsent);
    }

    private List<Voter> candidates(List<String> ids) {
        return ids.stream().map(this::candidate).toList();
    }

    private VoterList listWith(ElectedLayout successor, Predicate<String> isAbsent) {
        VoterList inForce = lists().inForce();
        ElectedLayout before = inForce.layout();
        if (!Objects.equals(successor.last(), before.last())) {
            // The copy has given every key to a majority without the absent members, so these can vote with what they
            // have.
            List<String> absent = successor.absentFromLast().stream()
                    .filter(successor.last().members()::contains)
                    .toList();
            return new VoterList(inForce.nextVoters(), successor.zones(), successor, List.of(), absent);
        }
        List<Voter> next = !successor.isMoving()
                ? List.of()
                : before.isMoving()
                        ? inForce.nextVoters()
                        : candidates(successor.next().members().ids());
        return new VoterList(inForce.voters(), inForce.zones(), successor, next, absentVoters(isAbsent));
    }

    /** The voters that are down, and are known to have no keys to receive as long as the voters stay the same. */
    private List<String> absentVoters(Predicate<String> isAbsent) {
        VoterList inForce = lists().inForce();
        return (lists().isSettled() ? inForce.ids() : inForce.absent())
                .stream().filter(isAbsent).toList();
    }

    /** Whether every current voter has reported that it has received its keys, or is absent with none to receive. */
    boolean allHaveReceived() {
        return !lists().isEmpty()
                && lists().inForce().voters().stream()
                        .allMatch(voter ->
                                hasReceived(voter) || lists().inForce().absent().contains(voter.id()));
    }

    private boolean hasReceived(Voter voter) {
        Report report = reportOf(voter);
        return report != null && report.rights().isWhole(lists(), lists().last());
    }

    /**
     * The sources of this node's keys under the list with the given number: the previous list's voters or, for a
     * founded list, all its other voters.
     */
    List<Voter> sources(long number) {
        return lists().get(Math.max(1, number - 1)).voters().stream()
                .filter(voter -> !voter.equals(own.voter()))
                .toList();
    }

    /** How many {@link #sources} must deliver each key. */
    int sourcesNeeded(long number, Placement placement) {
        if (number == 1) {
            return sources(number).size();
        }
        int n = lists().get(number - 1).placement(placement).n();
        return VoterList.majorityOf(n);
    }

    /**
     * The keys for which one of the {@link #sources} counts: it had a vote on those keys, and no longer votes under the
     * former list.
     */
    KeyRanges offer(Voter source, long number, Placement placement) {
        Report report = reportOf(source);
        if (report == null || !gives(report.lists(), number, lists().id(number))) {
            return KeyRanges.NONE;
        }
        return number == 1 ? KeyRanges.ALL : report.rights().votes(number - 1, placement);
    }

    /**
     * Whether a node with the given lists has adopted the list with this number and id, and still keeps the keys that
     * it had before.
     */
    static boolean gives(VoterLists theirs, long number, String id) {
        return id.equals(theirs.id(number)) && theirs.settled() < number;
    }
}
