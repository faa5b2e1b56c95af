/**
 * A producer designed for very large numbers of partitions. All partitions of a broker share buffer memory, and one
 * request can carry thousands of them. Read {@link io.braid.client.producer.Producer} first, then {@code Accumulator},
 * which decides what to send, and {@code Sender}, which sends it on the event loop. For transactions, read
 * {@link io.braid.client.producer.TransactionalProducer} and {@code Transactions}.
 *
 * <p>If {@code max.message.bytes} is below {@code batchBytes}, every oversized batch is first rejected; the producer
 * does not remember the limit.
 */
package io.braid.client.producer;
