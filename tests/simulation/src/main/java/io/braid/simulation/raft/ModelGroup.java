package io.braid.simulation.raft;

import io.braid.quorum.message.QuorumInfo;
import io.braid.quorum.raft.MetadataReplica;
import io.braid.quorum.raft.MetadataSpace;
import io.braid.quorum.raft.QuorumConfig;
import io.braid.quorum.raft.RaftMember;
import io.braid.quorum.raft.Voter;
import io.braid.simulation.raft.MemberState.Role;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;

/**
 * Models the guarantees of Raft for one cluster, and outlives its members. There is one committed log, and one leader
 * that extends it while it reaches a majority. A deposed leader keeps acting for a while, and its pending entries may or
 * may not commit. Members apply entries at different times. A cluster that is restored from a backup needs a new group.
 *
 * <p>Thread-safe. The group has no thread, and advances when a member polls it. Code that holds its lock never blocks,
 * wakes a thread or calls into a node, so the simulator has no occasion to pause or kill a member there.
 */
public final class ModelGroup implements RaftMember.Factory {
    private static final long US = 1_000;
    private static final long MS = 1_000_000;
    private static final long POLL_NS = 100 * MS;

    /** The time without a poll after which a member is considered paused. */
    private static final long PAUSED_NS = 3 * POLL_NS;

    /**
     * A member's next actions.
     *
     * @param leads whether the member acts as the leader after it has applied the entries
     * @param install a snapshot that precedes the entries
     * @param entries the entries to apply, by index
     * @param snapshotDue whether to take a snapshot after the last entry
     * @param wake the threads of the other members, if there are new commits
     * @param nextPollNs the time of the next poll
     */
    record Step(
            boolean leads,
            Optional<Snapshot> install,
            NavigableMap<Long, RaftEntry> entries,
            boolean snapshotDue,
            List<Thread> wake,
            long nextPollNs) {}

    private record Pending(RaftEntry entry, long commitAtNs) {}

    private final RandomGenerator random;
    private final LongSupplier clockNs;
    private final BiPredicate<Integer, Integer> reaches;
    private final Map<Integer, MemberState> members = new TreeMap<>();
    private final NavigableMap<Long, RaftEntry> committed = new TreeMap<>();
    private final Deque<Pending> pending = new ArrayDeque<>();
    private List<Voter> voters = List.of();
    private long commitIndex = -1;
    private long announcedIndex = -1;
    private int term;
    private long termStartNs;
    private OptionalLong electionAtNs = OptionalLong.empty();

    /** The latest snapshot of any member. */
    private Snapshot latestSnapshot = Snapshot.NONE;

    /** The member that can commit, or null. */
    private MemberState leader;

    /**
     * Creates a group. It calls its arguments under its lock, so they must not block.
     *
     * @param reaches whether messages from the first node id arrive at the second; false while either node is dead
     */
    public ModelGroup(RandomGenerator random, LongSupplier clockNs, BiPredicate<Integer, Integer> reaches) {
        this.random = random;
        this.clockNs = clockNs;
        this.reaches = reaches;
    }

    /** Starts a member, which replaces any earlier member with its node id. */
    @Override
    public RaftMember start(QuorumConfig config, MetadataReplica replica, MetadataSpace space) throws IOException {
        return ModelMember.start(this, config, replica, space);
    }

    /** Returns the node id of the latest leader, until it is deposed. */
    public synchronized OptionalInt leader() {
        return leader == null ? OptionalInt.empty() : OptionalInt.of(leader.nodeId());
    }

    /** Forces an election although the leader may be healthy. */
    public void forceElection() {
        long nowNs = nowNs();
        synchronized (this) {
            depose(nowNs);
            electionAtNs = OptionalLong.of(nowNs);
        }
    }

    /** Adds a member, and returns the snapshot from which it starts. A member that lost its directory recovers nothing. */
    synchronized Snapshot join(MemberState member, boolean hasDirectory, long nowNs) {
        MemberState earlier = members.put(member.nodeId(), member);
        if (earlier != null) {
            leave(earlier, nowNs);
            if (hasDirectory && earlier.config.self().sameMember(member.config.self())) {
                member.recover(earlier, random);
            }
        }
        if (voters.isEmpty()) {
            voters = member.voters;
            latestSnapshot = member.snapshot;
            commitIndex = member.snapshot.index();
        }
        return member.snapshot;
    }

    synchronized void leave(MemberState member, long nowNs) {
        if (member == leader) {
            depose(nowNs);
        }
        member.role = Role.STOPPED;
    }

    /** Returns the index at which the entry commits if the member remains the leader, or empty if the entry is lost. */
    synchronized OptionalLong append(MemberState member, RaftEntry entry, long nowNs) {
        if (member.role != Role.LEADER) {
            return OptionalLong.empty();
        }
        pending.add(new Pending(entry, nowNs + random.nextLong(300 * US, 6 * MS)));
        return OptionalLong.of(commitIndex + pending.size());
    }

