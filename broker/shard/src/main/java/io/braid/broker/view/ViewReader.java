package io.braid.broker.view;

import io.braid.broker.config.value.ViewRecords;
import io.braid.broker.shard.ShardAccess;
import io.braid.broker.shard.read.ReaderTrails;
import io.braid.broker.shard.read.SharedLogSnapshot;
import io.braid.broker.shard.read.ViewMark;
import io.braid.broker.shard.replica.LogStarts;
import io.braid.broker.shard.retention.ExpiryKeys;
import io.braid.image.ClusterImage;
import io.braid.image.TopicImage;
import io.braid.image.ViewImage;
import io.braid.log.disk.CorruptBatchException;
import io.braid.log.disk.SegmentDeletedException;
import io.braid.log.read.LogOrderReader;
import io.braid.log.read.OmittedBatches;
import io.braid.log.remote.NotCachedException;
import io.braid.log.store.StoreException;
import io.braid.log.table.PartitionKey;
import io.braid.protocol.records.FetchedRecords;
import io.braid.protocol.runtime.NodeRuntime;
import io.netty.buffer.ByteBufAllocator;
import java.io.IOException;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Reads a view's records in one shard for one client. It remembers its position and how far it has scanned since the
 * client's last fetch, so that it does not scan that range again. Used by one thread at a time; reading blocks.
 */
public final class ViewReader {
    /** The approximate number of log bytes that one call scans at most, regardless of what it finds. */
    private static final int MAX_SCAN_BYTES = 16 << 20;

    /** The record size that is used to estimate the size of the next response. */
    private static final int EXPECTED_RECORD_BYTES = 512;

    private final NodeRuntime runtime;
    private final ShardAccess shards;
    private final Supplier<ClusterImage> image;
    private final TopicNames names;
    private final ViewImage view;
    private final boolean committed;
    private final int expiryKey;

    /** Null unless this reader serves a consumer. */
    private SkippedRecords skipped;

    private ReaderTrails.Reader consumer;

    private LogOrderReader log = new LogOrderReader();

    /** The shard's leader epoch at the last {@link #seek}. */
    private int leaderEpoch = -1;

    /** See {@link ViewedLog#lastGivenUp}. */
    private long lastGivenUp = -1;

    /** The client's position. */
    private long fromOffset = -1;
    /** The client has no records between its position and this offset. */
    private long scannedTo = -1;

    private int scannedEpoch;
    private boolean unfinished;
    private boolean held;
    private boolean overtaken;

    /** The view's last stable offset, valid while {@link #held}. */
    private long stableEnd;

    /**
     * Creates a reader for one partition of a view.
     *
     * @param names the name cache, which is shared with other readers
     * @param committed whether the client uses read_committed isolation
     */
    public ViewReader(
            NodeRuntime runtime,
            ShardAccess shards,
            Supplier<ClusterImage> image,
            TopicNames names,
            ViewImage view,
            boolean committed) {
        this.runtime = runtime;
        this.shards = shards;
        this.image = image;
        this.names = names;
        this.view = view;
        this.committed = committed;
        this.expiryKey = ExpiryKeys.ofView(view.prefix());
    }

    /** Makes this reader report the records that its consumer misses. */
    public ViewReader reportingTo(SkippedRecords reports, ReaderTrails.Reader reader) {
        consumer = reader;
        skipped = reports;
        return this;
    }

    /** Returns whether this reader is for the same view, with the same configuration and isolation level. */
    public boolean reads(TopicImage topic, boolean committedOnly) {
        return committed == committedOnly
                && view.topic().idMsb() == topic.idMsb()
                && view.topic().idLsb() == topic.idLsb()
                && view.topic().configs().equals(topic.configs());
    }

    /** Returns the view's records in a snapshot of the shard's log, as this client sees them. */
    public ViewedLog at(SharedLogSnapshot sharedLog) {
        return new ViewedLog(this, sharedLog);
    }

