package io.braid.chaos.load;

import io.braid.client.consumer.Consumer;
import io.braid.client.consumer.ConsumerRecord;
import io.braid.client.consumer.ConsumerRecords;
import io.braid.client.producer.ProducerRecord;
import io.braid.client.producer.TransactionalProducer;
import java.time.Duration;
import java.util.List;
import org.apache.kafka.common.IsolationLevel;

/** Like {@link KafkaTransformer}, but uses Braid's clients and scans its input. It also aborts some transactions, and reads their input again. */
final class ScanningTransformer extends Workload {
    private static final int MEAN_POLLS_BEFORE_ABORT = 10;

    ScanningTransformer(Clients clients, String name, long seed) {
        super(clients, name, seed);
    }

    @Override
    protected void run() {

        TransactionalProducer<byte[], byte[]> producer = clients.braidProducer(name, Duration.ofSeconds(60))
                .transactionTimeout(Duration.ofSeconds(15))
                .buildTransactional(name);
        try (Consumer<byte[], byte[]> consumer = clients.braidMember(
                        name, true, TransactionalLoad.GROUP, "classic", true)
                .isolation(IsolationLevel.READ_COMMITTED)
                .build()) {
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
            Consumer<byte[], byte[]> consumer,
            TransactionalProducer<byte[], byte[]> producer) {
        producer.begin();
        for (ConsumerRecord<byte[], byte[]> record : records) {
            var unused = producer.send(
                    new ProducerRecord<>(TransactionalLoad.OUTPUT, record.partition(), null, record.value()));
        }
        producer.sendOffsets(consumer.takeOffsets());
        if (random.nextInt(TransactionalLoad.MEAN_POLLS_BEFORE_CRASH) == 0) {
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
