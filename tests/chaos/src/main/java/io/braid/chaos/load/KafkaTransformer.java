package io.braid.chaos.load;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;

/**
 * A consume-transform-produce loop: reads committed records as a group member, then writes one result per record and
 * commits the offsets in the same transaction. Occasionally abandons a transaction and restarts with new clients.
 */
final class KafkaTransformer extends Workload {
    KafkaTransformer(Clients clients, String name, long seed) {
        super(clients, name, seed);
    }

    @Override
    protected void run() {
        KafkaProducer<byte[], byte[]> producer = clients.transactionalProducer(name);
        try (KafkaConsumer<byte[], byte[]> consumer = TransactionalLoad.member(clients, name)) {
            producer.initTransactions();
            consumer.subscribe(List.of(TransactionalLoad.INPUT));
            boolean lives = true;
            while (lives && !stopping()) {
                ConsumerRecords<byte[], byte[]> records = consumer.poll(POLL);
                lives = records.isEmpty() || transform(records, consumer, producer);
            }
        } finally {
            producer.close(Duration.ZERO);
        }
    }

    /** Transforms the records in one transaction. Returns false if it abandoned the transaction. */
    private boolean transform(
            ConsumerRecords<byte[], byte[]> records,
            KafkaConsumer<byte[], byte[]> consumer,
            KafkaProducer<byte[], byte[]> producer) {
        producer.beginTransaction();
        Map<TopicPartition, OffsetAndMetadata> next = new HashMap<>();
        for (ConsumerRecord<byte[], byte[]> record : records) {
            var unused = producer.send(
                    new ProducerRecord<>(TransactionalLoad.OUTPUT, record.partition(), null, record.value()));
            next.put(
                    new TopicPartition(record.topic(), record.partition()), new OffsetAndMetadata(record.offset() + 1));
        }
        if (random.nextInt(TransactionalLoad.MEAN_POLLS_BEFORE_CRASH) == 0) {
            producer.flush();
            return false;
        }
        producer.sendOffsetsToTransaction(next, consumer.groupMetadata());
        TransactionWriter.commit(producer);
        return true;
    }
}
