package io.braid.chaos.load;

import io.braid.chaos.history.HistoryFile;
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

/** A transformer that uses kafka-clients. */
final class KafkaTransformer extends Transformer {
    KafkaTransformer(TransactionalLoad load, HistoryFile history, String name, long seed) {
        super(load, history, name, seed);
    }

    @Override
    void runNewClients() {
        KafkaProducer<byte[], byte[]> producer = load.producer(name);
        try (KafkaConsumer<byte[], byte[]> consumer = load.consumer(name, TransactionalLoad.GROUP)) {
            producer.initTransactions();
            consumer.subscribe(List.of(load.inputTopic()));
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
            var unused =
                    producer.send(new ProducerRecord<>(load.outputTopic(), record.partition(), null, record.value()));
            next.put(
                    new TopicPartition(record.topic(), record.partition()), new OffsetAndMetadata(record.offset() + 1));
        }
        if (crashes()) {
            producer.flush();
            return false;
        }
        producer.sendOffsetsToTransaction(next, consumer.groupMetadata());
        TransactionWriter.commit(producer);
        return true;
    }
}
