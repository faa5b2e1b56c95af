package io.braid.broker.scan;

import io.braid.broker.shard.read.CommittedLog;
import io.braid.broker.shard.replica.LogStarts;
import io.braid.log.disk.CorruptBatchException;
import io.braid.log.disk.SegmentDeletedException;
import io.braid.log.read.EntryView;
import io.braid.log.read.LogOrderReader;
import io.braid.log.read.OrderedBatch;
import io.braid.log.read.SegmentSpan;
import io.braid.log.remote.NotCachedException;
import io.braid.log.store.StoreException;
import io.braid.log.table.PartitionKey;
import io.braid.protocol.records.BatchHeader;
import io.braid.protocol.scan.Matches;
import io.braid.protocol.scan.NamedPartition;
import io.braid.protocol.scan.ScannedBatches;
import io.braid.protocol.scan.ShardPosition;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.util.ArrayList;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Collects the batches of one selection from one snapshot of a shard's log. Used by one thread at a time. */
final class LogScan {
    private static final Logger LOG = LoggerFactory.getLogger(LogScan.class);
    private static final int MIN_STEP_BYTES = 16 << 10;
    private static final int MAX_STEP_BYTES = 1 << 20;

    private final SelectionScan selection;
    private final ShardWatch watch;
    private final CommittedLog committed;
    private final EntryView entries;
    private final long fromOffset;
    private long nextOffset;

    /** Null once reading has ended. */
    private ScannedBatches.Builder builder = new ScannedBatches.Builder();

    /** Null until a pattern has selected a batch. */
    private Matches names;

    private int nameBytes;
    private ScannedBatches batches;
    private Errors error = Errors.NONE;
    private boolean backsOff;
    private boolean hasGivenUp;
    /** The selection's expiry stamp for the requested offset, or -1 unless a read has needed it. */
    private long expiryStamp = -1;

    private CompletableFuture<Void> download;

    /** Whether a failure or a download prevents further reads from this snapshot. */
    private boolean stopped;

    LogScan(SelectionScan selection, ShardWatch watch, CommittedLog committed, long fromOffset) {
        this.selection = selection;
        this.watch = watch;
        this.committed = committed;
        this.entries = committed.log().entries();
        this.fromOffset = fromOffset;
        this.nextOffset = fromOffset;
    }

    /** Returns the topic of a batch, given its partition in {@link #batches}. */
    Uuid topicId(int partition) {
        return names == null
                ? selection.topicId()
                : names.partitions().get(partition).topicId();
    }

    int storedAs(int partition) {
        return names == null ? partition : names.partitions().get(partition).partition();
    }

    int nameBytes() {
        return nameBytes;
    }

    CommittedLog committed() {
        return committed;
    }

    long expiryStamp() {
        return expiryStamp;
    }

    ShardPosition next() {
        return committed.positionAt(nextOffset);
    }

    /** Returns the failure, unless batches precede it. The next request then starts at the failure. */
    Errors error() {
        return sizeInBytes() > 0 ? Errors.NONE : error;
    }

    Optional<CompletableFuture<Void>> download() {
        return Optional.ofNullable(download);
    }

    boolean canContinue() {
        return !stopped && nextOffset < committed.endOffset();
    }

    /** As for Fetch, a failure of the object store or a lack of memory waits for the deadline, so that clients do not retry in a loop. */
    boolean endsWait() {
        return nextOffset < committed.endOffset() && download == null && !backsOff;
    }

    int sizeInBytes() {
        return builder == null ? batches.sizeInBytes() : builder.sizeInBytes();
    }

    /** Ends reading, and returns the batches. */
    ScannedBatches batches() {
        if (builder != null) {
            replaceBatches(builder.build());
        }
        return batches;
    }

    ScannedBatches namedBatches() {
        return names == null || sizeInBytes() == 0 ? batches() : batches().withNames(names);
    }

    void replaceBatches(ScannedBatches replacement) {
        builder = null;
        batches = replacement;
    }

    /** Discards all progress. Without an error, the client simply repeats the scan. */
    void discard(Errors reason) {
        replaceBatches(ScannedBatches.EMPTY);
        nextOffset = fromOffset;
        error = reason;
    }

    /** Reads one turn. Returns false if the rest of it could block and must not. */
    boolean read(ScanShares shares, boolean mayBlock) {
        try (LogStarts.Reader starts = committed.log().starts().reader()) {
            LogOrderReader.Sink sink = batch -> take(batch, starts, shares);
            if (mayBlock || committed.log().starts() == LogStarts.ZERO) {
                findGivenUp(starts);
            }
            if (!mayBlock) {
                boolean[] erased = {false};
                LogOrderReader.Sink untilErased = batch -> {
                    erased[0] = committed.log().erasures().mayHideIn(batch);
                    return !erased[0] && sink.take(batch);
                };
                return readRecent(shares, untilErased) && !erased[0];
            }
            if (expiryStamp < 0) {
                expiryStamp = committed.log().starts().expiryStamp(selection.expiryKey(), fromOffset);
            }
            if (startsInOlderFormat() && entries.mayHoldUncounted(selection.topics())) {
                stop(Errors.UNSUPPORTED_FOR_MESSAGE_FORMAT);
            } else {
                builder.expect(Math.min(MAX_STEP_BYTES, shares.turnBytes()));
                try {
                    readSegments(shares, sink);
                } finally {
                    builder.trim();
                }
            }
        } catch (NotCachedException e) {
            download = e.loaded();
            stop(Errors.NONE);
        } catch (StoreException e) {
            backsOff = true; // The cache logs the cause.
            stop(Errors.KAFKA_STORAGE_ERROR);
        } catch (SegmentDeletedException | ClosedChannelException e) {
            stop(Errors.NONE); // The next request reads the current log.
        } catch (IOException e) {
            LOG.error(
                    "event=scan_failed topic={} shard={} offset={}",
                    selection.topicId(),
                    watch.shardId(),
                    nextOffset,
                    e);
            stop(e instanceof CorruptBatchException ? Errors.CORRUPT_MESSAGE : Errors.KAFKA_STORAGE_ERROR);
        }
        return true;
    }

