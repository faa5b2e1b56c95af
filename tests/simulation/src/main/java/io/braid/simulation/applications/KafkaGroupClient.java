package io.braid.simulation.applications;

import io.braid.simulation.cluster.Cluster;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.consumer.SubscriptionPattern;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;

/** A group's consumer with kafka-clients. */
final class KafkaGroupClient implements GroupClient {
    private final KafkaConsumer<String, String> consumer;
    private final KafkaProducer<String, String> producer;

    /** @param revoked receives the partitions that are revoked or lost */
    KafkaGroupClient(
            Cluster cluster,
            Program program,
            String id,
            List<String> topics,
            Consumer<Collection<TopicPartition>> revoked) {
        consumer = cluster.kafkaConsumer(
                "group.id=" + program.prefix(),
                "group.protocol=consumer",
                "auto.offset.reset=" + (program.fromLatest() ? "latest" : "earliest"),
                "enable.auto.commit=" + (program.commit() == Program.Commit.AUTOMATIC),
                "auto.commit.interval.ms=" + AUTO_COMMIT.toMillis(),
                "allow.auto.create.topics=false");
        producer =
                program.commit() == Program.Commit.TRANSACTION ? cluster.kafkaProducer("transactional.id=" + id) : null;
        if (producer != null) {
            producer.initTransactions();
        }
        ConsumerRebalanceListener listener = new ConsumerRebalanceListener() {
            @Override
            public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
                revoked.accept(partitions);
            }

            @Override
            public void onPartitionsAssigned(Collection<TopicPartition> partitions) {}
        };
        if (program.subscription() == Program.Subscription.PATTERN) {
            consumer.subscribe(new SubscriptionPattern(Pattern.quote(program.prefix()) + ".*"), listener);
        } else {
            consumer.subscribe(topics, listener);
        }
    }

    @Override
    public List<Received> poll() {
        List<Received> all = new ArrayList<>();
        consumer.poll(POLL)
                .forEach(one -> all.add(
                        new Received(new TopicPartition(one.topic(), one.partition()), one.offset(), one.value())));
        return all;
    }

    @Override
    public void commit() {
        consumer.commitSync();
    }

    @Override
    public void commit(Map<TopicPartition, OffsetAndMetadata> offsets) {
        consumer.commitSync(offsets);
    }

    @Override
    public void commitInTransaction(Map<TopicPartition, OffsetAndMetadata> offsets) {
        producer.beginTransaction();
        try {
            producer.sendOffsetsToTransaction(offsets, consumer.groupMetadata());
            producer.commitTransaction();
        } catch (KafkaException e) {
            producer.abortTransaction();
            throw e;
        }
    }

    /** Also looks the position up, because this client commits only known positions. */
    @Override
    public void seekToBeginning(TopicPartition partition) {
        consumer.seekToBeginning(List.of(partition));
        consumer.position(partition);
    }

    @Override
    public Optional<OffsetAndMetadata> committed(TopicPartition partition) {
        return Optional.ofNullable(consumer.committed(Set.of(partition)).get(partition));
    }

    @Override
    public Set<TopicPartition> assignment() {
        return consumer.assignment();
    }

    @Override
    public void close() {
        consumer.close();
    }
}
