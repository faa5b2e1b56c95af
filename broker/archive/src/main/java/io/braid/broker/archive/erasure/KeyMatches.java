package io.braid.broker.archive.erasure;

import io.braid.broker.config.key.TopicKeys;
import io.braid.broker.peer.MatchKeysRequest;
import io.braid.broker.peer.MatchKeysResponse;
import io.braid.broker.shard.PartitionReads;
import io.braid.broker.shard.ResolvedPartition;
import io.braid.broker.shard.ShardAccess;
import io.braid.broker.shard.read.ColdPartitions;
import io.braid.broker.shard.read.PartitionSnapshot;
import io.braid.broker.shard.read.ShardSnapshots;
import io.braid.image.ClusterImage;
import io.braid.image.TopicImage;
import io.braid.log.entry.EntryRun;
import io.braid.log.keys.KeyIndexView;
import io.braid.log.keys.KeyLookup;
import io.braid.log.remote.RemoteWaits;
import io.braid.protocol.records.BatchHeader;
import io.braid.protocol.records.RecordInput;
import io.netty.buffer.PooledByteBufAllocator;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.utils.internals.BufferSupplier;

/**
 * Counts the records with some keys in the partitions that this broker leads, until a deadline. It omits the records of
 * earlier erasures. Used once, by one thread; blocks.
 */
final class KeyMatches {
    private static final int READ_BYTES = 1 << 20;
    /** With more candidates in the key index, reading all batches is cheaper. */
    private static final int MAX_CANDIDATES = 100_000;

    private static final class Part extends ResolvedPartition {
        final long endOffset;
        PartitionSnapshot snapshot;
        KeyIndexView index;
        /** The offsets that may match, or null if any may. */
        NavigableSet<Long> candidates;

        Part(TopicImage topic, MatchKeysRequest.End end) {
            super(topic, end.partition());
            endOffset = end.offset();
        }

        void capture(ShardSnapshots shard, ColdPartitions cold) {
            takeVisible(shard, -1, false, null, cold, taken -> snapshot = taken);
            index = shard.isSettledLeader() ? shard.keyIndex() : null;
        }

        long next(long offset) {
            return candidates == null ? offset : Objects.requireNonNullElse(candidates.ceiling(offset), endOffset);
        }
    }

    private final MatchKeysRequest request;
    private final BooleanSupplier timedOut;
    private final Map<ByteBuffer, Integer> positions = new HashMap<>();
    private final Set<Integer> matched = new TreeSet<>();
    private final int maxKeyBytes;
    private long records;
    private int candidatesLeft = MAX_CANDIDATES;

    KeyMatches(MatchKeysRequest request, BooleanSupplier timedOut) {
        this.request = request;
        this.timedOut = timedOut;
        for (int i = 0; i < request.keys().size(); i++) {
            positions.putIfAbsent(ByteBuffer.wrap(request.keys().get(i)), i);
        }
        maxKeyBytes = request.keys().stream().mapToInt(key -> key.length).max().orElse(0);
    }

    @SuppressWarnings("try") // the resource only lets this thread wait for the object store
    MatchKeysResponse run(ShardAccess shards, ClusterImage image) {
        TopicImage topic = image.topic(request.topicId()).orElseThrow(Errors.UNKNOWN_TOPIC_ID::exception);
        List<Part> parts =
                request.partitions().stream().map(end -> new Part(topic, end)).toList();
        PartitionReads<Part> reads = new PartitionReads<>();
        parts.forEach(part -> reads.add(part.shardId(), part));
        ErasureNode.await(reads.capture(shards, (shard, part, cold) -> part.capture(shard, cold)));
        reads.loadCold();

        boolean exact = true;
        try (RemoteWaits unused = RemoteWaits.allow(timedOut)) {
            if (Boolean.parseBoolean(image.settings(topic).get(TopicKeys.KEY_INDEX.name()))) {
                parts.stream()
                        .filter(part -> part.index != null)
                        .collect(Collectors.groupingBy(Part::shardId, TreeMap::new, Collectors.toList()))
                        .values()
                        .forEach(ofShard -> findCandidates(topic, ofShard));
            }
            for (Part part : parts) {
                exact &= part.snapshot != null && part.snapshot.settled() && search(part);
            }
        }

        // A key can equal another key's encoded form.
        List<Integer> found = IntStream.range(0, request.keys().size())
                .filter(i -> matched.contains(
                        positions.get(ByteBuffer.wrap(request.keys().get(i)))))
                .boxed()
                .toList();
        return new MatchKeysResponse(exact, records, found);
    }

    /** Narrows the search in the partitions of one shard, if its key index can. */
    private void findCandidates(TopicImage topic, List<Part> parts) {
        Map<Integer, NavigableSet<Long>> found = new HashMap<>();
        try (KeyLookup lookup = parts.get(0).index.open(request.topicId(), true)) {
            for (byte[] key : request.keys()) {
                for (int storedAs : lookup.partitions(key)) {
                    KeyLookup.Offsets offsets = lookup.ascending(key, storedAs, 0);
                    for (long offset = offsets.next();
                            offset != KeyLookup.END && --candidatesLeft > 0;
                            offset = offsets.next()) {
                        found.computeIfAbsent(topic.partitionAt(storedAs), any -> new TreeSet<>())
                                .add(offset);
                    }
                }
                if (candidatesLeft <= 0 || timedOut.getAsBoolean()) {
                    return;
                }
            }
            parts.forEach(
                    part -> part.candidates = found.getOrDefault(part.partition(), Collections.emptyNavigableSet()));
        } catch (IOException e) {
            // The index is incomplete, so the search reads all batches.
        }
    }

    /** Returns whether the search has reached the end. */
    private boolean search(Part part) {
        PartitionSnapshot snapshot = part.snapshot;
        long end = Math.min(part.endOffset, snapshot.highWatermark());
        try {
            for (long offset = part.next(snapshot.logStartOffset()); offset < end; offset = part.next(offset)) {
                if (timedOut.getAsBoolean()) {
                    return false;
                }
                int maxBytes = part.candidates == null ? READ_BYTES : 1;
                ByteBuffer batches = EntryRun.takeBytes(snapshot.view()
                        .orElseThrow()
                        .read(offset, maxBytes, true, end, PooledByteBufAllocator.DEFAULT));
                if (!batches.hasRemaining()) {
                    return offset >= snapshot.view().orElseThrow().logStartOffset(); // Compaction has removed the rest.
                }
                for (int at = 0; at < batches.limit(); at += BatchHeader.sizeInBytes(batches, at)) {
                    count(batches, at, snapshot.logStartOffset());
                    offset = BatchHeader.lastOffset(batches, at) + 1;
                }
            }
            return true;
        } catch (IOException e) {
            return false; // An unreadable partition must not prevent the erasure.
        }
    }

    private void count(ByteBuffer batches, int at, long logStartOffset) throws IOException {
        if (BatchHeader.isControl(batches, at)) {
            return;
        }
        try (RecordInput record = RecordInput.ofStored(batches, at, BufferSupplier.NO_CACHING)) {
            while (record.next()) {
                int keyBytes = record.readVarint();
                Integer position = keyBytes < 0 || keyBytes > maxKeyBytes || record.offset() < logStartOffset
                        ? null
                        : positions.get(ByteBuffer.wrap(record.readBytes(keyBytes)));
                if (position != null) {
                    matched.add(position);
                    records++;
                }
            }
        }
    }
}
