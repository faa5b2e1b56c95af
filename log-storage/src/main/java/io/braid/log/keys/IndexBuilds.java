package io.braid.log.keys;

import io.braid.log.disk.SegmentDeletedException;
import io.braid.log.files.LogContext;
import io.braid.log.read.MissingOffsets;
import io.braid.log.read.PartitionView;
import io.braid.log.remote.NotCachedException;
import io.braid.log.store.StoreException;
import io.braid.log.table.PartitionState;
import io.braid.log.table.TableReader;
import io.braid.protocol.limit.RetryDelay;
import io.braid.protocol.records.BatchHeader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.agrona.collections.IntArrayList;
import org.apache.kafka.common.Uuid;

/**
 * Closes the gaps of indexed topics by reading their partitions, as a consumer would, so it reads no other topic's data
 * and sees archived and compacted batches. A restart repeats the topic that was in progress.
 *
 * <p>Guarded by the maintenance lock of {@link KeyIndex}, unless a method says "any thread".
 */
final class IndexBuilds {
    /** A lookup builds a topic of up to this size itself, instead of failing. */
    private static final long INLINE_BYTES = 4 << 20;

    private static final long STEP_BYTES = 64 << 20;
    private static final int READ_BYTES = 256 << 10;
    private static final long RETRY_MS = 10_000;

    /** A failed build starts again from the first record, so its pause doubles up to this limit. */
    private static final long MAX_RETRY_MS = 600_000;

    // Limits on the queue. The last topic may exceed the second.
    private static final int MAX_QUEUED_TOPICS = 4096;
    private static final int MAX_QUEUED_PARTITIONS = 1 << 16;

    private static final int MAX_FAILURES = 64;

    /** The build of one topic. */
    private static final class Build {
        final TopicGaps.Claim claim;
        final IntArrayList partitions = new IntArrayList();
        long totalBytes;
        long readBytes;
        int next;
        long offset;
        /** The end of the current partition when its first batch was read, or -1. Later records arrive through the tail. */
        long endOffset = -1;

        /** The offsets that the current partition has lost. */
        List<MissingOffsets> missing = List.of();

        boolean skipped;
        volatile int percent;

        Build(TopicGaps.Claim claim) {
            this.claim = claim;
        }

        boolean add(PartitionState state) {
            totalBytes += state.sizeBytes();
            return partitions.add(state.partition());
        }

        boolean isDone() {
            return next == partitions.size();
        }
    }

    private final OpenIndex index;
    private final LogContext context;
    private final Conversion conversion;
    private final Deque<Build> queue = new ArrayDeque<>();
    private final Map<Uuid, String> failures = new ConcurrentHashMap<>();

    /** Claims that wait for log contents that are at least as new. */
    private final List<TopicGaps.Claim> claims = new ArrayList<>();

    /** The last gap that the current scan has visited, or null at its start. */
    private Uuid scanned;

    private boolean scanning;
    private long gapsSeen;
    private long buildsNeeded;
    private long gapsAddedBefore;
    private long retries;
    private long retryAtMs = Long.MAX_VALUE;
    private volatile long policyVersion = -1;
    private volatile boolean scanRequested = true;
    private volatile boolean busy;
    private volatile Build current;

    IndexBuilds(OpenIndex index, LogContext context) {
        this.index = index;
        this.context = context;
        this.conversion = new Conversion(index);
    }

    /** Returns whether an indexed topic may have a gap. Any thread. */
    boolean mayHaveWork(KeyIndexPolicy policy) {
        return busy || scanRequested || policy.version() != policyVersion;
    }

    /** Makes the next call of {@link #prepare} search for gaps. Any thread. */
    void requestScan() {
        scanRequested = true;
    }

    /** Returns the progress of the topic that is being read, or 100. Any thread. */
    int percent() {
        Build build = current;
        return build == null ? 100 : build.percent;
    }

    /** Any thread. */
    void retry() {
        scanRequested = true;
    }

    /** Returns the reason why some topic cannot be built. Any thread. */
    Optional<String> failure() {
        return failures.values().stream().findFirst();
    }

