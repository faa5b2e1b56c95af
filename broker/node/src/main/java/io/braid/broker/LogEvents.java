package io.braid.broker;

import io.braid.broker.metrics.LogMetrics;
import io.braid.log.config.LogListener;
import java.nio.file.Path;
import org.apache.kafka.common.Uuid;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs the life cycle events of the shared logs and forwards all events to the metrics. Thread-safe. */
final class LogEvents implements LogListener {
    private static final Logger LOG = LoggerFactory.getLogger(LogEvents.class);

    private final LogMetrics metrics;

    LogEvents(LogMetrics metrics) {
        this.metrics = metrics;
    }

    @Override
    public void onRecovered(int shard, long nextLsn, long replayedEntries, long replayedBytes, long nanos) {
        LOG.debug(
                "event=shard_recovered shard={} next_lsn={} replayed_entries={} replayed_bytes={} ms={}",
                shard,
                nextLsn,
                replayedEntries,
                replayedBytes,
                nanos / 1_000_000);
        metrics.onRecovered(shard, nextLsn, replayedEntries, replayedBytes, nanos);
    }

    @Override
    public void onUnsyncedTailLost(int shard, long endLsn, long bytes, String reason) {
        LOG.warn("event=unsynced_tail_lost shard={} end_lsn={} bytes={} reason=\"{}\"", shard, endLsn, bytes, reason);
        metrics.onUnsyncedTailLost(shard, endLsn, bytes, reason);
    }

    @Override
    public void onCorruption(int shard, long fromLsn, long toLsn, Path file, long position, String reason) {
        LOG.error(
                "event=log_damaged shard={} from_lsn={} to_lsn={} file={} position={} reason=\"{}\"",
                shard,
                fromLsn,
                toLsn,
                file,
                position,
                reason);
        metrics.onCorruption(shard, fromLsn, toLsn, file, position, reason);
    }

    @Override
    public void onFlushed(int shard, long bytes, long nanos) {
        metrics.onFlushed(shard, bytes, nanos);
    }

    @Override
    public void onSealed(int shard, long firstLsn, long endLsn, long bytes) {
        metrics.onSealed(shard, firstLsn, endLsn, bytes);
    }

    @Override
    public void onSegmentDeleted(int shard, long firstLsn, long bytes) {
        metrics.onSegmentDeleted(shard, firstLsn, bytes);
    }

    @Override
    public void onErased(int shard, int segments) {
        metrics.onErased(shard, segments);
    }

    @Override
    public void onRewritten(int shard, int segments, long bytesBefore, long bytesAfter) {
        LOG.debug(
                "event=segments_rewritten shard={} segments={} bytes_before={} bytes_after={}",
                shard,
                segments,
                bytesBefore,
                bytesAfter);
        metrics.onRewritten(shard, segments, bytesBefore, bytesAfter);
    }

    @Override
    public void onSegmentsScanned(int shard, long bytes, long deadBytes) {
        metrics.onSegmentsScanned(shard, bytes, deadBytes);
    }

    @Override
    public void onKeyIndexDiscarded(int shard, String reason) {
        LOG.warn("event=key_index_discarded shard={} reason=\"{}\"", shard, reason);
        metrics.onKeyIndexDiscarded(shard, reason);
    }

    @Override
    public void onKeyIndexProgress(int shard, Uuid topicId, int percent) {
        LOG.info("event=key_index_progress shard={} topic_id={} percent={}", shard, topicId, percent);
    }

    @Override
    public void onWritable(Path directory, boolean writable, long freeBytes) {
        LOG.warn("event=log_directory_writable directory={} writable={} free_bytes={}", directory, writable, freeBytes);
        metrics.onWritable(directory, writable, freeBytes);
    }

    @Override
    public void onFailed(Path directory, Throwable cause) {
        LOG.error("event=log_directory_failed directory={}", directory, cause);
        metrics.onFailed(directory, cause);
    }
}
