package io.braid.quorum.raft;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * The Raft configuration of one controller.
 *
 * @param self this node; for a single voter without networking, port 0 selects a free port
 * @param voters the initial voters, including this node; empty to wait until the others add it. Ignored once a Raft
 *     log exists
 * @param bindHost the host that the Raft server binds to
 * @param directory the directory for the Raft log and snapshots; created if missing
 * @param electionTimeoutMin the minimum time that a follower waits for a leader, once it has had one
 * @param electionTimeoutMax the maximum of that time
 * @param snapshotEntries the number of entries applied between snapshots
 * @param networked whether to open the Raft port; without it, this node remains the only voter
 * @param tls the certificates of the Raft port, or empty for plaintext
 */
public record QuorumConfig(
        Voter self,
        List<Voter> voters,
        String bindHost,
        Path directory,
        Duration electionTimeoutMin,
        Duration electionTimeoutMax,
        int snapshotEntries,
        boolean networked,
        Optional<RaftTls> tls) {
    /** The default number of entries between snapshots. */
    public static final int SNAPSHOT_ENTRIES = 50_000;

    public QuorumConfig {
        voters = List.copyOf(voters);
        Objects.requireNonNull(directory);
        Objects.requireNonNull(tls);
        if (!voters.isEmpty() && !voters.contains(self)) {
            throw new IllegalArgumentException("node " + self.nodeId() + " is not among the voters");
        }
        if (!networked && voters.size() != 1) {
            throw new IllegalArgumentException("a quorum of several voters requires networking");
        }
    }

    /** Creates a configuration without TLS. The Raft port is opened unless there is exactly one voter. */
    public QuorumConfig(
            Voter self,
            List<Voter> voters,
            String bindHost,
            Path directory,
            Duration electionTimeoutMin,
            Duration electionTimeoutMax,
            int snapshotEntries) {
        this(
                self,
                voters,
                bindHost,
                directory,
                electionTimeoutMin,
                electionTimeoutMax,
                snapshotEntries,
                voters.size() != 1,
                Optional.empty());
    }

    /** Returns the default configuration for a quorum of one. */
    public static QuorumConfig single(int nodeId, String host, int port, Path directory) {
        Voter self = new Voter(nodeId, 0, host, port);
        return of(self, List.of(self), directory);
    }

    /** Returns the default configuration. */
    public static QuorumConfig of(Voter self, List<Voter> voters, Path directory) {
        return new QuorumConfig(
                self,
                voters,
                self.host(),
                directory,
                Duration.ofMillis(1500),
                Duration.ofMillis(3000),
                SNAPSHOT_ENTRIES);
    }
}