    /** Returns whether a lookup should try {@link #buildIfSmall}. Any thread. */
    boolean isWaiting(Uuid topic) {
        Build build = current;
        return !failures.containsKey(topic)
                && (build == null || !build.claim.topic().equals(topic) || build.totalBytes <= INLINE_BYTES);
    }

    /** Returns the exception for a lookup in a topic with a gap, and ensures that a build follows. Any thread. */
    IOException rejection(Uuid topic) {
        String failure = failures.get(topic);
        if (failure != null) {
            return new IOException(failure);
        }
        Build build = current;
        if (build != null && build.claim.topic().equals(topic)) {
            return new KeyIndexBuildingException(build.percent);
        }
        scanRequested = true;
        return new KeyIndexBuildingException(0);
    }

    /** Builds one topic completely, unless that takes long. */
    void buildIfSmall(Uuid topic, LogContents log, KeyIndexPolicy policy) throws IOException {
        Build build = new Build(index.claim(topic, new Coverage(false, policy.headers(topic))));
        scanRequested = true; // The scan ends the claim if this method does not.
        try (TableReader tables = log.tables().reader()) {
            tables.forEachIn(
                    topic.getMostSignificantBits(),
                    topic.getLeastSignificantBits(),
                    0,
                    Integer.MAX_VALUE,
                    state -> build.add(state) && build.totalBytes <= INLINE_BYTES);
            if (build.totalBytes <= INLINE_BYTES && build.claim.lsn() <= log.endLsn()) {
                Deque<Build> one = new ArrayDeque<>(List.of(build));
                while (!one.isEmpty()) {
                    read(one, log, tables, policy.decompressor(), 0);
                }
            }
        }
    }

    /** Searches for gaps to close, and returns whether {@link #step} has work. */
    boolean prepare(KeyIndexPolicy policy, long nowMs) throws IOException {
        if (!queue.isEmpty() || !claims.isEmpty()) {
            return true;
        }
        if (index.buildsNeeded() != buildsNeeded) {
            buildsNeeded = index.buildsNeeded();
            scanRequested = true;
        }
        if (!failures.isEmpty()) {
            retryAtMs = Math.min(retryAtMs, nowMs + RetryDelay.after(retries, RETRY_MS, MAX_RETRY_MS));
        }
        // The gaps of deleted topics are removed whenever the set may have doubled.
        boolean grew = index.gapsAdded() - gapsAddedBefore > Math.max(MAX_QUEUED_TOPICS, gapsSeen);
        if (!scanning && (scanRequested || policy.version() != policyVersion || nowMs >= retryAtMs || grew)) {
            busy = true;
            scanning = true;
            scanRequested = false;
            if (policy.version() != policyVersion) {
                policyVersion = policy.version();
                expectHeaders(policy);
            }
            retries = failures.isEmpty() ? 0 : retries + 1;
            retryAtMs = Long.MAX_VALUE;
            gapsAddedBefore = index.gapsAdded();
            gapsSeen = 0;
            scanned = null;
            failures.keySet().removeIf(topic -> policy.of(topic) != KeyIndexPolicy.Setting.INDEXED);
        }
        while (scanning && claims.isEmpty() && !index.isStopped()) {
            List<Uuid> gaps = index.gapsAfter(scanned, MAX_QUEUED_TOPICS);
            for (Uuid topic : gaps) {
                KeyIndexPolicy.Setting setting = policy.of(topic);
                Set<String> headers = policy.headers(topic);
                if (setting == KeyIndexPolicy.Setting.UNKNOWN
                        || (setting == KeyIndexPolicy.Setting.INDEXED
                                && !index.coverage(topic).covers(headers))) {
                    claims.add(index.claim(topic, new Coverage(false, headers)));
                }
                scanned = topic;
            }
            gapsSeen += gaps.size();
            scanning = gaps.size() == MAX_QUEUED_TOPICS;
        }
        for (Uuid topic : claims.isEmpty() ? conversion.next(policy, nowMs) : List.<Uuid>of()) {
            claims.add(index.claim(topic, new Coverage(true, policy.headers(topic))));
        }
        busy = !claims.isEmpty();
        return busy;
    }