    long nowNs() {
        return runtime.nowNs();
    }

    /**
     * Sets the client's position. Call it for every fetch, including one that has no room to read this partition: the scan progress applies only to
     * the offset at which the scan started, and only within one leader epoch, because an unclean election can replace scanned entries.
     */
    public void seek(long offset, int currentLeaderEpoch) {
        if (currentLeaderEpoch != leaderEpoch) {
            leaderEpoch = currentLeaderEpoch;
            log = new LogOrderReader();
            lastGivenUp = -1;
            restartAt(offset);
        } else if (offset != fromOffset) {
            restartAt(offset);
        }
    }

    private void restartAt(long offset) {
        fromOffset = offset;
        scannedTo = offset;
        overtaken = false;
        unfinished = false;
        held = false;
    }

    /** Returns whether more records may follow the scanned range, so that the client should fetch again immediately. */
    public boolean isUnfinished() {
        return unfinished;
    }

    /** Returns whether records after an HTTP reader's position are deleted. A Kafka client gets an error instead. */
    public boolean isOvertaken() {
        return overtaken;
    }

    /** Returns whether an open transaction blocks the client from the records after {@link #scannedTo}. */
    public boolean isHeld() {
        return held;
    }

    /** Returns the last stable offset to report while {@link #isHeld}; never below the client's position. */
    public long stableEnd() {
        return stableEnd;
    }

    /** Returns the offset up to which there are no records for the client, starting from its position. */
    public long scannedTo() {
        return scannedTo;
    }

    /** Returns an empty batch that advances the client past the scanned range, or no batch if that range is empty. */
    public FetchedRecords skipBatch(ByteBufAllocator alloc) {
        if (scannedTo <= fromOffset) {
            return FetchedRecords.EMPTY;
        }
        BatchPacker packer = new BatchPacker(alloc, 0, 0);
        packer.skipTo(fromOffset, scannedTo, scannedEpoch);
        return packer.finish();
    }

    /** Returns the next records at or after {@code offset}, or none if the scanned range has none. */
    FetchedRecords read(SharedLogSnapshot sharedLog, long offset, int maxBytes, long endOffset, ByteBufAllocator alloc)
            throws IOException {
        seek(offset, leaderEpoch);
        unfinished = false;
        held = false;
        if (scannedTo >= endOffset) {
            return FetchedRecords.EMPTY;
        }
        long expiryStamp;
        try {
            expiryStamp = expiryStamp(sharedLog, offset);
            lastGivenUp = Math.max(lastGivenUp, findGivenUp(sharedLog));
        } catch (SegmentDeletedException e) {
            unfinished = true; // The client fetches again and reads the current log.
            return FetchedRecords.EMPTY;
        }
        boolean belowMark = skipped != null && offset < expiryStamp;
        if (belowMark) {
            checkExpiry(sharedLog, expiryStamp);
        }
        long gapEnd = Math.min(endOffset, mark(sharedLog).gapEnd(scannedTo));
        if (gapEnd > scannedTo) {
            scannedTo = gapEnd;
            scannedEpoch = sharedLog.epochAt(gapEnd - 1);
        }
        ViewTopics topics = topics(sharedLog);
        long records = Math.min(endOffset - scannedTo, maxBytes / EXPECTED_RECORD_BYTES + 1);
        try (BatchPacker packer = new BatchPacker(alloc, maxBytes, (int) records * EXPECTED_RECORD_BYTES);
                LogStarts.Reader starts = sharedLog.starts().reader()) {
            ViewPass pass = new ViewPass(
                    sharedLog,
                    packer,
                    topics,
                    starts,
                    scannedTo,
                    transactions(sharedLog),
                    isAsStored(),
                    OffsetSelection.ALL);
            long next = readLog(sharedLog, endOffset, topics, pass);
            lastGivenUp = Math.max(lastGivenUp, pass.lastFiller());
            long behind = pass.isStopped() ? pass.nextOffset() : next;
            if (pass.isHeld()) {
                // The client waits after the view's last stable record, not at the transaction, so that its lag is 0.
                stableEnd = Math.max(fromOffset, ends(sharedLog).stableBefore(behind));
                behind = stableEnd;
            }
            held = pass.isHeld();
            unfinished = behind < endOffset && !held;
            int epoch = sharedLog.epochAt(behind - 1);
            if (packer.isEmpty()) {
                scannedTo = behind;
                scannedEpoch = epoch;
            } else {
                packer.skipTo(pass.nextOffset(), behind, epoch);
            }
            if (belowMark) {
                // The trail of a new reader must not excuse the readers that stopped before the oldest record.
                long first = offset > 0 ? offset : pass.firstFound() < 0 ? behind : pass.firstFound() + 1;
                sharedLog
                        .marks()
                        .trails()
                        .onRead(consumer, expiryKey, expiryStamp, Math.min(first, behind), behind, nowNs());
            }
            return packer.finish();
        }
    }

