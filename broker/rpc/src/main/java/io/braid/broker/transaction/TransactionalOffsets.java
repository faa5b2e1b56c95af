package io.braid.broker.transaction;

import java.util.function.Consumer;
import org.apache.kafka.common.protocol.Errors;

/** The partitions of {@code __consumer_offsets} that this broker leads, as the coordinator of transactions needs them. Thread-safe; nothing blocks. */
public interface TransactionalOffsets {
    /**
     * Commits or drops the offsets that groups have pending for a producer. Saying it again does no harm.
     *
     * @param answer NONE once nothing is pending any more and that is committed; every error passes. Called once, on any thread
     */
    void end(int partition, TransactionEnd end, Consumer<Errors> answer);
}
