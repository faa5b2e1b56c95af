package io.braid.simulation.raft;

import io.braid.quorum.raft.QuorumConfig;
import io.braid.quorum.raft.Voter;
import java.util.List;
import java.util.random.RandomGenerator;

/** One run of a member, with its possibly stale knowledge of the group. Guarded by the lock of its {@link ModelGroup}. */
final class MemberState {
    enum Role {
        FOLLOWER,
        /** Won the election, and has yet to apply the entries of earlier terms. */
        ELECTED,
        LEADER,
        /** Still acts as the leader, but can neither commit nor learn of commits. */
        DEPOSED,
        STOPPED
    }

    final QuorumConfig config;
    final Thread thread;

    // These survive a restart.
    Snapshot snapshot;
    List<Voter> voters;
    int term;
    long logEndIndex;

    Role role = Role.FOLLOWER;
    int leaderId = -1;
    long commitIndex;
    long appliedIndex;
    long lastPollNs;
    long lastLeaderContactNs;
    long applyAtNs;
    long stepDownAtNs;

    MemberState(QuorumConfig config, Thread thread, Snapshot snapshot, long nowNs) {
        this.config = config;
        this.thread = thread;
        this.snapshot = snapshot;
        this.voters = new RaftEntry.Configuration(config.voters()).voters();
        this.logEndIndex = snapshot.index() + 1;
        this.commitIndex = snapshot.index();
        this.appliedIndex = snapshot.index();
        this.lastPollNs = nowNs;
        this.lastLeaderContactNs = nowNs;
        this.applyAtNs = nowNs;
    }

    /** Continues from an earlier run's snapshot. Without a leader, the member replays only a prefix of its log. */
    void recover(MemberState earlier, RandomGenerator random) {
        snapshot = earlier.snapshot;
        voters = earlier.voters;
        term = earlier.term;
        logEndIndex = earlier.logEndIndex;
        lastLeaderContactNs = earlier.lastLeaderContactNs;
        appliedIndex = snapshot.index();
        commitIndex = random.nextLong(appliedIndex, logEndIndex);
    }

    void install(Snapshot received) {
        snapshot = received;
        appliedIndex = received.index();
        commitIndex = Math.max(commitIndex, appliedIndex);
        logEndIndex = Math.max(logEndIndex, appliedIndex + 1);
    }

    int nodeId() {
        return config.self().nodeId();
    }

    boolean isAmong(List<Voter> group) {
        return group.stream().anyMatch(config.self()::sameMember);
    }

    boolean actsAsLeader() {
        return role == Role.LEADER || role == Role.DEPOSED;
    }
}
