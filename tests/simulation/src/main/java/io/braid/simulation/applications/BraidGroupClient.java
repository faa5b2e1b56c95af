package io.braid.simulation.applications;

import io.braid.client.consumer.Consumer;
import io.braid.client.consumer.Deserializer;
import io.braid.client.consumer.OffsetReset;
import io.braid.client.consumer.PartitionSet;
import io.braid.client.consumer.RebalanceListener;
import io.braid.client.producer.TransactionalProducer;
import io.braid.simulation.cluster.Cluster;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;

/** A group's consumer with Braid's clients. */
final class BraidGroupClient implements GroupClient {
    private final Consumer<String, String> consumer;
    private final TransactionalProducer<String, String> producer;

    /** @param revoked receives the partitions that are revoked or lost */
    BraidGroupClient(
            Cluster cluster,
            Program program,
            String id,
            List<String> topics,
            java.util.function.Consumer<Collection<TopicPartition>> revoked) {
        consumer = Consumer.builder(cluster.bootstrap(), Deserializer.string(), Deserializer.string())
                .group(program.prefix())
                .offsetReset(program.fromLatest() ? OffsetReset.latest() : OffsetReset.earliest())
                .autoCommit(program.commit() == Program.Commit.AUTOMATIC)
                .autoCommitInterval(AUTO_COMMIT)
                .scanThreshold(Program.SCAN_THRESHOLD)
                .build();
        producer = program.commit() == Program.Commit.TRANSACTION
                ? Cluster.braidProducer(cluster.bootstrap()).buildTransactional(id)
                : null;
        RebalanceListener listener = new RebalanceListener() {
            @Override
            public void onRevoked(PartitionSet partitions) {
                revoked.accept(partitions.toTopicPartitions());
            }

            @Override
            public void onLost(PartitionSet partitions) {
                onRevoked(partitions);
            }
        };
        if (program.subscription() == Program.Subscription.PATTERN) {
            consumer.subscribeMatching(Pattern.quote(program.prefix()) + ".*", listener);
        } else {
            consumer.subscribe(topics, listener);
        }
    }

    @Override
    public List<Received> poll() {
        return consumer.poll(POLL).stream()
                .map(one -> new Received(new TopicPartition(one.topic(), one.partition()), one.offset(), one.value()))
                .toList();
    }

    @Override
    public void commit() {
        consumer.commit();
    }

    @Override
    public void commit(Map<TopicPartition, OffsetAndMetadata> offsets) {
        consumer.commit(offsets);
    }

    @Override
    public void commitInTransaction(Map<TopicPartition, OffsetAndMetadata> unused) {
        producer.begin();
        try {
            producer.sendOffsets(consumer.takeOffsets());
            producer.commit();
        } catch (KafkaException e) {
            producer.abort();
            consumer.seekToCommitted();
            throw e;
        }
    }

    @Override
    public void seekToBeginning(TopicPartition partition) {
        consumer.seekToBeginning(List.of(partition));
    }

    @Override
    public Optional<OffsetAndMetadata> committed(TopicPartition partition) {
        return Optional.ofNullable(consumer.committed(List.of(partition)).get(partition));
    }

    @Override
    public Set<TopicPartition> assignment() {
        return consumer.assignment().toTopicPartitions();
    }

    @Override
    public void close() {
        consumer.close();
    }
}
