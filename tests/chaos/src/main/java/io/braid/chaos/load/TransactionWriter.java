package io.braid.chaos.load;

import io.braid.chaos.history.Errors;
import io.braid.chaos.history.Op;
import io.braid.chaos.history.Outcome;
import io.braid.chaos.history.Value;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.TimeoutException;

/**
 * Runs transactions on a dedicated thread. Each writes one record to several partitions; most commit and some abort.
 */
public final class TransactionWriter extends Workload {
    private static final int BYTES = 100;
    private static final int PAUSE_MS = 100;

    private final int number;
    private int sequence;
    /** Present if the writer is {@link #busy}. */
    private Optional<LongConsumer> onCommitted = Optional.empty();

    /** @param number a producer number that is unique in the history */
    TransactionWriter(Clients clients, int number, long seed) {
        super(clients, "t" + number, seed);
        this.number = number;
    }

    /** Skips the values of a writer whose thread has exited. */
    void continueAfter(TransactionWriter previous) {
        sequence = previous.sequence;
    }

    /** Makes the writer commit every transaction, without pauses and only in partition 0. */
    TransactionWriter busy(LongConsumer listener) {
        onCommitted = Optional.of(listener);
        return this;
    }

    @Override
    protected void run() {
        try (KafkaProducer<byte[], byte[]> producer = clients.transactionalProducer(name)) {
            producer.initTransactions();
            boolean usable = true;
            while (usable && !stopping()) {
                usable = write(producer, Value.of(number, sequence++));
                // Parking keeps the interrupt of an abandoned writer, whose producer would otherwise block on close.
                LockSupport.parkNanos(onCommitted.isPresent() ? 0 : PAUSE_MS * 1_000_000L);
            }
        }
    }

    @Override
    void onError(RuntimeException error) throws InterruptedException {
        history.error(name, error);
        Thread.sleep(PAUSE_MS);
    }

    /** Runs one transaction. Returns false if the producer must be replaced. */
    private boolean write(KafkaProducer<byte[], byte[]> producer, long value) {
        List<Integer> partitions = IntStream.range(0, TransactionalLoad.PARTITIONS)
                .filter(partition -> onCommitted.isPresent() ? partition == 0 : random.nextInt(3) > 0)
                .boxed()
                .toList();
        if (partitions.isEmpty()) {
            return true;
        }
        boolean commits = onCommitted.isPresent() || random.nextInt(4) > 0;
        long sentMs = history.nowMs();
        boolean commitRequested = false;
        try {
            producer.beginTransaction();
            for (int partition : partitions) {
                var unused = producer.send(
                        new ProducerRecord<>(TransactionalLoad.INPUT, partition, null, Payload.of(value, BYTES)));
            }
            if (commits) {
                producer.flush();
                commitRequested = true;
                commit(producer);
                onCommitted.ifPresent(listener -> listener.accept(history.nowMs()));
            } else {
                producer.abortTransaction();
            }
            ended(value, sentMs, partitions, commits ? Outcome.OK : Outcome.FAIL, "");
            return true;
        } catch (KafkaException e) {
            // Without a commit request from this producer, the transaction cannot have committed.
            ended(value, sentMs, partitions, commitRequested ? Outcome.INFO : Outcome.FAIL, Errors.text(e));
            return false;
        }
    }

    /** Commits the transaction, retrying on timeout. */
    public static void commit(KafkaProducer<byte[], byte[]> producer) {
        for (int tries = 0; ; tries++) {
            try {
                producer.commitTransaction();
                return;
            } catch (TimeoutException e) {
                if (tries == 10) {
                    throw e;
                }
            }
        }
    }

    private void ended(long value, long sentMs, List<Integer> partitions, Outcome outcome, String error) {
        history.add(new Op.Transaction(history.nowMs(), sentMs, name, value, partitions, outcome, error));
    }
}
