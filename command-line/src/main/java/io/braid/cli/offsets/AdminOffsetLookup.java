package io.braid.cli.offsets;

import io.braid.cli.connection.KafkaFutures;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BiConsumer;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InterruptException;

/** Looks up offsets with Kafka's admin client, which the caller closes. */
record AdminOffsetLookup(Admin admin) implements OffsetLookup {
    @Override
    public Map<TopicPartition, Long> of(
            Collection<TopicPartition> partitions, long at, BiConsumer<TopicPartition, Throwable> failed) {
        OffsetSpec spec = at == LATEST
                ? OffsetSpec.latest()
                : at == EARLIEST ? OffsetSpec.earliest() : OffsetSpec.forTimestamp(at);
        Map<TopicPartition, OffsetSpec> requested = new HashMap<>();
        partitions.forEach(partition -> requested.put(partition, spec));
        var responses = admin.listOffsets(requested);
        Map<TopicPartition, Long> offsets = new HashMap<>();
        for (TopicPartition partition : requested.keySet()) {
            try {
                offsets.put(
                        partition,
                        KafkaFutures.await(responses.partitionResult(partition)).offset());
            } catch (InterruptException e) {
                throw e;
            } catch (RuntimeException e) {
                failed.accept(partition, e);
            }
        }
        return offsets;
    }

    @Override
    public Map<TopicPartition, Long> shiftInViews(Map<TopicPartition, Long> offsets, long records) {
        return Map.of();
    }

    @Override
    public void close() {}
}
