package io.braid.client.producer;

import io.braid.client.MemberOffsets;
import io.braid.client.network.Futures;
import io.braid.client.routing.RoutingTable;
import io.braid.protocol.keys.KeyVersion;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.InterruptException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A producer that sends records in transactions. Consumers that use {@code read_committed} see either all records of a
 * transaction, across all partitions, or none. For exactly-once processing, commit the consumer's offsets in the same
 * transaction with {@link #sendOffsets}.
 *
 * <pre>
 * producer.begin();
 * try {
 *     producer.send(...);
 *     producer.commit();
 * } catch (TransactionAbortableException e) {
 *     producer.abort();
 * }
 * </pre>
 *
 * <p>The producer is thread-safe, but has only one transaction at a time. One thread begins and ends the transaction,
 * and any number of threads may send within it. Sends behave as in {@link Producer}, except that a failed send fails
 * the entire transaction. {@code begin}, {@code sendOffsets}, {@code commit} and {@code abort} block.
 *
 * <table>
 * <caption>Exceptions thrown by begin, sendOffsets, commit and abort</caption>
 * <tr><th>Exception</th><th>Cause</th><th>What to do</th></tr>
 * <tr><td>TransactionAbortableException</td><td>A record or offset could not be written; see the exception's
 * cause.</td><td>Abort, and repeat the work in a new transaction.</td></tr>
 * <tr><td>ProducerFencedException</td><td>Another producer has taken the transactional id. Below
 * {@code transaction.version} 2, it also occurs when a transaction exceeds {@code transactionTimeout}.</td><td>Close
 * this producer. The transaction is aborted.</td></tr>
 * <tr><td>TransactionalIdAuthorizationException, UnsupportedVersionException and other subclasses of
 * KafkaException</td><td>The cluster does not allow this producer to continue.</td><td>Close it, and fix the problem
 * described in the message.</td></tr>
 * <tr><td>TimeoutException</td><td>No response arrived in time.</td><td>Call the same method again to keep waiting.
 * After sendOffsets, abort instead.</td></tr>
 * <tr><td>InterruptException</td><td>The thread was interrupted while blocked. Its interrupt status is
 * restored.</td><td>Proceed as after a TimeoutException.</td></tr>
 * <tr><td>IllegalStateException</td><td>No transaction is open, one is already open, the producer is closed, or the
 * method was called on the client's event loop.</td><td>Fix the calling code.</td></tr>
 * </table>
 *
 * @param <K> the key type
 * @param <V> the value type
 */
@SuppressWarnings("FutureReturnValueIgnored") // dependent stages handle the failure
public final class TransactionalProducer<K, V> implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(TransactionalProducer.class);

    private final Producer<K, V> producer;
    private final Duration endLimit;

    TransactionalProducer(Producer<K, V> producer) {
        this.producer = producer;
        this.endLimit = producer.config()
                .deliveryTimeout()
                .plus(producer.config().client().requestTimeout());
    }

    /**
     * Begins a transaction. The first call blocks for up to {@code maxBlock} until the producer has obtained its
     * producer id.
     *
     * @throws RuntimeException as listed in the class description
     */
    public void begin() {
        Duration limit = producer.config().maxBlock();
        await(
                producer.transactions().started(),
                limit,
                "no producer id after " + limit
                        + ": no broker is responding, or no transaction coordinator is available");
        await(
                onLoop(Transactions::begin),
                limit,
                "the client's event loop is not responding; a callback may be blocking it");
    }

    /**
     * Sends a record in the open transaction, like {@link Producer#send(ProducerRecord)}. {@link #commit} fails if any
     * send failed, so you need not check each one.
     *
     * @return a future that fails with an IllegalStateException if no transaction is open, or with the
     *     transaction's error if it has already failed
     */
    public CompletableFuture<RecordMetadata> send(ProducerRecord<K, V> record) {
        return producer.send(record);
    }

    /**
     * Sends a record like {@link #send(ProducerRecord)}, but reports the result to a callback, which allocates less.
     */
    public void send(ProducerRecord<K, V> record, SendCallback callback) {
        producer.send(record, callback);
    }

    /**
     * Sends records with the same topic and key, which are appended only if the key is still at a version. Until the transaction
     * ends, no other condition on the key can succeed. The topic needs the settings of {@link Producer#sendIfVersionIs(String, ProducerRecord)},
     * and the cluster needs {@code metadata.version} 17.
     *
     * <p>A conflict fails the transaction, with a {@link KeyConflictException} as the cause. A key that stays in an open transaction for
     * a few seconds also counts as a conflict, so crossing transactions never deadlock. Pass all records of a key in one call.
     *
     * @return a future with the version that the key has if the transaction commits
     * @throws IllegalArgumentException if {@code version} is malformed or {@code records} is empty
     */
    public CompletableFuture<KeyAppendResult> sendIfVersionIs(String version, List<ProducerRecord<K, V>> records) {
        return sendToKey(Optional.of(KeyVersion.parse(version)), records);
    }

    /** Like {@link #sendIfVersionIs(String, List)}, for one record. */
    public CompletableFuture<KeyAppendResult> sendIfVersionIs(String version, ProducerRecord<K, V> record) {
        return sendIfVersionIs(version, List.of(record));
    }

    /** Like {@link #sendIfVersionIs(String, List)}, but requires that the key has no record; see {@link Producer#sendIfAbsent(ProducerRecord)}. */
    public CompletableFuture<KeyAppendResult> sendIfAbsent(List<ProducerRecord<K, V>> records) {
        return sendToKey(Optional.empty(), records);
    }

    /** Like {@link #sendIfAbsent(List)}, for one record. */
    public CompletableFuture<KeyAppendResult> sendIfAbsent(ProducerRecord<K, V> record) {
        return sendIfAbsent(List.of(record));
    }

    private CompletableFuture<KeyAppendResult> sendToKey(
            Optional<KeyVersion> version, List<ProducerRecord<K, V>> records) {
        TransactionalKeyAppend append = new TransactionalKeyAppend(producer.cluster(), producer.config(), version);
        ConditionalAppendFuture written = new ConditionalAppendFuture(records.size());
        producer.sendTogether(append, records, written);
        return written.thenApply(append::result);
    }

    /**
     * Makes {@link #commit} succeed only if a key is still at a version, and is in no open transaction. Use it for a key that your
     * decision has read, but that this transaction does not write. The commit reads the key, which requires READ on its topic.
     *
     * @throws IllegalArgumentException if {@code version} is malformed, or the key is serialized as null
     * @throws RuntimeException as listed in the class description
     */
    public void requireVersion(String topic, K key, String version) {
        byte[] bytes = producer.encoder().keySerializer().serialize(topic, key);
        if (bytes == null) {
            throw new IllegalArgumentException("a null key has no version");
        }
        KeyDependency dependency = new KeyDependency(topic, bytes.clone(), KeyVersion.parse(version));
        await(
                onLoop(transactions -> transactions.require(dependency)),
                producer.config().maxBlock(),
                "the client's event loop is not responding; a callback may be blocking it");
    }

    /**
     * Adds a consumer's offsets to the transaction, so that they are committed only if the transaction commits. Blocks
     * until the group coordinator has accepted them, for at most {@code deliveryTimeout} plus the request timeout. The
     * coordinator rejects a member that has lost its partitions. You must then abort the transaction, because another
     * member is reading the same records.
     *
     * @throws RuntimeException as listed in the class description
     */
    public void sendOffsets(MemberOffsets read) {
        await(
                onLoop(transactions -> transactions.sendOffsets(read)),
                endLimit,
                "group " + read.groupId() + " did not accept the offsets within " + endLimit
                        + "; abort the transaction");
    }

    /**
     * Waits until all records of the transaction are acknowledged, then commits it. When this method returns, the
     * commit is as durable as an acknowledged record, and the records become visible to consumers shortly afterward.
     *
     * @throws RuntimeException as listed in the class description; after a TimeoutException, the outcome is unknown
     *     until another call returns
     */
    public void commit() {
        await(
                onLoop(Transactions::commit),
                endLimit,
                "not committed within " + endLimit + "; call commit again to keep waiting");
    }

    /**
     * Aborts the transaction. Its records are never visible to {@code read_committed} consumers, and unsent records are
     * discarded.
     *
     * @throws RuntimeException as listed in the class description
     */
    public void abort() {
        await(
                onLoop(Transactions::abort),
                endLimit,
                "not aborted within " + endLimit + "; call abort again to keep waiting");
    }

    private CompletableFuture<Void> onLoop(Function<Transactions, CompletableFuture<Void>> task) {
        return Futures.onLoop(
                producer.eventLoop(),
                "the producer is closed",
                result -> Futures.forward(task.apply(producer.transactions()), result));
    }

    private void await(CompletableFuture<Void> future, Duration limit, String late) {
        if (producer.eventLoop().inEventLoop()) {
            throw new IllegalStateException("this method blocks and must not be called on the client's event loop");
        }
        try {
            Futures.await(future, limit.toNanos(), () -> late);
        } catch (InterruptedException e) {
            throw new InterruptException(e);
        }
    }

    /** Returns the number of partitions of a topic; see {@link Producer#partitionCount}. */
    public int partitionCount(String topic) {
        return producer.partitionCount(topic);
    }

    /** Returns the producer's current routing table. */
    public RoutingTable routing() {
        return producer.routing();
    }

    /** Calls {@link #close(Duration)} with {@code deliveryTimeout} as the limit. */
    @Override
    public void close() {
        close(producer.config().deliveryTimeout());
    }

    /**
     * Aborts the open transaction, if any, and closes the producer. Blocks for at most {@code limit}. If the abort does
     * not reach the cluster in time, the cluster aborts the transaction after {@code transactionTimeout}. Further calls
     * have no effect.
     *
     * @throws InterruptException if the thread is interrupted while blocked; the producer is still closed
     */
    public void close(Duration limit) {
        long startNs = System.nanoTime();
        try {
            await(onLoop(Transactions::abortIfOpen), limit, "not aborted within " + limit);
        } catch (ApiException | IllegalStateException e) {
            log.info("producer closed without ending its transaction cause={}", e.toString());
        } finally {
            Duration left = limit.minusNanos(System.nanoTime() - startNs);
            producer.close(left.isNegative() ? Duration.ZERO : left);
        }
    }
}
