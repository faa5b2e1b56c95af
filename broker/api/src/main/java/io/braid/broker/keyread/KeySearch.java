package io.braid.broker.keyread;

import io.braid.protocol.keys.KeyApis;
import io.braid.protocol.keys.KeyPlacement;
import io.braid.protocol.keys.KeyQuery;
import io.braid.protocol.keys.KeyReadException;
import io.braid.protocol.keys.KeyVersion;
import io.braid.protocol.keys.ReadKeysRequest;
import io.braid.protocol.keys.ReadKeysResponse.Result;
import io.braid.protocol.text.KeyText;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.protocol.Errors;

/** Reads the keys of one request, one after another, from the shards that this broker leads. Used by one thread at a time. */
final class KeySearch {
    /** In a wide topic, a request ends with the key that brings it to this many partitions. */
    private static final int MAX_DISCOVERED = 4_096;

    /** The bytes that a position counts toward the limit of the response, for each partition. */
    private static final int POSITION_BYTES = 128;

    private final ReadPlan plan;
    private final ReadKeysRequest request;
    private final TopicTraits topic;
    private final ReadWork work;
    private RequestKeys keys;
    private final Map<Integer, ShardRead> shardsById = new LinkedHashMap<>();
    private final List<ShardRead> shards;
    private final Map<Integer, PartitionRead> partitions = new HashMap<>();
    private final List<Result> results = new ArrayList<>();

    /** The number of keys that the response may cover. */
    private int keyCount;

    /** The partitions of the current key, from the first {@link #searchedShards} shards. */
    private final List<Integer> found = new ArrayList<>();

    private int searchedShards;
    private int discoveredKeys;
    private KeyMerge merge;
    private long recordBytes;
    private long positionBytes;

    KeySearch(int brokerId, ReadPlan plan, ReadKeysRequest request, TopicTraits topic, ReadWork work) {
        this.topic = topic;
        this.plan = plan;
        this.request = request;
        this.work = work;
        this.keys = new RequestKeys(request.keys());
        this.keyCount = request.keys().size();
        for (int i = 0; i < plan.shards().size(); i++) {
            if (plan.shardLeaders().get(i) == brokerId) {
                int shardId = plan.shards().get(i);
                shardsById.put(shardId, new ShardRead(shardId, plan.topic(), request.header(), work));
            }
        }
        shards = new ArrayList<>(shardsById.values());
        plan.partitions().forEach(this::include);
    }

    /** Adds a partition to the next capture of its shard. Returns null if another broker leads it. */
    PartitionRead include(int partition) {
        ShardRead shard = shardsById.get(plan.topic().shardOf(partition));
        return shard == null ? null : partitions.computeIfAbsent(partition, shard::add);
    }

    /** Returns the shards that still matter. */
    List<ShardRead> shards() {
        return shards;
    }

    RequestKeys keys() {
        return keys;
    }

    /** Reads the candidates of a listing. Call it before {@link #discover}. */
    void select(List<byte[]> candidates) {
        keys = new RequestKeys(candidates);
        keyCount = candidates.size();
    }

    /** Finds the partitions of a wide topic that have the keys. Their shards must then be captured again. */
    void discover() throws IOException {
        while (discoveredKeys < keyCount) {
            byte[] key = keys.get(discoveredKeys);
            int only = ReadPlan.onlyPartition(plan.placement(), request, key);
            if (only >= 0) {
                found.add(only);
            } else {
                findPartitions(key);
            }
            found.forEach(this::include);
            watched().forEach(this::include);
            found.clear();
            discoveredKeys++;
            if (partitions.size() >= MAX_DISCOVERED || work.isExhausted()) {
                keyCount = discoveredKeys;
            }
        }
        shards.forEach(ShardRead::close);
        shards.removeIf(shard -> !shard.hasPartitions());
    }

    private void findPartitions(byte[] key) throws IOException {
        for (; searchedShards < shards.size(); searchedShards++) {
            shards.get(searchedShards).findPartitions(key, found);
            if (found.size() > KeyApis.MAX_PARTITIONS) {
                throw new KeyReadException(
                        Errors.POLICY_VIOLATION,
                        (request.header().isEmpty() ? "key " : "the header's value ") + KeyText.quote(key)
                                + " is in more than " + KeyApis.MAX_PARTITIONS
                                + " partitions of topic " + request.topic()
                                + " on one broker; read it from one partition at a time");
            }
        }
        searchedShards = 0;
        // The index forgets a partition whose records of the key have expired or were truncated, but the client must
        // learn of them.
        for (int partition : request.position().keySet()) {
            if (found.size() < KeyApis.MAX_PARTITIONS
                    && partition >= 0
                    && partition < plan.topic().partitionCount()
                    && shardsById.containsKey(plan.topic().shardOf(partition))
                    && mayHaveLostRecords(partition)
                    && !found.contains(partition)) {
                found.add(partition);
            }
        }
    }

    /**
     * Returns the partitions that a position names even without the key, because a record could arrive and expire there
     * before the next read. A position cannot name all partitions of a wide topic, so it has those that stock clients choose.
     */
    private List<Integer> watched() {
        if (request.keys().size() != 1) {
            return List.of();
        }
        return plan.isWide() && request.header().isEmpty()
                ? plan.placement().likelyPartitions(keys.get(0))
                : plan.partitions();
    }

