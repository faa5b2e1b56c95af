package io.braid.broker.transaction;

import java.util.function.Consumer;
import org.apache.kafka.common.protocol.Errors;

/**
 * The transaction coordinator's access to the partitions of {@code __consumer_offsets} that this broker leads.
 * Thread-safe and non-blocking.
 */
public interface TransactionalOffsets {
    /**
     * Commits or discards a producer's pending offsets in all groups of a partition. Idempotent.
     *
     * @param response called once, on any thread; NONE means that the producer has no pending offsets left and that
     *     this change is committed to the log. All errors are retriable
     */
    void end(int partition, TransactionEnd end, Consumer<Errors> response);
}