    /** Returns whether the member reaches every added voter and a new majority, and no other change is in flight. */
    synchronized boolean canChangeVoters(MemberState member, List<Voter> next, long nowNs) {
        return pending.stream().noneMatch(p -> p.entry() instanceof RaftEntry.Configuration)
                && reachesMajority(member, next, nowNs)
                && next.stream().allMatch(v -> voters.stream().anyMatch(v::sameMember) || connected(member, v, nowNs));
    }

    synchronized boolean handOver(MemberState member, Voter to, long nowNs) {
        Optional<MemberState> next = member(to).filter(candidate -> isElectable(candidate, nowNs));
        if (member.role != Role.LEADER || next.isEmpty() || !connected(member, to, nowNs)) {
            return false;
        }
        depose(nowNs);
        member.stepDownAtNs = nowNs;
        elect(next.get(), nowNs);
        return true;
    }

    synchronized void onSnapshot(MemberState member, Snapshot snapshot) {
        member.snapshot = snapshot;
        if (snapshot.index() > latestSnapshot.index()) {
            latestSnapshot = snapshot;
        }
    }

    /** Advances the group, and returns the member's work. */
    synchronized Step poll(MemberState member, long nowNs) {
        member.lastPollNs = nowNs;
        long sleepNs = Math.min(POLL_NS, checkLeader(member.config, nowNs));
        if (member == leader && electionAtNs.isEmpty()) {
            sleepNs = Math.min(sleepNs, commitDue(nowNs));
        }
        // After the election, so that a member always steps down before it leads again.
        if (member.role == Role.DEPOSED && nowNs - member.stepDownAtNs >= 0) {
            member.role = Role.FOLLOWER;
            member.leaderId = -1;
        }
        if (member.role != Role.DEPOSED) {
            followLeader(member, nowNs);
        }
        if (member.appliedIndex < member.commitIndex) {
            if (nowNs - member.applyAtNs >= 0) {
                return deliver(member, nowNs + sleepNs);
            }
            sleepNs = Math.min(sleepNs, member.applyAtNs - nowNs);
        }
        return new Step(
                member.actsAsLeader(),
                Optional.empty(),
                Collections.emptyNavigableMap(),
                false,
                announce(member),
                nowNs + sleepNs);
    }

    /** Replaces a leader that has lacked a majority for long enough. Returns the time until the next check. */
    private long checkLeader(QuorumConfig config, long nowNs) {
        if (leader != null && leader.isAmong(voters) && reachesMajority(leader, voters, nowNs)) {
            electionAtNs = OptionalLong.empty();
        } else if (electionAtNs.isEmpty()) {
            electionAtNs = OptionalLong.of(nowNs + electionDelayNs(config));
        } else if (nowNs - electionAtNs.getAsLong() >= 0) {
            depose(nowNs);
            electionAtNs = OptionalLong.empty();
            List<MemberState> candidates =
                    members.values().stream().filter(m -> isElectable(m, nowNs)).toList();
            if (!candidates.isEmpty()) {
                elect(candidates.get(random.nextInt(candidates.size())), nowNs);
            }
        }
        return electionAtNs.orElse(nowNs + POLL_NS) - nowNs;
    }

    /** Favors fast elections, because the new leader then overlaps with the deposed one. */
    private long electionDelayNs(QuorumConfig config) {
        if (voters.size() == 1) {
            return random.nextLong(20 * MS, 40 * MS);
        }
        return leader != null && oneIn(4) ? config.electionTimeoutMax().toNanos() : random.nextLong(150 * MS, 700 * MS);
    }

    /** Ends the term. A prefix of the pending entries has been replicated, and commits in the next term. */
    private void depose(long nowNs) {
        if (leader != null) {
            leader.role = leader.role == Role.LEADER ? Role.DEPOSED : Role.FOLLOWER;
            leader.stepDownAtNs = nowNs + random.nextLong(1_500 * MS - POLL_NS);
            leader = null;
            for (int lost = random.nextInt(pending.size() + 1); lost > 0; lost--) {
                pending.removeLast();
            }
        }
    }

    private void elect(MemberState winner, long nowNs) {
        leader = winner;
        term++;
        termStartNs = nowNs;
        electionAtNs = OptionalLong.empty();
        while (!pending.isEmpty()) {
            commit(pending.remove().entry());
        }
        commit(new RaftEntry.Configuration(voters));
        winner.role = Role.ELECTED;
        learnCommits(winner, nowNs);
    }

    /** Commits the entries whose replication has finished. Returns the time until the next one. */
    private long commitDue(long nowNs) {
        while (!pending.isEmpty() && nowNs - pending.element().commitAtNs() >= 0) {
            commit(pending.remove().entry());
        }
        return pending.isEmpty() ? POLL_NS : pending.element().commitAtNs() - nowNs;
    }

    private void commit(RaftEntry entry) {
        committed.put(++commitIndex, entry);
        if (entry instanceof RaftEntry.Configuration configuration) {
            voters = configuration.voters();
        }
    }

