package io.braid.broker.fetch;

import io.braid.broker.handler.MetadataSource;
import io.braid.broker.handler.ReadQuota;
import io.braid.broker.shard.ShardAccess;
import io.braid.broker.view.TopicNames;
import io.braid.protocol.network.SharedBudget;
import io.braid.protocol.records.FetchedRecords;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.util.concurrent.ImmediateEventExecutor;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;

/** Gives the simulation access to the package-private {@link FetchSession} and {@link FetchRound}. Its fetches never wait for data. */
public final class SimulatedFetchSession {
    private static final int MAX_BYTES = 1 << 20;

    private final FetchService service;
    private final FetchSession session = new FetchSession(1, true, ImmediateEventExecutor.INSTANCE);

    /** The response for one partition. */
    public record Result(int partition, Errors error, MemoryRecords records) {}

    /** Creates a session. {@code readers} runs each read some time after the shard has taken its snapshot. */
    public SimulatedFetchSession(
            int brokerId, ShardAccess shards, MetadataSource metadata, TopicNames names, Executor readers) {
        this.service = new FetchService(
                shards,
                metadata,
                names,
                new ReplicaSelector(brokerId, false),
                readers,
                new UnpooledByteBufAllocator(false),
                new FetchLimits(MAX_BYTES, SharedBudget.UNLIMITED, SharedBudget.UNLIMITED, 0, MAX_BYTES),
                new FetchBudget(MAX_BYTES),
                new AtomicInteger());
    }

    /**
     * Serves one incremental fetch. The previous one must be complete.
     *
     * @param offsets the fetch offset by partition; the session forgets all other partitions
     */
    public void fetch(
            Uuid topic,
            Map<Integer, Long> offsets,
            boolean committed,
            int maxBytes,
            int partitionMaxBytes,
            Consumer<List<Result>> respond) {
        session.endRound();
        List.copyOf(session.unpacked()).stream()
                .map(FetchPartition::key)
                .filter(key -> !offsets.containsKey(key.partition()))
                .forEach(key -> session.forget(key, new InterestRemovals(session)));
        offsets.forEach((partition, offset) ->
                session.addOrGet(new FetchKey(topic, "", partition)).update(offset, partitionMaxBytes, -1, -1));
        FetchParams terms =
                new FetchParams(true, false, committed, 1, maxBytes, 0, name -> true, prefix -> true, "", "", false);
        new FetchRound(
                        service,
                        session,
                        ImmediateEventExecutor.INSTANCE,
                        terms,
                        ReadQuota.NONE,
                        partitions -> respond.accept(partitions.stream()
                                .map(SimulatedFetchSession::result)
                                .toList()))
                .start();
    }

    private static Result result(FetchPartition partition) {
        FetchedRecords records = partition.takeRecords();
        ByteBuffer bytes = ByteBuffer.allocate(records.sizeInBytes());
        for (FetchedRecords.Part part : records.parts()) {
            if (part instanceof FetchedRecords.Bytes inMemory) {
                bytes.put(inMemory.buffer().nioBuffer());
            }
        }
        records.release();
        partition.markSent();
        return new Result(partition.key().partition(), partition.error(), MemoryRecords.readableRecords(bytes.flip()));
    }
}
