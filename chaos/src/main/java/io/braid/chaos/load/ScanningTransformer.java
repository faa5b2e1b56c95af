package io.braid.chaos.load;

import io.braid.chaos.history.HistoryFile;
import io.braid.client.consumer.Consumer;
import io.braid.client.consumer.ConsumerRecord;
import io.braid.client.consumer.ConsumerRecords;
import io.braid.client.producer.ProducerRecord;
import io.braid.client.producer.TransactionalProducer;
import io.braid.perf.measure.Brokers;
import java.time.Duration;
import java.util.List;
import org.apache.kafka.common.IsolationLevel;

/** A transformer that uses Braid's clients and scans its input. It also aborts some transactions, and reads their input again. */
final class ScanningTransformer extends Transformer {
    private static final int MEAN_POLLS_BEFORE_ABORT = 10;

    ScanningTransformer(TransactionalLoad load, HistoryFile history, String name, long seed) {
        super(load, history, name, seed);
    }

    @Override
    void runNewClients() {
        Brokers brokers = Brokers.at(load.bootstrap());
        TransactionalProducer<byte[], byte[]> producer = BraidLibrary.writing(brokers, name)
                .deliveryTimeout(Duration.ofSeconds(60))
                .transactionTimeout(Duration.ofSeconds(15))
                .buildTransactional(name);
        try (Consumer<byte[], byte[]> consumer = BraidLibrary.SCANNING
                .joining(brokers, name, TransactionalLoad.GROUP, "classic", true)
                .isolation(IsolationLevel.READ_COMMITTED)
                .build()) {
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
            Consumer<byte[], byte[]> consumer,
            TransactionalProducer<byte[], byte[]> producer) {
        producer.begin();
        for (ConsumerRecord<byte[], byte[]> record : records) {
            var unused =
                    producer.send(new ProducerRecord<>(load.outputTopic(), record.partition(), null, record.value()));
        }
        producer.sendOffsets(consumer.takeOffsets());
        if (crashes()) {
            return false;
        }
        if (random.nextInt(MEAN_POLLS_BEFORE_ABORT) == 0) {
            producer.abort();
            consumer.seekToCommitted();
        } else {
            producer.commit();
        }
        return true;
    }
}