    private void followLeader(MemberState member, long nowNs) {
        if (member == leader
                || (leader != null && member.isAmong(voters) && connected(member, leader.config.self(), nowNs))) {
            learnCommits(member, nowNs);
        } else if (nowNs - member.lastLeaderContactNs
                >= member.config.electionTimeoutMin().toNanos()) {
            member.leaderId = -1;
        }
    }

    private void learnCommits(MemberState member, long nowNs) {
        if (member.appliedIndex == member.commitIndex && member.commitIndex < commitIndex) {
            member.applyAtNs = nowNs + applyDelayNs(member);
        }
        member.commitIndex = commitIndex;
        member.logEndIndex = commitIndex + 1;
        member.voters = voters;
        member.term = term;
        member.leaderId = leader.nodeId();
        member.lastLeaderContactNs = nowNs;
    }

    private long applyDelayNs(MemberState member) {
        if (member == leader) {
            return random.nextLong(50 * US, member.role == Role.ELECTED ? 20 * MS : 500 * US);
        }
        return oneIn(20) ? random.nextLong(50 * MS, 1_500 * MS) : random.nextLong(300 * US, 8 * MS);
    }

    /** Hands out the member's committed entries. A lagging follower may receive a snapshot instead of the first ones. */
    private Step deliver(MemberState member, long nextPollNs) {
        Optional<Snapshot> install = Optional.empty();
        boolean precedesLog = !committed.containsKey(member.appliedIndex + 1);
        boolean lags = member.appliedIndex < latestSnapshot.index() && latestSnapshot.index() <= member.commitIndex;
        if (precedesLog || (lags && member.role == Role.FOLLOWER && oneIn(2))) {
            install = Optional.of(latestSnapshot);
            member.install(latestSnapshot);
        }
        NavigableMap<Long, RaftEntry> entries =
                new TreeMap<>(committed.subMap(member.appliedIndex, false, member.commitIndex, true));
        member.appliedIndex = member.commitIndex;
        if (member.role == Role.ELECTED) {
            member.role = Role.LEADER;
        }
        boolean snapshotDue = !entries.isEmpty()
                && (member.appliedIndex - member.snapshot.index() >= member.config.snapshotEntries() || oneIn(32));
        return new Step(member.actsAsLeader(), install, entries, snapshotDue, announce(member), nextPollNs);
    }

    private List<Thread> announce(MemberState sender) {
        if (announcedIndex == commitIndex) {
            return List.of();
        }
        announcedIndex = commitIndex;
        return members.values().stream()
                .filter(m -> m != sender)
                .map(m -> m.thread)
                .toList();
    }

    synchronized QuorumInfo info(MemberState member, long nowNs) {
        List<QuorumInfo.VoterInfo> progress = member.voters.stream()
                .map(voter -> progress(member, voter, nowNs))
                .toList();
        return new QuorumInfo(member.leaderId, member.term, member.commitIndex, progress, List.of());
    }

    /** Returns a voter's progress as the observer knows it. Only the leader knows how long the others have been silent. */
    private QuorumInfo.VoterInfo progress(MemberState observer, Voter voter, long nowNs) {
        Optional<MemberState> other = member(voter);
        long logEndIndex =
                Math.min(observer.logEndIndex, other.map(m -> m.logEndIndex).orElse(0L));
        long silentMs = -1;
        if (voter.sameMember(observer.config.self())) {
            silentMs = 0;
        } else if (observer.actsAsLeader()) {
            silentMs = Math.max(0, nowNs - other.map(m -> m.lastLeaderContactNs).orElse(termStartNs)) / MS;
        }
        return new QuorumInfo.VoterInfo(
                voter.nodeId(), voter.generation(), voter.host(), voter.port(), logEndIndex, silentMs);
    }

    synchronized int leaderId(MemberState member) {
        return member.leaderId;
    }

    synchronized boolean blank(MemberState member) {
        return member.logEndIndex == 0;
    }

    private Optional<MemberState> member(Voter voter) {
        return Optional.ofNullable(members.get(voter.nodeId())).filter(m -> voter.sameMember(m.config.self()));
    }

    private boolean isElectable(MemberState member, long nowNs) {
        return member.role == Role.FOLLOWER && member.isAmong(voters) && reachesMajority(member, voters, nowNs);
    }

    private boolean reachesMajority(MemberState from, List<Voter> among, long nowNs) {
        return 2 * among.stream().filter(voter -> connected(from, voter, nowNs)).count() > among.size();
    }

    /** Returns whether both members are running, and a request and its response would arrive. */
    private boolean connected(MemberState from, Voter to, long nowNs) {
        return isRunning(from, nowNs)
                && member(to).filter(other -> isRunning(other, nowNs)).isPresent()
                && (from.nodeId() == to.nodeId()
                        || (reaches.test(from.nodeId(), to.nodeId()) && reaches.test(to.nodeId(), from.nodeId())));
    }

    private static boolean isRunning(MemberState member, long nowNs) {
        return member.role != Role.STOPPED && nowNs - member.lastPollNs < PAUSED_NS;
    }

    private boolean oneIn(int count) {
        return random.nextInt(count) == 0;
    }

    long nowNs() {
        return clockNs.getAsLong();
    }
}
