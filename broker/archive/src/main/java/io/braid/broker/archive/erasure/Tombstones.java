package io.braid.broker.archive.erasure;

import io.braid.broker.access.Caller;
import io.braid.broker.data.WriteResult;
import io.braid.image.ErasureTarget;
import io.braid.image.TopicImage;
import io.braid.protocol.keys.KeyPartitioner;
import io.braid.protocol.keys.KeyPlacement;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.SimpleRecord;

/**
 * The records without a value that tell a topic's consumers to delete their copies of erased keys. Immutable.
 *
 * <p>A request writes them after it has read the erasure's end offsets, and before it starts the erasure. The erasure
 * therefore spares them, and never exists without them. The opposite order could not survive a crash, because the metadata
 * has only the hashes of the keys.
 */
public record Tombstones(TopicImage topic, List<byte[]> keys) {
    /** Limits the appends in flight, which the writer combines into batches. */
    private static final int WINDOW = 1_000;

    /** Appends a record with the permissions and quotas of a user, and waits for all in-sync replicas. */
    @FunctionalInterface
    public interface Writer {
        CompletableFuture<WriteResult> append(Caller caller, TopicImage topic, int partition, SimpleRecord record);
    }

    /** Rejects a topic in which a tombstone could precede its key's records, because they may be in any partition. */
    public Tombstones {
        if (!topic.keyPlacement().hasHomes()) {
            throw new InvalidRequestException("a tombstone needs the partition of its key, but topic " + topic.name()
                    + " has " + topic.partitionCount() + " partitions; set " + KeyPartitioner.CONFIG
                    + " to the partitioner of your producers, or erase without tombstones");
        }
    }

    /**
     * Writes the tombstones, and returns a target that ends at the first one in each partition. Otherwise a record that arrived
     * since the ends were read would stay readable, although a tombstone follows it. Blocks, and throws an {@link ApiException}.
     */
    ErasureTarget write(ErasureTarget target, Writer writer, Caller caller, long nowMs) {
        KeyPlacement placement = topic.keyPlacement();
        Map<Integer, Long> ends = new HashMap<>();
        for (int from = 0; from < keys.size(); from += WINDOW) {
            List<CompletableFuture<WriteResult>> results =
                    keys.subList(from, Math.min(keys.size(), from + WINDOW)).stream()
                            .map(key -> writer.append(
                                            caller, topic, placement.home(key), new SimpleRecord(nowMs, key, null))
                                    .exceptionally(failure -> WriteResult.failed(Errors.forException(failure), null)))
                            .toList();
            for (int i = 0; i < results.size(); i++) {
                WriteResult result = ErasureNode.await(results.get(i));
                check(result);
                ends.merge(placement.home(keys.get(from + i)), result.baseOffset(), Math::min);
            }
        }
        target.ends().forEach(end -> ends.merge(end.partition(), end.offset(), Math::max));
        return target.withEnds(ends.entrySet().stream()
                .map(end -> new ErasureTarget.End(end.getKey(), end.getValue()))
                .toList());
    }

    /** Omits the leader's message, which may quote the key. */
    private void check(WriteResult result) {
        Errors error = result.stream().isPresent() ? Errors.POLICY_VIOLATION : result.error();
        if (error != Errors.NONE) {
            throw error.exception("the erasure has not started, because topic " + topic.name()
                    + " did not store a tombstone (" + error + "); try again, or erase without tombstones");
        }
    }
}