    /** Finds the large topics with new headers among the samples. The others wait for their next record or lookup. */
    private void expectHeaders(KeyIndexPolicy policy) throws IOException {
        for (Uuid topic : index.runs().stream()
                .flatMap(run -> run.samples.stream())
                .map(KeyRun.Sample::topic)
                .distinct()
                .toList()) {
            Set<String> headers = policy.headers(topic);
            if (!headers.isEmpty()) {
                index.expect(topic, headers);
            }
        }
    }

    /** Reads some records from committed contents, and adds them to the index. */
    void step(LogContents log, KeyIndexPolicy policy, long nowMs) throws IOException {
        try (TableReader tables = log.tables().reader()) {
            if (queue.isEmpty() && claims.stream().allMatch(claim -> claim.lsn() <= log.endLsn())) {
                enqueue(tables, policy, nowMs);
            }
            // A topic may have lost its index, or a lookup may have built it.
            while (!queue.isEmpty() && isPointless(queue.peek(), policy)) {
                index.release(queue.remove().claim, false, 0);
            }
            read(queue, log, tables, policy.decompressor(), OpenIndex.STORE_WAIT_MS);
        } finally {
            current = queue.peek();
        }
    }

    private boolean isPointless(Build build, KeyIndexPolicy policy) throws IOException {
        return !build.isDone()
                && (policy.of(build.claim.topic()) != KeyIndexPolicy.Setting.INDEXED || !index.holds(build.claim));
    }

    /** Lists the partitions of the first claimed topics, in one pass over the tables. */
    private void enqueue(TableReader tables, KeyIndexPolicy policy, long nowMs) throws IOException {
        List<Build> builds = claims.stream().map(Build::new).toList();
        Uuid first = claims.get(0).topic();
        int[] listed = {0};
        int[] partitions = {0};
        boolean[] stoppedEarly = {false};
        tables.forEachFrom(first.getMostSignificantBits(), first.getLeastSignificantBits(), 0, state -> {
            Uuid topic = state.topicId();
            while (TopicGaps.ID_ORDER.compare(claims.get(listed[0]).topic(), topic) < 0) {
                if (++listed[0] == builds.size() || partitions[0] >= MAX_QUEUED_PARTITIONS) {
                    stoppedEarly[0] = true;
                    return false;
                }
            }
            if (claims.get(listed[0]).topic().equals(topic)) {
                builds.get(listed[0]).add(state);
                partitions[0]++;
            }
            return true;
        });
        int count = stoppedEarly[0] ? listed[0] : builds.size();
        for (Build build : builds.subList(0, count)) {
            if (build.isDone() || policy.of(build.claim.topic()) == KeyIndexPolicy.Setting.INDEXED) {
                queue.add(build);
            } else { // The metadata is behind, or the topic's deletion has not reached the log.
                index.release(build.claim, false, 0);
                retryAtMs = Math.min(retryAtMs, nowMs + RETRY_MS);
            }
        }
        claims.subList(0, count).clear();
    }