    /** Returns the position in each watched partition if it lacks the key. */
    private Map<Integer, Long> watchedEnds() {
        Map<Integer, Long> ends = new HashMap<>();
        if (!request.backward() || !ReadKeysHandler.hasPosition(request)) {
            for (int partition : watched()) {
                PartitionRead read = partitions.get(partition);
                if (read != null) {
                    ends.put(partition, read.snapshot().highWatermark());
                }
            }
        }
        return ends;
    }

    /** Returns whether a watched partition is newer than the position, and has already lost records. */
    private boolean isAddedOvertaken() {
        return !request.backward()
                && !request.position().isEmpty()
                && watched().stream()
                        .filter(partition -> !request.position().containsKey(partition))
                        .map(partitions::get)
                        .anyMatch(read -> read != null && read.snapshot().logStartOffset() > 0);
    }

    /** Returns whether deleted records, whose keys are unknown, could belong to the old end of the read. */
    private boolean mayLackOldest(int only) throws IOException {
        if (!request.backward() && ReadKeysHandler.hasPosition(request)) {
            return false;
        }
        boolean fromTime = !request.backward() && request.timestampMs() != KeyQuery.NO_TIME;
        if (plan.isWide() && topic.expires() && !fromTime) {
            return true; // The index forgets the partitions in which all records of the key have expired.
        }
        for (int partition : only >= 0 ? List.of(only) : partitions.keySet()) {
            PartitionRead read = partitions.get(partition);
            long logStart = read == null ? 0 : read.snapshot().logStartOffset();
            if (logStart > 0 && fromTime) {
                work.requireReader();
            }
            if (logStart > 0 && (!fromTime || read.firstAtTime(request.timestampMs()) <= logStart)) {
                return true;
            }
        }
        return false;
    }

    /** Returns whether the rest of the read may pass given-up records, or the offsets of a lost segment. */
    private boolean passesLostRecords(int only) throws IOException {
        for (int partition : only >= 0 ? List.of(only) : partitions.keySet()) {
            PartitionRead read = partitions.get(partition);
            long from = request.backward() ? 0 : request.position().getOrDefault(partition, 0L);
            if (read != null
                    && (read.hasGivenUpFrom(from) || read.missingFrom(from).isPresent())) {
                return true;
            }
        }
        return false;
    }

    private boolean mayHaveLostRecords(int partition) {
        PartitionRead read = partitions.get(partition);
        return read == null
                || request.position().get(partition) < read.snapshot().logStartOffset()
                || compareEpochs(read) != 0;
    }

    /** Returns whether the client has read a partition in a later leader epoch than that of its snapshot. */
    boolean isBehindPosition() {
        return !request.positionEpochs().isEmpty()
                && partitions.values().stream().anyMatch(read -> compareEpochs(read) > 0);
    }

    private int compareEpochs(PartitionRead read) {
        int current = read.snapshot().leaderEpoch();
        return Integer.compare(request.positionEpochs().getOrDefault(read.partition(), current), current);
    }

    /** Returns the results of the first keys, and at least of one. */
    List<Result> read(BatchReads batches, int maxBytes) throws IOException {
        while (results.size() < keyCount) {
            byte[] key = keys.get(results.size());
            int only = ReadPlan.onlyPartition(plan.placement(), request, key);
            if (merge == null) {
                merge = new KeyMerge(
                        histories(batches, key, only), request, topic, work, maxBytes - recordBytes, recordBytes == 0);
            }
            merge.run();
            int home = versionedHome(key);
            boolean leadsHome = home >= 0 && shardsById.containsKey(plan.topic().shardOf(home));
            Result result = merge.result(
                    home,
                    leadsHome ? KeyVersion.NO_RECORD : Result.UNKNOWN,
                    partitions.get(only),
                    only >= 0 ? Map.of() : watchedEnds(),
                    only < 0 && isAddedOvertaken(),
                    request.listing().isEmpty() && (mayLackOldest(only) || passesLostRecords(only)),
                    partition -> partitions.get(partition).snapshot().leaderEpoch());
            results.add(result);
            recordBytes += merge.bytes();
            positionBytes += (long) POSITION_BYTES * result.next().size();
            merge = null;
            boolean cutShort = result.more() && result.records().size() < request.maxRecords();
            if (cutShort || recordBytes >= maxBytes || positionBytes >= maxBytes || work.isExhausted()) {
                break;
            }
        }
        return results;
    }

    private List<PartitionHistory> histories(BatchReads batches, byte[] key, int only) throws IOException {
        if (only >= 0) {
            found.add(only);
        } else {
            findPartitions(key);
        }
        List<PartitionHistory> histories = new ArrayList<>(found.size());
        for (int partition : found) {
            PartitionRead read = partitions.get(partition);
            // A partition of a wide topic that has no snapshot received the key after the read had started.
            if (read != null) {
                histories.add(new PartitionHistory(batches, read, key, request));
            }
        }
        found.clear();
        return histories;
    }

    /** Returns the key's home if the request reads every partition that can have the key, or else -1. */
    private int versionedHome(byte[] key) {
        KeyPlacement placement = plan.placement();
        int home = placement.hasHomes() && request.header().isEmpty() ? placement.home(key) : -1;
        return request.partition() == KeyQuery.ALL_PARTITIONS
                        || (request.partition() == home && placement.isHomeComplete())
                ? home
                : -1;
    }

    /** Returns the heap that the results hold. */
    long heldBytes() {
        return recordBytes + positionBytes;
    }

    void close() {
        shards.forEach(ShardRead::close);
    }
}
