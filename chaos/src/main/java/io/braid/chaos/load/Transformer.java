package io.braid.chaos.load;

import io.braid.chaos.history.HistoryFile;
import io.braid.chaos.history.Op;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;

/**
 * A consume-transform-produce loop: reads committed records as a group member, then writes one result per record and
 * commits the offsets in the same transaction. Occasionally abandons a transaction and restarts with new clients.
 */
final class Transformer implements Runnable {
    private static final Duration POLL = Duration.ofMillis(200);
    private static final int MEAN_POLLS_BEFORE_CRASH = 60;

    private final TransactionalLoad load;
    private final HistoryFile history;
    private final String name;
    private final Random random;
    private volatile boolean stopping;

    Transformer(TransactionalLoad load, HistoryFile history, String name, long seed) {
        this.load = load;
        this.history = history;
        this.name = name;
        this.random = new Random(seed);
    }

    void stop() {
        stopping = true;
    }

    @Override
    public void run() {
        while (!stopping) {
            KafkaProducer<byte[], byte[]> producer = load.producer(name);
            try (KafkaConsumer<byte[], byte[]> consumer = load.consumer(name, TransactionalLoad.GROUP)) {
                producer.initTransactions();
                consumer.subscribe(List.of(load.inputTopic()));
                boolean lives = true;
                while (lives && !stopping) {
                    ConsumerRecords<byte[], byte[]> records = consumer.poll(POLL);
                    lives = records.isEmpty() || transform(records, consumer, producer);
                }
            } catch (KafkaException e) {
                history.note(Op.Note.Kind.ERROR, name, Errors.text(e));
                TransactionalLoad.pause(POLL.toMillis());
            } finally {
                producer.close(Duration.ZERO);
            }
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
        if (random.nextInt(MEAN_POLLS_BEFORE_CRASH) == 0) {
            producer.flush();
            return false;
        }
        producer.sendOffsetsToTransaction(next, consumer.groupMetadata());
        TransactionWriter.commit(producer);
        return true;
    }
}
