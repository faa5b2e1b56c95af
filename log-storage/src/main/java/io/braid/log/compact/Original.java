package io.braid.log.compact;

import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;
import org.apache.kafka.common.Uuid;

/**
 * A partition in another log, of which this log has a copy that no longer receives records. The copy lacks the later
 * values and tombstones, so it must learn from the original which records compaction has deleted.
 *
 * @param storedAs the copy's partition number in this log
 * @param compactedEnd the offset below which the original is compacted; every pass raises it
 * @param survivors lists the original's records from an offset on; the future must complete
 */
public record Original(
        Uuid topicId,
        int storedAs,
        TopicCompaction settings,
        long compactedEnd,
        LongFunction<CompletableFuture<Survivors>> survivors) {}