    /** Reads one tail's worth of records, writes them as a run, and completes the topics that have ended. */
    @SuppressWarnings("ReferenceEquality")
    private void read(
            Deque<Build> builds, LogContents log, TableReader tables, Decompressor decompressor, long maxWaitMs)
            throws IOException {
        KeyTail tail = index.newTail(KeyTail.MIN_CAPACITY);
        List<Build> done = new ArrayList<>();
        IOException interruption = null;
        try (BatchKeys keys = new BatchKeys(index.hash(), decompressor, tail, index.tailLimit(), true)) {
            for (long bytes = 0; !builds.isEmpty() && !keys.isFull() && bytes < STEP_BYTES && interruption == null; ) {
                Build build = builds.peek();
                try {
                    if (build.isDone()) {
                        done.add(builds.remove());
                    } else {
                        current = builds == queue ? build : current;
                        bytes += readBatches(build, log, tables, keys, maxWaitMs);
                    }
                } catch (SegmentDeletedException | ClosedChannelException | NotCachedException e) {
                    interruption = e;
                } catch (IOException e) {
                    if (isOutage(e)) {
                        interruption = e;
                    } else {
                        fail(builds.remove(), e);
                    }
                }
            }
        }
        try {
            if (tail.size() > 0 && !index.isStopped()) {
                index.replace(List.of(), index.write(tail, log.endLsn(), true), log.endLsn());
            } else if (tail.size() > 0) {
                throw OpenIndex.closedException();
            }
        } catch (IOException | RuntimeException e) {
            // The entries are lost, so these topics start again.
            done.addAll(builds);
            builds.clear();
            scanRequested = true;
            for (Build build : done) {
                index.release(build.claim, false, 0);
            }
            throw e;
        }
        for (Build build : done) {
            if (build.skipped) {
                index.releaseProvisionally(build.claim);
            } else {
                index.release(build.claim, true, log.endLsn());
                if (build.claim.missing().keys()) {
                    conversion.onBuilt(build.claim.topic());
                }
            }
            failures.remove(build.claim.topic());
            report(build, 100);
        }
        if (interruption != null) {
            throw interruption;
        }
    }

    /** A build keeps its position during an outage of the object store. */
    private static boolean isOutage(IOException failure) {
        return failure instanceof StoreException store
                && (store.kind() == StoreException.Kind.UNAVAILABLE
                        || store.kind() == StoreException.Kind.MISCONFIGURED);
    }

    /** Reads the next batches of a topic, and returns their size. */
    private long readBatches(Build build, LogContents log, TableReader tables, BatchKeys keys, long maxWaitMs)
            throws IOException {
        Uuid topic = build.claim.topic();
        int partition = build.partitions.getInt(build.next);
        PartitionState state = tables.find(topic.getMostSignificantBits(), topic.getLeastSignificantBits(), partition);
        ByteBuffer batches = ByteBuffer.allocate(0);
        if (state != null) {
            if (build.claim.missing().keys()) {
                index.addDoubt(); // Compaction may overtake the build, or may have passed a gap.
            }
            PartitionView view = log.views().of(state);
            if (build.endOffset < 0) {
                build.missing = view.missing();
                build.endOffset = state.nextOffset();
            }
            build.offset = Math.max(build.offset, state.logStartOffset());
            for (MissingOffsets range : build.missing) {
                if (range.first() <= build.offset && build.offset <= range.last()) {
                    build.offset = range.last() + 1;
                    build.skipped = true;
                }
            }
            batches = index.read(maxWaitMs, () -> view.readCopy(build.offset, READ_BYTES, Long.MAX_VALUE));
        }
        int at = 0;
        for (; at < batches.limit() && !keys.isFull(); at += BatchHeader.sizeInBytes(batches, at)) {
            build.offset = keys.add(topic, build.claim.missing(), partition, batches, at, build.offset);
        }
        if (batches.limit() == 0 || build.offset >= build.endOffset) {
            build.next++;
            build.offset = 0;
            build.endOffset = -1;
        }
        build.readBytes += at;
        report(build, (int) Math.min(99, 100 * build.readBytes / Math.max(1, build.totalBytes)));
        return (long) at + BatchHeader.SIZE;
    }

    private void report(Build build, int percent) {
        if (build.totalBytes > INLINE_BYTES && percent / 10 > build.percent / 10) {
            context.events().onKeyIndexProgress(context.shard(), build.claim.topic(), percent);
        }
        build.percent = Math.min(99, percent);
    }

    private void fail(Build build, IOException cause) throws IOException {
        Uuid topic = build.claim.topic();
        if (failures.size() < MAX_FAILURES || failures.containsKey(topic)) {
            failures.put(topic, "the key index of topic " + topic + " cannot be built: " + cause.getMessage());
        }
        index.release(build.claim, false, 0);
    }
}
