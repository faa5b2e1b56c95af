package io.braid.broker.shard.replica;

import io.braid.log.table.StreamState;
import io.braid.protocol.stream.StreamStatus;
import java.util.Optional;
import org.apache.kafka.common.protocol.Errors;

/** A condition of a batch, which {@link BatchStaging} decides in the step that assigns the offset. */
public sealed interface Precondition permits StreamCheck, KeyCheck, EndCheck {
    /** Returns empty if the batch may be appended to a partition in this state. */
    Optional<Verdict> check(StreamState stream, long endOffset, int leaderEpoch);

    /**
     * The result of a batch that a condition has kept out of the log.
     *
     * @param error NONE for a duplicate or a query
     * @param awaitsCommit whether the result depends on entries that may be uncommitted
     * @param behindClient whether the client expects entries that this leader lacks, which a newer leader could explain
     * @param endOffset the partition's end offset if that was the condition, the end of the batch that has a reused id, or else -1
     * @param stream the status if the stream's state has decided, or else null
     * @param command the stored batch with the same command id, or else null
     */
    record Verdict(
            Errors error,
            String message,
            boolean awaitsCommit,
            boolean behindClient,
            long endOffset,
            StreamStatus stream,
            StoredCommand command) {
        Verdict(
                Errors error,
                String message,
                boolean awaitsCommit,
                boolean behindClient,
                long endOffset,
                StreamStatus stream) {
            this(error, message, awaitsCommit, behindClient, endOffset, stream, null);
        }
    }

    /** The digest and the maximum timestamp of a command's batch. */
    record StoredCommand(int digest, long timestampMs) {}
}