    long lastGivenUp() {
        return lastGivenUp;
    }

    /** The log marks given-up records only by partition, but they all precede the shard's last forced election. */
    long findGivenUp(SharedLogSnapshot sharedLog) throws IOException {
        Map<PartitionKey, Long> marks = sharedLog.entries().givenUp();
        int forcedEpoch = marks.isEmpty()
                ? -1
                : image.get().shardHistory(sharedLog.shardId()).forcedEpoch();
        if (forcedEpoch < 0) {
            return -1;
        }
        ViewTopics topics = topics(sharedLog);
        try (LogStarts.Reader starts = sharedLog.starts().reader()) {
            for (Map.Entry<PartitionKey, Long> mark : marks.entrySet()) {
                PartitionKey key = mark.getKey();
                if (topics.contains(key.idMsb(), key.idLsb())
                        && mark.getValue() >= starts.of(key.idMsb(), key.idLsb(), key.partition())) {
                    long electionLsn = sharedLog
                            .epochs()
                            .endLsn(forcedEpoch - 1, sharedLog.entries().nextLsn());
                    return sharedLog.offsets().of(electionLsn) - 1;
                }
            }
        }
        return -1;
    }

    long expiryStamp(SharedLogSnapshot sharedLog, long offset) throws IOException {
        return sharedLog.starts().expiryStamp(expiryKey, offset);
    }

    private void checkExpiry(SharedLogSnapshot sharedLog, long expiryStamp) throws OvertakenException {
        if (consumer.isHttp() && fromOffset == 0) {
            overtaken = true; // Only the HTTP API knows whether its client has sent a cursor.
            return;
        }
        ReaderTrails trails = sharedLog.marks().trails();
        ReaderTrails.Loss loss = trails.lossAt(consumer, expiryKey, expiryStamp, fromOffset, nowNs());
        overtaken |= consumer.isHttp() && loss != ReaderTrails.Loss.NONE;
        if (loss == ReaderTrails.Loss.CERTAIN) {
            trails.onRead(consumer, expiryKey, expiryStamp, fromOffset, fromOffset, nowNs());
            skipped.report(
                    SkippedRecords.Cause.RETENTION,
                    "view=" + view.name() + " shard=" + sharedLog.shardId() + " offset=" + fromOffset + " client_id="
                            + consumer.application());
            if (!consumer.isHttp()) {
                throw new OvertakenException();
            }
        }
    }