    private void findGivenUp(LogStarts.Reader starts) throws IOException {
        for (Map.Entry<PartitionKey, Long> last : entries.givenUp().entrySet()) {
            PartitionKey key = last.getKey();
            hasGivenUp |=
                    selection.includes(key) && last.getValue() >= starts.of(key.idMsb(), key.idLsb(), key.partition());
        }
    }

    /** Returns whether a selected partition has given-up records, anywhere in the log. */
    boolean hasGivenUp() {
        return hasGivenUp;
    }

    private void stop(Errors reason) {
        stopped = true;
        error = reason;
    }

    private boolean startsInOlderFormat() {
        return entries.offsets().lsn(nextOffset) < entries.offsets().countedFrom();
    }

    private boolean readRecent(ScanShares shares, LogOrderReader.Sink sink) throws IOException {
        if (committed.log().starts() != LogStarts.ZERO || startsInOlderFormat()) {
            return false;
        }
        if (selection.topics() instanceof PatternSelector pattern && pattern.mayBlock()) {
            PatternSelector.UntilCold topics = pattern.new UntilCold();
            return readRecent(shares, topics, batch -> !topics.foundCold() && sink.take(batch)) && !topics.foundCold();
        }
        return readRecent(shares, selection.topics(), sink);
    }

    private boolean readRecent(ScanShares shares, LogOrderReader.Topics topics, LogOrderReader.Sink sink)
            throws IOException {
        long from = nextOffset;
        long reached = entries.readRecent(from, committed.endOffset(), MAX_STEP_BYTES, topics, sink);
        nextOffset = Math.max(from, reached);
        shares.onScanned(Math.min(MIN_STEP_BYTES, (nextOffset - from) * BatchHeader.SIZE));
        return reached >= 0;
    }

    /** Reads in steps that fit into the response. After a step that found nothing, the index may rule out the segment. */
    private void readSegments(ScanShares shares, LogOrderReader.Sink sink) throws IOException {
        LogOrderReader reader = watch.reader();
        int stepBytes = MIN_STEP_BYTES;
        boolean foundNothing = false;
        long checkedTo = 0;
        while (canContinue() && shares.turnContinues()) {
            SegmentSpan span = entries.spanFrom(nextOffset).orElse(null);
            long to = Math.min(committed.endOffset(), span == null ? Long.MAX_VALUE : span.endOffset());
            if (span == null || (foundNothing && to > checkedTo && !span.mayHold(selection.topics()))) {
                nextOffset = to;
                shares.onScanned(MIN_STEP_BYTES);
                continue;
            }
            checkedTo = foundNothing ? to : checkedTo;
            stepBytes = Math.min(
                    MAX_STEP_BYTES, Math.max(MIN_STEP_BYTES, foundNothing ? 2 * stepBytes : shares.turnBytes()));
            int bytesBefore = sizeInBytes();
            long from = Math.min(to, Math.max(nextOffset, span.fromOffset()));
            long reached = entries.read(reader, from, to, stepBytes, selection.topics(), sink);
            // A step in a sorted segment can end inside a compacted batch that it has delivered.
            nextOffset = Math.max(nextOffset, reached);
            foundNothing = sizeInBytes() == bytesBefore;
            shares.onScanned(Math.max(reached < to ? stepBytes : MIN_STEP_BYTES, span.estimateBytes(from, reached)));
        }
    }

    private boolean take(OrderedBatch batch, LogStarts.Reader starts, ScanShares shares) throws IOException {
        long logStart = selection.hasMoved(batch.partition())
                ? Long.MAX_VALUE
                : starts.of(batch.topicIdMsb(), batch.topicIdLsb(), batch.partition());
        if (BatchHeader.lastOffset(batch.bytes(), batch.at()) >= logStart) {
            OrderedBatch visible = committed.log().erasures().hideIn(batch);
            int partition = reserve(visible, shares);
            if (partition < 0) {
                return false;
            }
            builder.add(partition, ScannedBatches.Kind.READABLE, logStart, visible.bytes(), visible.at());
        }
        nextOffset = batch.offset() + BatchHeader.lastOffsetDelta(batch.bytes(), batch.at()) + 1;
        return true;
    }

    /** Returns the partition under which to add a batch, or -1 if it does not fit. */
    private int reserve(OrderedBatch batch, ScanShares shares) {
        int bytes = ScannedBatches.PREFIX_BYTES + batch.sizeBytes();
        if (!shares.hasMemoryFor(bytes)) {
            backsOff = true;
            stop(Errors.NONE);
            return -1;
        }
        if (!(selection.topics() instanceof PatternSelector pattern)) {
            return shares.tryTake(bytes) ? batch.partition() : -1;
        }
        NamedPartition name = pattern.nameOf(batch);
        if (!shares.tryTake(bytes + name.bytes())) {
            return -1;
        }
        names = names == null ? new Matches(pattern.version(), new ArrayList<>()) : names;
        names.partitions().add(name);
        nameBytes += name.bytes();
        return names.partitions().size() - 1;
    }
}
