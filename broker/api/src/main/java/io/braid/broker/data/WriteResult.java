package io.braid.broker.data;

import io.braid.protocol.keys.KeyVersion;
import io.braid.protocol.stream.StreamStatus;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.apache.kafka.common.protocol.Errors;

/**
 * The result of a {@link Write}. Unknown numbers are -1.
 *
 * @param message the reason for the error, or null
 * @param badRecord the index of the first invalid record in the batch
 * @param endOffset the partition's end offset if it is not the expected one, or the end of the batch that has a reused id
 * @param version the key's version after a conditional append or its conflict
 * @param stream the status if the stream's state kept the batch from being stored
 * @param unmet the current versions of the {@link Write#keys} that caused a conflict, by their index
 * @param originalTimestampMs the maximum timestamp of the original batch if the write has repeated a command
 * @param storedDigest the digest of the batch that has a reused id
 */
public record WriteResult(
        Errors error,
        String message,
        int badRecord,
        long baseOffset,
        long logAppendTimeMs,
        long logStartOffset,
        int leaderEpoch,
        OptionalLong endOffset,
        Optional<KeyVersion> version,
        Optional<StreamStatus> stream,
        Map<Integer, KeyVersion> unmet,
        OptionalLong originalTimestampMs,
        int storedDigest) {
    public static WriteResult failed(Errors error, String message) {
        return new WriteResult(
                error,
                message,
                -1,
                -1,
                -1,
                -1,
                -1,
                OptionalLong.empty(),
                Optional.empty(),
                Optional.empty(),
                Map.of(),
                OptionalLong.empty(),
                -1);
    }

    /** Returns the result for the part of the batch that starts at an offset. */
    public WriteResult from(long offset) {
        return new WriteResult(
                error,
                message,
                badRecord,
                offset,
                logAppendTimeMs,
                logStartOffset,
                leaderEpoch,
                endOffset,
                version,
                stream,
                unmet,
                originalTimestampMs,
                storedDigest);
    }
}
