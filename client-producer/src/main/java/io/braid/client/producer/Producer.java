package io.braid.client.producer;

import io.braid.client.ClusterClient;
import io.braid.client.network.Backoff;
import io.braid.client.routing.RoutingTable;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.EventLoop;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.errors.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends records to a Braid or Kafka cluster. Thread-safe; made for being shared.
 *
 * <p>By default it is idempotent and waits for all in-sync replicas: within the life of a
 * producer a record that it reports as acknowledged is in its partition exactly once, and records of a partition are in the order
 * in which they were sent by one thread, over retries, lost connections and changes of leaders.
 *
 * <p><b>Failures.</b> Whatever may pass is tried again until {@code deliveryTimeout}; what reaches the caller is final for the
 * producer:
 *
 * <table>
 * <caption>How a send can fail</caption>
 * <tr><th>exception</th><th>when</th><th>is it safe to send again?</th></tr>
 * <tr><td>{@link BufferFullException}</td><td>no memory within {@code maxBlock}</td><td>yes: nothing was sent</td></tr>
 * <tr><td>TimeoutException, "not known after"</td><td>the topic, or the partition, was not known within {@code maxBlock}</td>
 *     <td>yes</td></tr>
 * <tr><td>TimeoutException, "not acknowledged within"</td><td>{@code deliveryTimeout} is over</td><td>not known: the record may
 *     be in the partition or not; sent again it may be there twice, and after later ones</td></tr>
 * <tr><td>a RetriableException, such as DisconnectException</td><td>{@link ProducerBuilder#retries} is set and exhausted</td>
 *     <td>not known, as with a timeout</td></tr>
 * <tr><td>SerializationException</td><td>a serializer or the partitioner failed</td><td>nothing was sent, but it would fail
 *     again</td></tr>
 * <tr><td>RecordTooLargeException</td><td>the record is above {@code maxRequestBytes}, or alone above what its topic
 *     takes</td><td>nothing was appended, but it would fail again</td></tr>
 * <tr><td>{@link AppendConflictException}</td><td>a {@linkplain #sendIfEndIs condition} does not hold</td><td>nothing was appended, and it
 *     would fail again: read what is new first</td></tr>
 * <tr><td>TopicAuthorizationException, InvalidTopicException, AuthenticationException and their like</td><td>a broker says so</td>
 *     <td>nothing was appended, but it would fail again until that is mended</td></tr>
 * <tr><td>UnknownProducerIdException</td><td>a broker before Kafka 2.5 forgot this producer while an attempt was in doubt</td>
 *     <td>not known, as with a timeout</td></tr>
 * <tr><td>InterruptException</td><td>the thread was interrupted while it waited; its interrupt is set again</td><td>yes</td></tr>
 * <tr><td>IllegalStateException</td><td>the producer was closed: before the send, thrown; with the record under way, as its
 *     outcome</td><td>thrown: nothing was sent; as outcome: not known</td></tr>
 * </table>
 *
 * @param <K> of keys
 * @param <V> of values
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
    private final Conditions conditions;
    private final Sender sender;
    private final ProducerMetrics metrics;
    private final Optional<Transactions> transactions;
    private final Queue<Flush> flushes = new ConcurrentLinkedQueue<>();
    private volatile boolean closed;

    private record Flush(long upTo, CompletableFuture<Void> done) {}

    /** @param transactionalId makes a producer whose records are all sent in transactions */
    Producer(ProducerBuilder<K, V> builder, Optional<String> transactionalId) {
        config = builder.config();
        encoder = new RecordEncoder<>(
                builder.keySerializer(), builder.valueSerializer(), builder.partitioner(), config.maxRequestBytes());
        interceptors = new Interceptors<>(builder.interceptors());
        String clientId = config.client().clientId();
        metrics = new ProducerMetrics(builder.registry(), clientId);
        long chunk = Math.max(MIN_CHUNK_BYTES, Math.min(MAX_CHUNK_BYTES, config.bufferBytes() / CHUNKS_PER_BUFFER));
        BufferPool pool = new BufferPool(PooledByteBufAllocator.DEFAULT, config.bufferBytes(), (int) chunk);
        shared = new SharedAccumulator(new Accumulator(
                settings(config), pool, bound -> ThreadLocalRandom.current().nextInt(bound)));
        if (!config.idempotent()) {
            shared.change(accumulator -> accumulator.identity(ProducerIdentity.ANONYMOUS));
        }
        cluster = ClusterClient.open(config.client());
        topics = new Topics(cluster, shared);
        conditions = new Conditions(cluster);
        Random random = new Random();
        Backoff backoff =
                new Backoff(config.client().retryBackoff(), config.client().retryBackoffMax(), random::nextDouble);
        transactions = transactionalId.map(id -> new Transactions(cluster, shared, id, builder.transactionTimeout()));
        BatchScope scope = transactions.isPresent() ? transactions.get() : BatchScope.NONE;
        Outcomes outcomes = new Outcomes(metrics, scope, this::checkFlushes);
        sender = new Sender(cluster, shared, config, scope, outcomes, metrics, backoff);
        metrics.gauges(clientId, shared::usedBytes, shared::activePartitions);
        cluster.addListener(sender);
        transactions.ifPresent(of -> cluster.eventLoop().execute(() -> of.start(sender)));
    }

    /** Of a producer that has some. */
    Transactions transactions() {
        return transactions.orElseThrow();
    }

    ProducerConfig config() {
        return config;
    }

    /** The client's own thread. */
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
     * A producer in the making, with Kafka's defaults where there are such.
     *
     * @param bootstrap {@code host:port}, several separated by commas
     */
    public static <K, V> ProducerBuilder<K, V> builder(
            String bootstrap, Serializer<K> keySerializer, Serializer<V> valueSerializer) {
        return new ProducerBuilder<>(bootstrap, keySerializer, valueSerializer);
    }

    /**
     * Sends a record, that is, puts it into a batch: returns as soon as that is done, which takes up to {@code maxBlock} when
     * the topic is not known yet or memory is full; on the client's own thread (in callbacks) it never waits.
     *
     * @return completes on the event loop when the record is acknowledged, or has failed as the table above says: it never
     *     throws but for the case below. What hangs on it must not block
     * @throws IllegalStateException when the producer is closed
     */
    public CompletableFuture<RecordMetadata> send(ProducerRecord<K, V> record) {
        SendFuture future = new SendFuture();
        doSend(record, future);
        return future;
    }

    /**
     * As {@link #send(ProducerRecord)}, with less garbage. A failure before the record is in a batch is told on this thread, before
     * the method returns.
     *
     * @throws IllegalStateException when the producer is closed
     */
    public void send(ProducerRecord<K, V> record, SendCallback callback) {
        doSend(record, callback);
    }

    /**
     * Sends a record that is appended only if its partition ends at an offset, that is, if nobody has written there since the caller read up to it. For
     * those who decide by what a partition holds, such as a topic for each order or account: of several writers that decide at the same time one succeeds, and
     * the others read what is new and decide again.
     *
     * <p>The record has to say its partition, by number or key, unless its topic has only one. It is in a batch of its own, and what is sent to the partition
     * after it waits for its outcome. When an answer is lost, the record is sent again as any other, and is a success if it was appended the first time. After
     * a TimeoutException ("not acknowledged within") it is not known whether it was; the same call may then be made again, since it appends at most once: if it fails
     * with a conflict, the record at that offset tells who was first.
     *
     * @param end the offset that the record is to have: that of the last one read plus 1, 0 in an empty partition. Aborted transactions and
     *     the marks that end transactions have offsets too, so use a consumer's position
     * @return fails as the table above says, with an {@link AppendConflictException} when the partition ends elsewhere, and with an
     *     UnsupportedVersionException when not all brokers know conditions: Apache Kafka, and Braid below {@code metadata.version} 8
     * @throws IllegalStateException when the producer is closed, or does not wait for all in-sync replicas
     * @throws IllegalArgumentException when {@code end} is negative
     */
    public CompletableFuture<RecordMetadata> sendIfEndIs(long end, ProducerRecord<K, V> record) {
        SendFuture future = new SendFuture();
        sendTogether(end, List.of(record), future);
        return future;
    }

    /**
     * As {@link #sendIfEndIs(long, ProducerRecord)}, for records of one partition that are appended together, or none of them. They have to fit into {@code
     * maxRequestBytes} and the topic's {@code max.message.bytes}.
     *
     * @throws IllegalArgumentException also when there are no records
     */
    public CompletableFuture<List<RecordMetadata>> sendIfEndIs(long end, List<ProducerRecord<K, V>> records) {
        TogetherFuture future = new TogetherFuture(records.size());
        sendTogether(end, records, future);
        return future;
    }

    private void sendTogether(long end, List<ProducerRecord<K, V>> given, SendCallback callback) {
        if (closed) {
            throw new IllegalStateException("the producer is closed");
        }
        if (config.acks() != Acks.ALL) {
            throw new IllegalStateException("a condition needs acks ALL, not " + config.acks());
        }
        if (!config.idempotent()) {
            throw new IllegalStateException("a conditional append requires idempotence");
        }
        if (end < 0 || given.isEmpty()) {
            throw new IllegalArgumentException(end < 0 ? "no partition ends at " + end : "no records");
        }
        List<ProducerRecord<K, V>> records =
                given.stream().map(interceptors::onSend).toList();
        List<SendCallback> listeners = records.stream()
                .map(record -> interceptors.before(callback, record))
                .toList();
        try {
            appendTogether(end, records, listeners);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            listeners.forEach(listener -> listener.onCompletion(null, new InterruptException(e)));
        } catch (RuntimeException e) {
            listeners.forEach(listener -> listener.onCompletion(null, e));
        }
    }

    private void appendTogether(long end, List<ProducerRecord<K, V>> records, List<SendCallback> listeners)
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
                    encoder.certainPartition(record, topic, key),
                    record.timestampMs().orElseGet(System::currentTimeMillis),
                    key,
                    value,
                    record.headers(),
                    listeners.get(appends.size())));
        }
        if (appends.stream().map(SharedAccumulator.Append::place).distinct().count() > 1) {
            throw new IllegalArgumentException("a condition is about one partition, and these records are for several");
        }
        encoder.checkSize(bytes);
        conditions.check(maxBlockNs);
        if (shared.appendAt(end, appends, 0, () -> {}) == Accumulator.Appended.NO_MEMORY) {
            awaitMemory((maxWaitNs, wake) -> shared.appendAt(end, appends, maxWaitNs, wake));
        }
        sender.wake();
    }

    @SuppressWarnings("ReferenceEquality") // the same record is what "nothing changed" means
    private void doSend(ProducerRecord<K, V> given, SendCallback callback) {
        if (closed) {
            throw new IllegalStateException("the producer is closed");
        }
        ProducerRecord<K, V> record = given;
        SendCallback listener = callback;
        if (!interceptors.isEmpty()) {
            record = interceptors.onSend(given);
            listener = interceptors.before(callback, record);
        }
        try {
            append(record, listener);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            listener.onCompletion(null, new InterruptException(e));
        } catch (RuntimeException e) {
            listener.onCompletion(null, e);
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
            SharedAccumulator.Append waiting =
                    new SharedAccumulator.Append(topic, partition, timestamp, key, value, record.headers(), listener);
            appended = awaitMemory((maxWaitNs, wake) -> shared.append(waiting, maxWaitNs, wake));
        }
        if (appended == Accumulator.Appended.SEND) {
            sender.wake();
        }
    }

    /** An append that waits for memory, at most so long, and wakes who may make some. */
    @FunctionalInterface
    private interface WaitingAppend {
        Accumulator.Appended run(long maxWaitNs, Runnable wake) throws InterruptedException;
    }

    private Accumulator.Appended awaitMemory(WaitingAppend append) throws InterruptedException {
        long startNs = System.nanoTime();
        boolean mayWait = !cluster.eventLoop().inEventLoop();
        Accumulator.Appended appended = append.run(mayWait ? config.maxBlock().toNanos() : 0, this::onNoMemory);
        metrics.onBlocked(System.nanoTime() - startNs);
        if (appended == Accumulator.Appended.NO_MEMORY) {
            throw new BufferFullException(
                    "no room for a record within " + config.maxBlock() + ", bufferBytes=" + config.bufferBytes());
        }
        return appended;
    }

    private void onNoMemory() {
        if (closed) {
            throw new IllegalStateException("the producer is closed");
        }
        sender.wake();
    }

    // ---- flush and close

    /**
     * Sends what was sent before this call without waiting for more. Completes on the event loop when the outcome of all of it is
     * known and its listeners were told; it never fails: each record has its own outcome.
     */
    public CompletableFuture<Void> flushAsync() {
        Flush flush = new Flush(shared.flush(), new CompletableFuture<>());
        flushes.add(flush);
        sender.wake();
        cluster.eventLoop().execute(this::checkFlushes);
        return flush.done();
    }

    /**
     * As {@link #flushAsync}, and waits for it, at most {@code deliveryTimeout} and what an answer takes.
     *
     * @throws InterruptException when the thread is interrupted, which it is then again; what was sent goes on
     * @throws IllegalStateException in a callback: it would wait for itself
     */
    public void flush() {
        if (cluster.eventLoop().inEventLoop()) {
            throw new IllegalStateException("flush must not be called on the client's own thread");
        }
        await(flushAsync(), config.deliveryTimeout().plus(config.client().requestTimeout()));
    }

    private boolean await(CompletableFuture<Void> future, Duration limit) {
        try {
            future.get(limit.toNanos(), TimeUnit.NANOSECONDS);
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptException(e);
        } catch (ExecutionException e) {
            throw new IllegalStateException(e.getCause());
        } catch (java.util.concurrent.TimeoutException e) {
            return false;
        }
    }

    private void checkFlushes() {
        for (Flush flush : List.copyOf(flushes)) {
            if (shared.flushed(flush.upTo()) && flushes.remove(flush)) {
                flush.done().complete(null);
            }
        }
    }

    /** As {@link #close(Duration)} with {@code deliveryTimeout}. */
    @Override
    public void close() {
        close(config.deliveryTimeout());
    }

    /**
     * Takes no more records, waits until those under way are acknowledged, at most {@code limit}, and ends. What is then not
     * acknowledged fails with an IllegalStateException. A second call does nothing. In a callback it does not wait.
     *
     * @return whether everything was acknowledged or had failed before the limit
     * @throws InterruptException when the thread is interrupted while it waits: the producer is closed all the same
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
            log.warn("the client's thread did not take the close", e);
        }
    }

    // ---- what is known

    /**
     * Learns topics in advance, thousands in a request. Without it the first record to each topic waits for an answer of a broker.
     * Topics that do not exist are created where that is allowed, as by a record. Returns at once.
     *
     * @return completes on the event loop when all are known. Fails with the first failure: a TimeoutException after {@code
     *     maxBlock}, or what the topic's records would fail with; the others are learnt all the same, and trying again is safe
     * @throws IllegalStateException when the producer is closed
     */
    public CompletableFuture<Void> prepare(Collection<String> names) {
        if (closed) {
            throw new IllegalStateException("the producer is closed");
        }
        return topics.prepare(new LinkedHashSet<>(names), config.maxBlock().toNanos());
    }

    /** How many partitions a topic has, learning the topic if need be; blocks at most {@code maxBlock}.
     *
     * @throws TimeoutException when it is not known by then; trying again is safe
     * @throws InterruptException when the thread is interrupted, which it is then again
     */
    public int partitionCount(String topic) {
        try {
            return topics.get(topic, -1, config.maxBlock().toNanos()).route().partitionCount();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptException(e);
        }
    }

    /** Memory that records hold, in bytes. */
    public long bufferedBytes() {
        return shared.usedBytes();
    }

    /** The map of the cluster as the producer has it. */
    public RoutingTable routing() {
        return cluster.routing();
    }
}
