package io.braid.broker.writer;

import io.braid.broker.data.DataService;
import io.braid.broker.data.Sender;
import io.braid.broker.data.Write;
import io.braid.broker.data.WriteResult;
import io.braid.controller.MetadataVersion;
import io.braid.image.ClusterImage;
import io.braid.image.placement.ShardImage;
import io.braid.protocol.invariant.Invariants;
import io.braid.protocol.keys.KeyCondition;
import io.braid.protocol.keys.KeyRequirement;
import io.netty.util.concurrent.EventExecutor;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;

/**
 * Combines the appends of one pass of an event loop into one call of the {@link DataService} per account and leader. Owned by that loop.
 *
 * <p>Appends with conditions on different keys share a batch that has all those conditions. If the leader rejects it, each
 * append is sent again alone, so none fails because of another.
 *
 * <p>Retries are idempotent without a sequence per partition: each request has a new producer epoch, in which every batch has
 * sequence 0. A later epoch would fence the retry of an earlier one, so the batches in flight to one partition use different
 * producer ids, called <em>lanes</em>. A batch uses the lowest free lane, which keeps the producers per partition few.
 */
final class AppendQueue {
    /** Further batches for a partition wait, because each lane leaves producer state on the leader. */
    static final int MAX_LANES = 64;

    /** The sizes beyond which no further append joins a batch or a request. */
    private static final int MAX_BATCH_BYTES = 256 << 10;

    private static final int MAX_REQUEST_BYTES = 1 << 20;

    /** The errors that one append can cause for a whole batch, and after which nothing is stored. */
    private static final Set<Errors> RECORD_ERRORS = EnumSet.of(
            Errors.INVALID_RECORD,
            Errors.INVALID_TIMESTAMP,
            Errors.MESSAGE_TOO_LARGE,
            KeyCondition.CONFLICT,
            KeyCondition.UNDECIDED);

    private final EventExecutor loop;
    private final DataService data;
    private final Supplier<ClusterImage> images;
    private final Supplier<CompletableFuture<OptionalLong>> producerIds;
    private final List<Lane> lanes = new ArrayList<>();

    /** Only the partitions with a batch that is queued or in flight. */
    private final Map<PartitionId, BusyPartition> busy = new HashMap<>();

    private List<Batch> queued = new ArrayList<>();

    record Pending(Sender from, Append append, CompletableFuture<WriteResult> result) {}

    private record PartitionId(Uuid topicId, int index) {}

    private record Destination(Sender.Account account, int leader, int lane) {}

    private static final class Lane {
        CompletableFuture<Long> producerId;
        short epoch;
    }

    private static final class BusyPartition {
        final BitSet lanes = new BitSet();
        final Queue<Batch> waiting = new ArrayDeque<>(0);
        /** The queued batch that further appends may join, or null. */
        Batch open;
    }

    private static final class Batch {
        final PartitionId id;
        final BusyPartition partition;
        final Sender.Account account;
        int lane;
        final boolean followsQueued;
        final List<Pending> parts = new ArrayList<>(1);
        int sizeBytes;

        /** The keys of all parts, if they have conditions. Null until a second part tries to join. */
        Set<ByteBuffer> keys;

        Batch(PartitionId id, BusyPartition partition, Sender.Account account) {
            this.id = id;
            this.partition = partition;
            this.account = account;
            this.followsQueued = partition.open != null;
        }

        Append first() {
            return parts.get(0).append();
        }

        /** Returns false if the order of the appends would matter, or if the leader would reject that many conditions. */
        boolean tryAddKeys(Append append) {
            keys = keys == null ? new HashSet<>(first().touchedKeys()) : keys;
            List<ByteBuffer> touched = append.touchedKeys();
            return keys.size() + touched.size() <= KeyRequirement.MAX_KEYS
                    && Collections.disjoint(keys, touched)
                    && keys.addAll(touched);
        }
    }

    private static final class Request {
        final List<Batch> batches = new ArrayList<>(1);
        int sizeBytes;
    }

    AppendQueue(
            EventExecutor loop,
            DataService data,
            Supplier<ClusterImage> images,
            Supplier<CompletableFuture<OptionalLong>> producerIds) {
        this.loop = loop;
        this.data = data;
        this.images = images;
        this.producerIds = producerIds;
    }

    void add(Pending pending, boolean mayMerge) {
        Append append = pending.append();
        int sizeBytes = DefaultRecordBatch.sizeInBytes(append.records());
        Sender.Account account = pending.from().account();
        PartitionId id = new PartitionId(append.topic().id(), append.partition());
        BusyPartition partition = busy.computeIfAbsent(id, unused -> new BusyPartition());
        Batch batch = mayMerge ? partition.open : null;
        if (batch == null
                || !batch.account.equals(account)
                || !batch.first().mergesWith(append)
                || batch.sizeBytes + sizeBytes > MAX_BATCH_BYTES
                || (append.dependsOnKeys() && !(acceptsKeyLists() && batch.tryAddKeys(append)))) {
            batch = new Batch(id, partition, account);
            partition.open = mayMerge ? batch : null;
            if (partition.lanes.cardinality() < MAX_LANES) {
                enqueue(batch);
            } else {
                partition.waiting.add(batch);
            }
        }
        batch.parts.add(pending);
        batch.sizeBytes += sizeBytes;
    }

