package io.braid.client.producer;

import io.braid.client.ClusterClient;
import io.braid.client.network.Futures;
import io.braid.client.routing.RoutingTable;
import io.braid.protocol.BraidIdentity;
import io.braid.protocol.keys.KeyRequirement;
import io.braid.protocol.keys.KeyVersion;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.EventLoop;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.errors.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A client that publishes records to a Braid or Kafka cluster. The producer is thread-safe, and one instance is meant
 * to be shared across threads.
 *
 * <p>Sending is asynchronous. {@link #send(ProducerRecord)} adds the record to a batch and returns. It blocks, for at
 * most {@code maxBlock}, only if the topic's metadata is not yet known or the buffer is full. The client's event loop
 * sends the batches, completes futures and invokes callbacks, so callbacks must not block.
 *
 * <p><b>Ordering.</b> By default, the producer is idempotent and waits for all in-sync replicas. Within the lifetime of
 * a producer, every acknowledged record is written to its partition exactly once, and the records that one thread sends
 * to a partition keep their order across retries, lost connections and leader changes.
 *
 * <p><b>Errors.</b> The producer retries retriable errors until {@code deliveryTimeout} expires. It does not retry an
 * error that it has reported to you:
 *
 * <table>
 * <caption>How a send can fail</caption>
 * <tr><th>Exception</th><th>Cause</th><th>Safe to resend?</th></tr>
 * <tr><td>{@link BufferFullException}</td><td>No buffer memory became available within {@code maxBlock}.</td><td>Yes.
 * Nothing was sent.</td></tr>
 * <tr><td>TimeoutException, "not known after"</td><td>The topic or partition was not found within
 * {@code maxBlock}.</td> <td>Yes.</td></tr>
 * <tr><td>TimeoutException, "not acknowledged within"</td><td>{@code deliveryTimeout} expired.</td><td>The record may
 * or may not have been written. Resending can duplicate it and place it after later records.</td></tr>
 * <tr><td>A RetriableException, such as DisconnectException</td><td>The limit set with {@link ProducerBuilder#retries}
 * was reached.</td> <td>The record may or may not have been written.</td></tr>
 * <tr><td>SerializationException</td><td>A serializer or the partitioner failed.</td><td>Nothing was sent, but it would
 * fail again.</td></tr>
 * <tr><td>RecordTooLargeException</td><td>The record exceeds {@code maxRequestBytes} or the topic's size
 * limit.</td><td>Nothing was written, but it would fail again.</td></tr>
 * <tr><td>{@link AppendConflictException}</td><td>The condition of a {@linkplain #sendIfEndIs conditional append} was
 * not met.</td><td>Nothing was written, and it would fail again. Read the new records first.</td></tr>
 * <tr><td>{@link KeyConflictException}</td><td>The key of a {@linkplain #sendIfVersionIs conditional append} has another
 * version.</td><td>Nothing was written, and it would fail again. Read the key first.</td></tr>
 * <tr><td>TopicAuthorizationException, InvalidTopicException, AuthenticationException and similar</td><td>A broker
 * rejected the request.</td> <td>Nothing was written, but it would fail again until you fix the cause.</td></tr>
 * <tr><td>UnknownProducerIdException</td><td>A broker older than Kafka 2.5 lost this producer's state while the outcome
 * of an attempt was unknown.</td> <td>The record may or may not have been written.</td></tr>
 * <tr><td>InterruptException</td><td>The thread was interrupted while blocked. Its interrupt status is
 * restored.</td><td>Yes.</td></tr>
 * <tr><td>IllegalStateException</td><td>The producer was closed, either before the send (the exception is thrown) or
 * before the acknowledgment (it is the result of the send).</td><td>If thrown, nothing was sent. Otherwise the record
 * may or may not have been written.</td></tr>
 * </table>
 *
 * <p><b>Memory.</b> A partition with one pending record uses that record's size, a 61-byte header and about 256 bytes
 * of heap, which count against {@code bufferBytes}. An idle partition uses 4 bytes. The first 20,000 topics use about
 * 400 bytes each, and stay until the producer is closed. Further one-partition topics on Braid use about 45 bytes plus
 * the name, up to a third of the heap or 1 GiB. Other topics use about 400 bytes, and are limited to one per 2 KiB of
 * heap. At a limit, the producer forgets the idle topics of that kind and continues with a new producer id. A
 * transactional producer forgets written topics only between transactions, and rejects further topics at 1.5 times the
 * first limit or twice the second. {@code Partitioner.roundRobin()} uses up to 3% of the heap, and then restarts each
 * topic at a random partition.
 *
 * @param <K> the key type
 * @param <V> the value type
 */
public final class Producer<K, V> implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(Producer.class);
    private static final int MAX_CHUNK_BYTES = 256 << 10;
    private static final int MIN_CHUNK_BYTES = 16 << 10;
    private static final int CHUNKS_PER_BUFFER = 32;

    private final ProducerConfig config;
    private final RecordEncoder<K, V> encoder;
    private final Interceptors<K, V> interceptors;
    private final ClusterClient cluster;
    private final SharedAccumulator shared;
    private final Topics topics;
    private final ConditionalAppendSupport conditions;
    private final KeyAppends keyAppends;
    private final Sender sender;
    private final ProducerMetrics metrics;
    private final Optional<Transactions> transactions;
    private final Queue<Flush> flushes = new ConcurrentLinkedQueue<>();
    private volatile boolean closed;

    private record Flush(long upTo, CompletableFuture<Void> done) {}

    /** @param transactionalId if present, the producer sends all records in transactions */
    Producer(ProducerBuilder<K, V> builder, Optional<String> transactionalId) {
        config = builder.config();
        encoder = new RecordEncoder<>(
                builder.keySerializer, builder.valueSerializer, builder.partitioner, config.maxRequestBytes());
        interceptors = new Interceptors<>(builder.interceptors);
        metrics = new ProducerMetrics(builder.registry, config.client().clientId());
        long chunk = Math.max(MIN_CHUNK_BYTES, Math.min(MAX_CHUNK_BYTES, config.bufferBytes() / CHUNKS_PER_BUFFER));
        BufferPool pool = new BufferPool(PooledByteBufAllocator.DEFAULT, config.bufferBytes(), (int) chunk);
        shared = new SharedAccumulator(new Accumulator(
                settings(config), pool, bound -> ThreadLocalRandom.current().nextInt(bound)));
        if (!config.idempotent()) {
            shared.change(accumulator -> accumulator.identity(ProducerIdentity.ANONYMOUS));
        }
        cluster = ClusterClient.open(config.client());

        conditions = new ConditionalAppendSupport(
                cluster, transactionalId.isPresent() ? KeyRequirement.FIRST_LEVEL : BraidIdentity.MIN_LEVEL);

        transactions = transactionalId.map(id -> new Transactions(cluster, shared, id, builder.transactionTimeout));
        BatchScope scope = transactions.isPresent() ? transactions.get() : BatchScope.NONE;
        Outcomes outcomes = new Outcomes(metrics, scope, this::checkFlushes);
        sender = new Sender(cluster, shared, config, scope, outcomes, metrics);
        topics = new Topics(cluster, sender.routes());
        metrics.gauges(this::bufferedBytes, () -> shared.call(Accumulator::activePartitions));
        keyAppends = new KeyAppends(cluster, config, sender.routes(), metrics);
        cluster.addListener(sender);
        cluster.addListener(keyAppends);
        transactions.ifPresent(of -> cluster.eventLoop().execute(() -> of.start(sender)));
    }

    /** Returns the transaction state. Must be called only on a transactional producer. */
    Transactions transactions() {
        return transactions.orElseThrow();
    }

    ProducerConfig config() {
        return config;
    }

    ClusterClient cluster() {
        return cluster;
    }

    RecordEncoder<K, V> encoder() {
        return encoder;
    }

    EventLoop eventLoop() {
        return cluster.eventLoop();
    }

    private static AccumulatorSettings settings(ProducerConfig config) {
        return new AccumulatorSettings(
                config.batchBytes(),
                config.maxRequestBytes(),
                config.linger().toNanos(),
                config.adaptiveLinger(),
                config.deliveryTimeout().toNanos(),
                config.maxRequestsInFlight(),
                config.retries(),
                config.client().retryBackoff().toNanos(),
                config.client().retryBackoffMax().toNanos(),
                config.compression() == CompressionCodec.NONE);
    }

    /**
     * Returns a builder that starts with Kafka's defaults wherever Kafka has an equivalent setting.
     *
     * @param bootstrap a comma-separated list of {@code host:port} pairs
     */
    public static <K, V> ProducerBuilder<K, V> builder(
            String bootstrap, Serializer<K> keySerializer, Serializer<V> valueSerializer) {
        return new ProducerBuilder<>(bootstrap, keySerializer, valueSerializer);
    }

    /**
     * Sends a record asynchronously. The method returns as soon as the record has been added to a batch. It blocks for
     * up to {@code maxBlock} if the topic's metadata is not yet known or the buffer is full, except on the client's
     * event loop (in callbacks), where it never blocks.
     *
     * @return a future that completes on the event loop when the record is acknowledged, or fails with one of the
     *     errors listed in the {@linkplain Producer class description}. Dependent stages must not block.
     * @throws IllegalStateException if the producer is closed; all other errors are reported through the future
     */
    public CompletableFuture<RecordMetadata> send(ProducerRecord<K, V> record) {
        SendFuture future = new SendFuture();
        doSend(record, future);
        return future;
    }

    /**
     * Sends a record like {@link #send(ProducerRecord)}, but reports the result to a callback, which allocates less. If
     * the send fails before the record is added to a batch, the callback runs on the calling thread before this method
     * returns.
     *
     * @throws IllegalStateException if the producer is closed
     */
    public void send(ProducerRecord<K, V> record, SendCallback callback) {
        doSend(record, callback);
    }

    /**
     * Sends a record that is appended only if its partition ends at the given offset, that is, if nobody has written
     * since your last read. Use it for optimistic concurrency control, for example with one topic per order or account:
     * one of several concurrent writers succeeds, and the others read the new records and decide again.
     *
     * <p>The record must identify its partition by number or by key, unless the topic has a single partition. It is
     * sent in a separate batch, and later records for the partition wait for its result. If the response is lost, the
     * producer retries as usual, and the send succeeds if the first attempt was appended.
     *
     * <p>After a TimeoutException ("not acknowledged within"), the record may or may not have been appended. You can
     * safely repeat the call, because it appends at most once. If it then fails with a conflict, read the record at
     * that offset to see which writer won.
     *
     * @param end the offset that the record must get: the offset of the last record read plus 1, or 0 for an empty
     *     partition. Aborted records and transaction markers also occupy offsets, so use the consumer's position.
     * @return a future that fails with an {@link AppendConflictException} if the partition ends at another offset,
     *     with an UnsupportedVersionException if the cluster does not support conditional appends (Apache Kafka, and
     *     Braid below {@code metadata.version} 8), or with one of the errors listed in the {@linkplain Producer class
     *     description}
     * @throws IllegalStateException if the producer is closed, is not idempotent, or does not use {@link Acks#ALL}
     * @throws IllegalArgumentException if {@code end} is negative
     */
    public CompletableFuture<RecordMetadata> sendIfEndIs(long end, ProducerRecord<K, V> record) {
        SendFuture future = new SendFuture();
        sendTogether(endingAt(end), List.of(record), future);
        return future;
    }

    /**
     * Like {@link #sendIfEndIs(long, ProducerRecord)}, but appends several records to one partition atomically.
     * Together they must fit within {@code maxRequestBytes} and the topic's {@code max.message.bytes}.
     *
     * @throws IllegalArgumentException if {@code end} is negative or {@code records} is empty
     */
    public CompletableFuture<List<RecordMetadata>> sendIfEndIs(long end, List<ProducerRecord<K, V>> records) {
        ConditionalAppendFuture future = new ConditionalAppendFuture(records.size());
        sendTogether(endingAt(end), records, future);
        return future;
    }

    /**
     * Sends a record that is appended only if its key is still at a version, that is, if nobody has written to the key
     * since your last read or append. Writes to other keys do not matter. The topic needs {@code key.index=true}, and
     * either {@code key.partitioner} or a single partition.
     *
     * <p>Conditional appends run concurrently, and are not ordered with each other or with other sends. If a response is
     * lost, the producer retries, and the send succeeds if the first attempt was appended. While the key has a record in
     * an open transaction, or its index is being built, the producer also retries.
     *
     * <p>After a TimeoutException, the record may or may not have been appended. You can safely repeat the call, because
     * it appends at most once. If it then fails with a conflict, read the key to see which writer won.
     *
     * @param version from a read of the key, a {@link KeyAppendResult}, or an ETag of the HTTP API without its quotes
     * @return a future that fails with a {@link KeyConflictException} if the key has another version, with an
     *     UnsupportedVersionException unless the cluster is Braid with {@code metadata.version} 16 or later, or with one
     *     of the errors listed in the {@linkplain Producer class description}
     * @throws IllegalStateException if the producer is closed, is not idempotent, or does not use {@link Acks#ALL}
     * @throws IllegalArgumentException if {@code version} is malformed
     */
    public CompletableFuture<KeyAppendResult> sendIfVersionIs(String version, ProducerRecord<K, V> record) {
        return sendIfVersionIs(version, List.of(record));
    }

    /**
     * Like {@link #sendIfVersionIs(String, ProducerRecord)}, but appends several records with the same topic and key
     * atomically. Together they must fit within {@code maxRequestBytes} and the topic's {@code max.message.bytes}.
     *
     * @throws IllegalArgumentException if {@code version} is malformed or {@code records} is empty
     */
    public CompletableFuture<KeyAppendResult> sendIfVersionIs(String version, List<ProducerRecord<K, V>> records) {
        return sendToKey(Optional.of(KeyVersion.parse(version)), records);
    }

    /**
     * Like {@link #sendIfVersionIs(String, ProducerRecord)}, but requires that the key has no committed record. A
     * tombstone counts as a record until compaction removes it. If {@code key.partitioner} was set after the topic's
     * creation, the producer first reads the key, and so also needs permission to read.
     */
    public CompletableFuture<KeyAppendResult> sendIfAbsent(ProducerRecord<K, V> record) {
        return sendIfAbsent(List.of(record));
    }

    /** Like {@link #sendIfAbsent(ProducerRecord)}, but appends several records with the same topic and key atomically. */
    public CompletableFuture<KeyAppendResult> sendIfAbsent(List<ProducerRecord<K, V>> records) {
        return sendToKey(Optional.empty(), records);
    }

    /** Like {@link #sendAtomically(String, List)} with a random id, so only the producer's own retries are recognized. */
    public CompletableFuture<AtomicAppendResult> sendAtomically(List<KeyChange<K, V>> changes) {
        return sendAtomically(UUID.randomUUID().toString(), changes);
    }

    /**
     * Appends to up to 100 keys in any topics, and stores either all records or none. Each key can have a condition. The broker
     * places the keys by the topic's {@code key.partitioner}, so the producer's partitioner and compression do not apply.
     *
     * <p>Atomic appends run concurrently, and are not ordered with each other or with other sends. The producer retries for
     * {@code requestTimeout}. After a TimeoutException, the records may or may not have been appended. For a day, you can repeat the
     * call with the same id and records from any producer of the same user, and receive the first result.
     *
     * @param id identifies the command, with up to 255 characters, like an {@code Idempotency-Key} of the HTTP API
     * @return a future that fails with a {@link KeyConflictException} for the first key whose condition is not met, with a
     *     DuplicateResourceException if the id has stored other records in one of the topics, with an UnsupportedVersionException
     *     unless the cluster is Braid with {@code metadata.version} 17 or later, or with one of the errors listed in the
     *     {@linkplain Producer class description}
     * @throws IllegalStateException if the producer is closed
     */
    @SuppressWarnings("FutureReturnValueIgnored") // the stages complete the result
    public CompletableFuture<AtomicAppendResult> sendAtomically(String id, List<KeyChange<K, V>> changes) {
        checkOpen();
        List<List<ProducerRecord<K, V>>> records = changes.stream()
                .map(change -> change.records.stream().map(interceptors::onSend).toList())
                .toList();
        CompletableFuture<AtomicAppendResult> outcome = new CompletableFuture<>();
        CompletableFuture<AtomicAppendResult> result = new CompletableFuture<>();
        CompletableFuture<Void> reported = new CompletableFuture<>();
        Futures.forward(
                        outcome.whenComplete((written, failure) -> {
                            for (int i = 0; i < records.size(); i++) {
                                intercept(
                                        records.get(i),
                                        failure == null ? written.keys().get(i).records() : null,
                                        failure);
                            }
                        }),
                        result)
                .whenComplete((written, failure) -> reported.complete(null));
        try {
            AtomicAppendCall call = AtomicAppendCall.of(Objects.requireNonNull(id, "id"), changes, records, encoder);
            keyAppends.track(call.sizeBytes(), reported);
            Futures.forward(call.send(cluster), outcome);
        } catch (InterruptedException e) {
            outcome.completeExceptionally(new InterruptException(e));
        } catch (RuntimeException e) {
            outcome.completeExceptionally(e);
        }
        return result;
    }

    /** Reports the result of records to the interceptors. {@code written} is null after a failure. */
    private void intercept(List<ProducerRecord<K, V>> records, List<RecordMetadata> written, Throwable failure) {
        for (int i = 0; i < records.size(); i++) {
            interceptors
                    .before((metadata, cause) -> {}, records.get(i))
                    .onCompletion(failure == null ? written.get(i) : null, (Exception) failure);
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the stage completes the result
    private CompletableFuture<KeyAppendResult> sendToKey(
            Optional<KeyVersion> expected, List<ProducerRecord<K, V>> given) {
        checkConditional(given);
        List<ProducerRecord<K, V>> records =
                given.stream().map(interceptors::onSend).toList();
        CompletableFuture<KeyAppendResult> outcome = new CompletableFuture<>();
        CompletableFuture<KeyAppendResult> result = new CompletableFuture<>();
        CompletableFuture<KeyAppendResult> intercepted = outcome.whenComplete(
                (written, failure) -> intercept(records, failure == null ? written.records() : null, failure));
        Futures.forward(intercepted, result);
        try {
            KeyBatch batch = KeyBatch.of(records, encoder, config.compression());
            topics.get(
                    batch.topic(),
                    batch.partition().orElse(-1),
                    config.maxBlock().toNanos());
            conditions.check(config.maxBlock().toNanos());
            keyAppends.submit(batch, expected, outcome);
        } catch (InterruptedException e) {
            outcome.completeExceptionally(new InterruptException(e));
        } catch (RuntimeException e) {
            outcome.completeExceptionally(e);
        }
        return result;
    }

    private void checkConditional(List<ProducerRecord<K, V>> records) {
        checkOpen();
        if (config.acks() != Acks.ALL) {
            throw new IllegalStateException("a conditional append requires acks ALL, not " + config.acks());
        }
        if (!config.idempotent()) {
            throw new IllegalStateException("a conditional append requires idempotence");
        }
        if (records.isEmpty()) {
            throw new IllegalArgumentException("a conditional append requires at least one record");
        }
    }

    private static ConditionOf endingAt(long end) {
        if (end < 0) {
            throw new IllegalArgumentException("the end offset must not be negative: " + end);
        }
        return records -> new BatchCondition.EndsAt(end);
    }

    /** Derives the condition of a batch from its serialized records. May block. */
    @FunctionalInterface
    interface ConditionOf {
        BatchCondition of(List<SharedAccumulator.Append> records) throws InterruptedException;
    }

    /** Sends records as one batch with a condition. */
    void sendTogether(ConditionOf condition, List<ProducerRecord<K, V>> given, SendCallback callback) {
        checkConditional(given);
        List<ProducerRecord<K, V>> records =
                given.stream().map(interceptors::onSend).toList();
        List<SendCallback> listeners = records.stream()
                .map(record -> interceptors.before(callback, record))
                .toList();
        try {
            appendTogether(condition, records, listeners);
        } catch (InterruptedException e) {
            reject(listeners, new InterruptException(e));
        } catch (RuntimeException e) {
            reject(listeners, e);
        }
    }

    /** Reports records that have not reached a batch. They also fail the open transaction, which would otherwise commit without them. */
    private void reject(List<SendCallback> listeners, RuntimeException cause) {
        try {
            transactions.ifPresent(open -> cluster.eventLoop().execute(() -> open.onRejected(cause)));
        } catch (RejectedExecutionException e) {
            // The producer is closed, so it commits nothing.
        }
        listeners.forEach(listener -> listener.onCompletion(null, cause));
    }

    private void appendTogether(
            ConditionOf conditionOf, List<ProducerRecord<K, V>> records, List<SendCallback> listeners)
            throws InterruptedException {
        long maxBlockNs = config.maxBlock().toNanos();
        List<SharedAccumulator.Append> appends = new ArrayList<>(records.size());
        long bytes = 0;
        for (ProducerRecord<K, V> record : records) {
            TopicState topic = topics.get(record.topic(), record.partition().orElse(-1), maxBlockNs);
            byte[] key = encoder.key(record);
            byte[] value = encoder.value(record);
            bytes += encoder.sizeOf(record, key, value);
            appends.add(new SharedAccumulator.Append(
                    topic,
                    encoder.requiredPartition(record, topic, key),
                    record.timestampMs().orElseGet(System::currentTimeMillis),
                    key,
                    value,
                    record.headers(),
                    listeners.get(appends.size())));
        }
        if (appends.stream()
                        .map(SharedAccumulator.Append::partitionKey)
                        .distinct()
                        .count()
                > 1) {
            throw new IllegalArgumentException("the records of a conditional append must all belong to one partition");
        }
        encoder.checkSize(bytes);
        conditions.check(maxBlockNs);
        BatchCondition condition = conditionOf.of(appends);
        Function<Accumulator, Accumulator.Appended> attempt =
                accumulator -> accumulator.appendAt(condition, appends, SharedAccumulator.CLOCK);
        if (shared.whenThereIsMemory(attempt, 0, () -> {}) == Accumulator.Appended.NO_MEMORY) {
            awaitMemory(attempt);
        }
        sender.wake();
    }

    @SuppressWarnings("ReferenceEquality") // the same instance means that the record is unchanged
    private void doSend(ProducerRecord<K, V> given, SendCallback callback) {
        checkOpen();
        ProducerRecord<K, V> record = given;
        SendCallback listener = callback;
        if (!interceptors.isEmpty()) {
            record = interceptors.onSend(given);
            listener = interceptors.before(callback, record);
        }
        try {
            append(record, listener);
        } catch (InterruptedException e) {
            reject(List.of(listener), new InterruptException(e));
        } catch (RuntimeException e) {
            reject(List.of(listener), e);
        }
    }

    private void append(ProducerRecord<K, V> record, SendCallback listener) throws InterruptedException {
        long maxBlockNs = config.maxBlock().toNanos();
        TopicState topic = topics.get(record.topic(), record.partition().orElse(-1), maxBlockNs);
        byte[] key = encoder.key(record);
        byte[] value = encoder.value(record);
        encoder.checkSize(encoder.sizeOf(record, key, value));
        int partition = encoder.partition(record, topic, key);
        long timestamp = record.timestampMs().orElseGet(System::currentTimeMillis);
        Accumulator.Appended appended =
                shared.append(topic, partition, timestamp, key, value, record.headers(), listener);
        if (appended == Accumulator.Appended.NO_MEMORY) {
            appended = awaitMemory(accumulator -> accumulator.append(
                    topic, partition, timestamp, key, value, record.headers(), listener, SharedAccumulator.CLOCK));
        }
        if (appended == Accumulator.Appended.SEND) {
            sender.wake();
        }
    }

    private Accumulator.Appended awaitMemory(Function<Accumulator, Accumulator.Appended> attempt)
            throws InterruptedException {
        long startNs = System.nanoTime();
        long maxWaitNs =
                cluster.eventLoop().inEventLoop() ? 0 : config.maxBlock().toNanos();
        Accumulator.Appended appended = shared.whenThereIsMemory(attempt, maxWaitNs, this::onNoMemory);
        metrics.onBlocked(System.nanoTime() - startNs);
        if (appended == Accumulator.Appended.NO_MEMORY) {
            throw new BufferFullException("no buffer memory became available within " + config.maxBlock()
                    + ", bufferBytes=" + config.bufferBytes());
        }
        return appended;
    }

    private void onNoMemory() {
        checkOpen();
        sender.wake();
    }

    private void checkOpen() {
        if (closed) {
            throw new IllegalStateException("the producer is closed");
        }
    }

    // ---- flush and close

    /**
     * Makes all buffered records ready to send immediately, regardless of linger. The future completes on the event
     * loop once every record sent before this call has completed and its callback has run. It never fails, because each
     * record reports its own result.
     */
    public CompletableFuture<Void> flushAsync() {
        Flush flush = new Flush(shared.flush(), new CompletableFuture<>());
        flushes.add(flush);
        sender.wake();
        cluster.eventLoop().execute(this::checkFlushes);
        return CompletableFuture.allOf(flush.done(), keyAppends.flushed());
    }

    /**
     * Calls {@link #flushAsync} and blocks until it completes, for at most {@code deliveryTimeout} plus the request
     * timeout.
     *
     * @throws InterruptException if the thread is interrupted; its interrupt status is restored, and the records
     *     are still sent
     * @throws IllegalStateException if called from a callback, where it would deadlock
     */
    public void flush() {
        if (cluster.eventLoop().inEventLoop()) {
            throw new IllegalStateException(
                    "flush must not be called on the client's event loop, for example from a callback");
        }
        await(flushAsync(), config.deliveryTimeout().plus(config.client().requestTimeout()));
    }

    private boolean await(CompletableFuture<Void> future, Duration limit) {
        try {
            future.get(limit.toNanos(), TimeUnit.NANOSECONDS);
            return true;
        } catch (InterruptedException e) {
            throw new InterruptException(e);
        } catch (ExecutionException e) {
            throw new IllegalStateException(e.getCause());
        } catch (java.util.concurrent.TimeoutException e) {
            return false;
        }
    }

    private void checkFlushes() {
        for (Flush flush : List.copyOf(flushes)) {
            if (shared.call(accumulator -> accumulator.flushed(flush.upTo())) && flushes.remove(flush)) {
                flush.done().complete(null);
            }
        }
    }

    /** Calls {@link #close(Duration)} with {@code deliveryTimeout} as the limit. */
    @Override
    public void close() {
        close(config.deliveryTimeout());
    }

    /**
     * Closes the producer. It stops accepting records and blocks for up to {@code limit} until all outstanding records
     * have completed. Records that are still unacknowledged then fail with an IllegalStateException. If called from a
     * callback, this method does not block. Further calls have no effect.
     *
     * @return true if every record was acknowledged or failed within the limit
     * @throws InterruptException if the thread is interrupted while blocked; the producer is still closed
     */
    public boolean close(Duration limit) {
        if (closed) {
            return true;
        }
        closed = true;
        boolean inEventLoop = cluster.eventLoop().inEventLoop();
        try {
            CompletableFuture<Void> flushed = flushAsync();
            return inEventLoop ? flushed.isDone() : await(flushed, limit);
        } finally {
            CompletableFuture<Void> ended = new CompletableFuture<>();
            cluster.eventLoop().execute(() -> {
                transactions.ifPresent(Transactions::close);
                sender.close();
                keyAppends.close();
                checkFlushes();
                ended.complete(null);
            });
            cluster.close();
            metrics.close();
            if (!inEventLoop) {
                awaitEnd(ended);
            }
        }
    }

    private static void awaitEnd(CompletableFuture<Void> ended) {
        try {
            ended.get(5, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | java.util.concurrent.TimeoutException e) {
            log.warn("event loop did not finish closing the producer", e);
        }
    }

    // ---- metadata

    /**
     * Fetches the metadata of topics in advance, thousands per request, and returns immediately. Otherwise, the first
     * send to each topic blocks for a round trip to a broker. As with a send, missing topics are created if automatic
     * creation is allowed. If the topics exceed their share of the heap, the producer forgets idle ones.
     *
     * @return a future that completes on the event loop when all topics are known. It fails with the first error: a
     *     TimeoutException after {@code maxBlock}, or the error that a send to the topic would report. The other topics
     *     are still fetched, and it is safe to retry.
     * @throws IllegalStateException if the producer is closed
     */
    public CompletableFuture<Void> prepare(Collection<String> names) {
        checkOpen();
        return topics.prepare(List.copyOf(names), config.maxBlock().toNanos());
    }

    /**
     * Returns the number of partitions of a topic. Blocks for up to {@code maxBlock} if the topic's metadata has to be
     * fetched.
     *
     * @throws TimeoutException if the metadata is not available in time; it is safe to retry
     * @throws InterruptException if the thread is interrupted; its interrupt status is restored
     */
    public int partitionCount(String topic) {
        try {
            return topics.get(topic, -1, config.maxBlock().toNanos()).route().partitionCount();
        } catch (InterruptedException e) {
            throw new InterruptException(e);
        }
    }

    /** Returns the memory used by buffered records, in bytes. */
    public long bufferedBytes() {
        return shared.call(Accumulator::usedBytes);
    }

    /** Returns the producer's current routing table. Beyond 20,000 topics, calling this method costs about 200 bytes of heap per topic. */
    public RoutingTable routing() {
        return shared.call(accumulator -> accumulator.topics().addPacked(cluster.routing()));
    }
}
