package io.braid.broker.cleaner;

import io.braid.broker.component.Component;
import io.braid.broker.peer.PeerHandlers;
import io.braid.broker.peer.ReplicationApis;
import io.braid.broker.peer.SurvivorsRequest;
import io.braid.broker.peer.SurvivorsResponse;
import io.braid.broker.shard.ShardAccess;
import io.braid.broker.shard.read.ColdPartitions;
import io.braid.broker.shard.read.PartitionSnapshot;
import io.braid.log.entry.EntryRun;
import io.braid.log.read.PartitionView;
import io.braid.log.remote.NotCachedException;
import io.braid.protocol.records.BatchHeader;
import io.braid.protocol.records.RecordInput;
import io.netty.buffer.PooledByteBufAllocator;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.utils.internals.BufferSupplier;

/** Lists the records that compaction has kept in the partitions that this broker leads. Thread-safe and non-blocking. */
public record SurvivorReads(ShardAccess shards, Executor readers) implements Component {
    private static final int PAGE_BYTES = 1 << 20;

    /** Limits a response to 2 MiB. */
    private static final int PAGE_OFFSETS = 1 << 24;

    @Override
    public void addTo(PeerHandlers handlers) {
        handlers.respond(ReplicationApis.SURVIVORS, SurvivorsRequest.class, this::serve);
    }

    CompletableFuture<SurvivorsResponse> serve(SurvivorsRequest request) {
        PartitionSnapshot[] found = {null};
        ColdPartitions cold = new ColdPartitions();
        CompletableFuture<Void> taken = new CompletableFuture<>();
        shards.read(
                request.location().shardId(),
                (snapshots, removal) -> snapshots.take(
                        request.topicId(), request.location().storedAs(), -1, false, null, cold, now -> found[0] = now),
                () -> taken.complete(null));
        return taken.thenComposeAsync(
                        ignored -> {
                            cold.load();
                            return found[0] == null
                                    ? CompletableFuture.completedFuture(
                                            new SurvivorsResponse(Errors.NOT_LEADER_OR_FOLLOWER))
                                    : respond(found[0], request.fromOffset());
                        },
                        readers)
                .exceptionally(failure -> new SurvivorsResponse(Errors.KAFKA_STORAGE_ERROR));
    }

    private CompletableFuture<SurvivorsResponse> respond(PartitionSnapshot snapshot, long fromOffset) {
        try {
            return CompletableFuture.completedFuture(
                    snapshot.view().orElse(null) instanceof PartitionView view
                            ? page(view, fromOffset)
                            : new SurvivorsResponse(snapshot.error()));
        } catch (NotCachedException e) {
            return e.loaded().thenComposeAsync(loaded -> respond(snapshot, fromOffset), readers);
        } catch (IOException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private static SurvivorsResponse page(PartitionView view, long fromOffset) throws IOException {
        long compactedEnd = Math.max(0, view.compactedEnd());
        BitSet present = new BitSet();
        if (fromOffset >= compactedEnd) {
            return new SurvivorsResponse(compactedEnd, present);
        }
        long limit = Math.min(compactedEnd, fromOffset + PAGE_OFFSETS);
        long end = Math.max(fromOffset, view.logStartOffset());
        // The log start offset may not be committed yet, and leftovers follow it separately.
        present.set(0, (int) (Math.min(end, limit) - fromOffset));
        ByteBuffer batches =
                EntryRun.takeBytes(view.read(end, PAGE_BYTES, true, compactedEnd, PooledByteBufAllocator.DEFAULT));
        try (BufferSupplier buffers = BufferSupplier.create()) {
            for (int at = 0; at < batches.limit() && end < limit; at += BatchHeader.sizeInBytes(batches, at)) {
                try (RecordInput record = RecordInput.ofStored(batches, at, buffers)) {
                    // A marker can stand in the place of a removed record.
                    while (!BatchHeader.isControl(batches, at) && record.next()) {
                        if (record.offset() >= fromOffset && record.offset() < limit) {
                            present.set((int) (record.offset() - fromOffset));
                        }
                    }
                }
                end = BatchHeader.lastOffset(batches, at) + 1;
            }
        }
        return new SurvivorsResponse(Math.min(end, limit), present);
    }
}