    private boolean acceptsKeyLists() {
        return images.get().metadataVersion() >= MetadataVersion.ATOMIC_APPENDS;
    }

    private void enqueue(Batch batch) {
        if (queued.isEmpty()) {
            loop.execute(this::flush);
        }
        batch.lane = batch.partition.lanes.nextClearBit(0);
        Invariants.check(batch.lane < MAX_LANES, "a batch is queued only if its partition has a free lane");
        batch.partition.lanes.set(batch.lane);
        queued.add(batch);
    }

    private void flush() {
        List<Batch> batches = queued;
        queued = new ArrayList<>();
        ClusterImage image = images.get();
        List<Request> all = new ArrayList<>();
        Map<Destination, Request> open = new HashMap<>();
        for (Batch batch : batches) {
            int leader = image.shard(batch.first().topic().shardOf(batch.id.index()))
                    .map(ShardImage::leader)
                    .orElse(ShardImage.NO_LEADER);
            Destination to = new Destination(batch.account, leader, batch.lane);
            // A condition on a key waits for a lookup. A partition's next batch must not overtake this one.
            boolean alone = batch.first().dependsOnKeys();
            Request request = alone || batch.followsQueued ? null : open.get(to);
            if (request == null || request.sizeBytes + batch.sizeBytes > MAX_REQUEST_BYTES) {
                request = new Request();
                all.add(request);
                open.put(to, alone ? null : request);
            }
            if (batch.partition.open == batch) {
                batch.partition.open = null;
            }
            request.batches.add(batch);
            request.sizeBytes += batch.sizeBytes;
        }
        all.forEach(request -> send(request.batches));
    }

    private void send(List<Batch> batches) {
        Batch any = batches.get(0);
        Lane lane = nextEpoch(any.lane);
        short epoch = lane.epoch;
        var unused = lane.producerId
                .thenCompose(producerId -> append(batches, producerId, epoch))
                .whenComplete((results, failure) -> {
                    for (int i = 0; i < batches.size(); i++) {
                        Batch batch = batches.get(i);
                        release(batch);
                        if (failure == null) {
                            complete(batch, results.get(i));
                        } else {
                            batch.parts.forEach(part -> part.result().completeExceptionally(failure));
                        }
                    }
                });
    }

    private Lane nextEpoch(int index) {
        while (lanes.size() <= index) {
            lanes.add(new Lane());
        }
        Lane lane = lanes.get(index);
        if (lane.producerId == null || lane.producerId.isCompletedExceptionally() || ++lane.epoch == Short.MAX_VALUE) {
            CompletableFuture<OptionalLong> next = producerIds.get();
            lane.epoch = 0;
            lane.producerId = next.thenApplyAsync(
                    id -> id.orElseThrow(() -> Errors.BROKER_NOT_AVAILABLE.exception(
                            "no controller has assigned producer ids; retry later")),
                    next.isDone() ? Runnable::run : loop);
        }
        return lane;
    }

    private CompletableFuture<List<WriteResult>> append(List<Batch> batches, long producerId, short epoch) {
        List<Write> writes = new ArrayList<>(batches.size());
        for (Batch batch : batches) {
            Append all = Append.merge(batch.parts.stream().map(Pending::append).toList());
            writes.add(all.toWrite(all.change().batch(producerId, epoch, all.records()), Optional.empty()));
        }
        IntConsumer throttle = pauseMs -> batches.forEach(
                batch -> batch.parts.forEach(part -> part.from().throttle().accept(pauseMs)));
        return data.append(
                new Sender(batches.get(0).parts.get(0).from().caller(), loop, throttle, () -> false), writes);
    }

    private void complete(Batch batch, WriteResult result) {
        boolean merged = batch.parts.size() > 1;
        long offset = result.baseOffset();
        for (Pending part : batch.parts) {
            if (merged && RECORD_ERRORS.contains(result.error())) {
                add(part, false);
            } else if (merged && offset >= 0) {
                part.result().complete(result.from(offset));
                offset += part.append().records().size();
            } else {
                part.result().complete(result);
            }
        }
    }

    private void release(Batch batch) {
        Invariants.expect(batch.partition.lanes.get(batch.lane), "a batch holds its lane until it has a result");
        batch.partition.lanes.clear(batch.lane);
        if (!batch.partition.waiting.isEmpty()) {
            enqueue(batch.partition.waiting.remove());
        }
        if (batch.partition.lanes.isEmpty()) {
            busy.remove(batch.id);
        }
    }
}