    /** Reports a topic with records that the view cannot show, if the consumer is among the entries of their format. */
    private void checkOmissions(SharedLogSnapshot sharedLog) throws IOException {
        if (sharedLog.offsets().lsn(Math.max(0, fromOffset))
                        >= sharedLog.offsets().countedFrom()
                || !mark(sharedLog).isOmissionCheckDue(nowNs())) {
            return;
        }
        ViewTopics topics = topics(sharedLog);
        try (LogStarts.Reader starts = sharedLog.starts().reader()) {
            OmittedBatches.find(
                            sharedLog.entries(),
                            (msb, lsb, partition, lastOffset) ->
                                    topics.contains(msb, lsb) && lastOffset >= starts.of(msb, lsb, partition))
                    .flatMap(image.get()::topic)
                    .ifPresent(topic -> skipped.report(
                            SkippedRecords.Cause.OLD_FORMAT,
                            "view=" + view.name() + " shard=" + sharedLog.shardId() + " topic=" + topic.name()));
        } catch (CorruptBatchException e) {
            // The batch may belong to another topic. A fetch that needs it reports it.
        }
        mark(sharedLog).onOmissionsChecked(nowNs());
    }

    /** Returns the view's high watermark, given the shard's. A consumer that starts there has passed all expired records. */
    long highWatermark(SharedLogSnapshot sharedLog, long committedOffset) throws IOException {
        if (skipped != null) {
            checkOmissions(sharedLog);
        }
        long expiredEnd = Math.min(committedOffset, sharedLog.starts().expiryMark(expiryKey));
        return Math.max(expiredEnd, ends(sharedLog).highWatermark(committedOffset));
    }

    private long readLog(SharedLogSnapshot sharedLog, long endOffset, ViewTopics topics, ViewPass pass)
            throws IOException {
        long[] reached = {scannedTo};
        try {
            return sharedLog.read(log, scannedTo, endOffset, MAX_SCAN_BYTES, topics, batch -> {
                reached[0] = batch.endOffset();
                return pass.take(batch);
            });
        } catch (NotCachedException | StoreException | CorruptBatchException e) {
            if (reached[0] == scannedTo) {
                throw e;
            }
            return reached[0]; // The next read starts with the missing batch.

        } catch (SegmentDeletedException e) {
            return pass.nextOffset(); // The client fetches again and reads the current log.
        }
    }

    ViewTransactions transactions(SharedLogSnapshot sharedLog) {
        return transactions(sharedLog, committed);
    }

    ViewTransactions transactions(SharedLogSnapshot sharedLog, boolean committedOnly) {
        return new ViewTransactions(shards, sharedLog, committedOnly);
    }

    /** Returns the view's last stable offset, given the shard's high watermark. */
    long stableOffset(SharedLogSnapshot sharedLog, long committedOffset) throws IOException {
        ViewEnds ends = ends(sharedLog);
        long end = highWatermark(sharedLog, committedOffset);
        long firstHeld = sharedLog.decided()
                ? end
                : transactions(sharedLog, true).firstHeld(topics(sharedLog), sharedLog.offsets(), end);
        return firstHeld < end ? ends.stableBefore(firstHeld) : ends.stableUpTo(end);
    }

    ViewEnds ends(SharedLogSnapshot sharedLog) {
        return new ViewEnds(sharedLog, mark(sharedLog), () -> topics(sharedLog), ViewScan.BUDGET_BYTES);
    }

    /**
     * Creates a counter, which the caller must close.
     *
     * @param committedOnly whether to exclude the records of aborted and open transactions
     */
    ViewCounts counts(SharedLogSnapshot sharedLog, boolean committedOnly) {
        ViewTransactions transactions = transactions(sharedLog, committedOnly);
        return new ViewCounts(sharedLog, mark(sharedLog), topics(sharedLog), transactions, ViewScan.BUDGET_BYTES);
    }

    private ViewMark mark(SharedLogSnapshot sharedLog) {
        return sharedLog.marks().of(view.topic().id());
    }

    boolean isAsStored() {
        return ViewRecords.of(view.topic()) == ViewRecords.AS_STORED;
    }

    LogOrderReader log() {
        return log;
    }

    ViewTopics topics(SharedLogSnapshot sharedLog) {
        ClusterImage now = image.get();
        return new ViewTopics(now, names.of(sharedLog.shardId(), now), view);
    }
}
