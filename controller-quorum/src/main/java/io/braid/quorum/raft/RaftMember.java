package io.braid.quorum.raft;

import io.braid.controller.CommandResult;
import io.braid.controller.state.Proposal;
import io.braid.quorum.message.QuorumInfo;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * One controller's part of the replicated log: Apache Ratis in production, and a model in the simulation. A member
 * applies committed commands to its {@link MetadataReplica} in log order, and notifies it of leadership changes.
 * Thread-safe. Only starting and closing block.
 */
public interface RaftMember extends AutoCloseable {
    Factory RATIS = new Factory() {
        @Override
        public RaftMember start(QuorumConfig config, MetadataReplica replica, MetadataSpace space) throws IOException {
            return RatisMember.start(config, replica, space);
        }

        @Override
        public Optional<String> findCorruption(Path directory) throws IOException {
            return LogCheck.findCorruption(directory);
        }
    };

    /** Starts the members of one implementation. */
    interface Factory {
        /**
         * Starts a member from its latest snapshot, without waiting for a leader. Afterward, the directory is {@link
         * RaftDirectory#formatted formatted}.
         *
         * @param space the member checks it periodically
         * @throws IOException if the directory or the port is unusable, or the directory's contents are corrupt
         */
        RaftMember start(QuorumConfig config, MetadataReplica replica, MetadataSpace space) throws IOException;

        /** Returns a one-line description if the files in a formatted directory may lack entries that the member acknowledged. */
        default Optional<String> findCorruption(Path directory) throws IOException {
            return Optional.empty();
        }
    }

    /**
     * Appends a proposal, and completes with its result once the local replica has applied it. An empty result means
     * that this member is not the leader or lost leadership, and the proposal may still commit. The future never fails.
     *
     * @param encoded the proposal as a log entry
     */
    CompletableFuture<Optional<CommandResult>> append(Proposal proposal, byte[] encoded);

    /**
     * Changes the voters. Completes with true once any new voter has caught up, or with false if the change fails, for
     * example because this member is not the leader.
     */
    CompletableFuture<Boolean> setVoters(List<Voter> voters);

    /** Transfers leadership to another voter. Completes with whether the transfer succeeded. */
    CompletableFuture<Boolean> handOver(Voter to);

    /** Returns the quorum as this member sees it, with the voters in node id order and without brokers. */
    QuorumInfo info();

    /** Returns the leader's node id, or -1 if unknown. Cheaper than {@link #info}. */
    int leaderId();

    /** Returns whether this member has never had an entry or a snapshot. */
    boolean blank();

    @Override
    void close() throws IOException;
}
