package io.braid.client.producer;

import io.braid.client.ClientConfig;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Builds a {@link Producer} or a {@link TransactionalProducer}. See {@link ProducerConfig} for the meaning of each
 * setting. Not thread-safe.
 */
public final class ProducerBuilder<K, V> {
    // The producer reads these settings directly, because ProducerConfig omits them.
    final Serializer<K> keySerializer;
    final Serializer<V> valueSerializer;
    final List<ProducerInterceptor<K, V>> interceptors = new ArrayList<>();
    Partitioner partitioner = Partitioner.byKey();
    MeterRegistry registry = new CompositeMeterRegistry(); // an empty composite registry records nothing
    Duration transactionTimeout = Duration.ofMinutes(1);

    private final ClientConfig.Builder client;
    private Acks acks = Acks.ALL;
    private Optional<Boolean> idempotent = Optional.empty();
    private int retries = Integer.MAX_VALUE;
    private int batchBytes = 64 << 10;
    private int maxRequestBytes = 1 << 20;
    private long bufferBytes = 32 << 20;
    private Duration linger = Duration.ofMillis(5);
    private boolean adaptiveLinger = true;
    private CompressionCodec compression = CompressionCodec.NONE;
    private Duration maxBlock = Duration.ofMinutes(1);
    private Duration deliveryTimeout = Duration.ofMinutes(2);
    private int maxRequestsInFlight = PartitionState.MAX_IN_FLIGHT;

    ProducerBuilder(String bootstrap, Serializer<K> keySerializer, Serializer<V> valueSerializer) {
        this.client = ClientConfig.builder(bootstrap).clientId("braid-producer");
        this.keySerializer = Objects.requireNonNull(keySerializer, "keySerializer");
        this.valueSerializer = Objects.requireNonNull(valueSerializer, "valueSerializer");
    }

    /** Configures the connection to the cluster: client id, timeouts, TLS, authentication and event loop. */
    public ProducerBuilder<K, V> client(Consumer<ClientConfig.Builder> settings) {
        settings.accept(client);
        return this;
    }

    public ProducerBuilder<K, V> acks(Acks wanted) {
        acks = wanted;
        return this;
    }

    /** Turns idempotence on or off. By default, the producer is idempotent if it uses {@link Acks#ALL}. */
    public ProducerBuilder<K, V> idempotent(boolean enabled) {
        idempotent = Optional.of(enabled);
        return this;
    }

    /**
     * Limits the number of times a batch is resent. By default, only {@code deliveryTimeout} limits retries. Setting a
     * limit also disables the metadata watch, which announces leaders before they accept writes and would therefore use
     * up retries on a new topic.
     */
    public ProducerBuilder<K, V> retries(int count) {
        retries = count;
        if (count < Integer.MAX_VALUE) {
            client.watch(false);
        }
        return this;
    }

    public ProducerBuilder<K, V> batchBytes(int bytes) {
        batchBytes = bytes;
        return this;
    }

    public ProducerBuilder<K, V> maxRequestBytes(int bytes) {
        maxRequestBytes = bytes;
        return this;
    }

    public ProducerBuilder<K, V> bufferBytes(long bytes) {
        bufferBytes = bytes;
        return this;
    }

    /** Sets a fixed time for which a batch that is not full waits for more records. Zero sends immediately. */
    public ProducerBuilder<K, V> linger(Duration time) {
        linger = time;
        adaptiveLinger = false;
        return this;
    }

    /**
     * Lets a batch wait for more records only while another request to the same broker is in flight, and for at most
     * the given time. This is the default, with a limit of 5 ms.
     */
    public ProducerBuilder<K, V> adaptiveLinger(Duration most) {
        linger = most;
        adaptiveLinger = true;
        return this;
    }

    public ProducerBuilder<K, V> compression(CompressionCodec codec) {
        compression = codec;
        return this;
    }

    /**
     * Sets how long a send may block waiting for buffer memory or topic metadata. With {@link Duration#ZERO}, the send
     * fails instead of blocking.
     */
    public ProducerBuilder<K, V> maxBlock(Duration limit) {
        maxBlock = limit;
        return this;
    }

    public ProducerBuilder<K, V> deliveryTimeout(Duration limit) {
        deliveryTimeout = limit;
        return this;
    }

    public ProducerBuilder<K, V> maxRequestsInFlight(int count) {
        maxRequestsInFlight = count;
        return this;
    }

    public ProducerBuilder<K, V> partitioner(Partitioner chooser) {
        partitioner = Objects.requireNonNull(chooser, "partitioner");
        return this;
    }

    /** Adds an interceptor. Interceptors are called in the order in which they were added. */
    public ProducerBuilder<K, V> interceptor(ProducerInterceptor<K, V> interceptor) {
        interceptors.add(Objects.requireNonNull(interceptor, "interceptor"));
        return this;
    }

    /**
     * Sets the registry for the producer's metrics. They are named {@code braid.producer.*} and tagged with the client
     * id.
     */
    public ProducerBuilder<K, V> metrics(MeterRegistry meters) {
        registry = Objects.requireNonNull(meters, "metrics");
        return this;
    }

    /**
     * Creates the producer, which connects in the background. This method does not block; an unreachable cluster causes
     * sends to fail.
     *
     * @throws IllegalArgumentException if a setting is out of range
     */
    public Producer<K, V> build() {
        return new Producer<>(this, Optional.empty());
    }

    /**
     * Sets how long a transaction may stay open before the cluster aborts it and fences the producer. Must not exceed
     * the brokers' {@code transaction.max.timeout.ms}.
     */
    public ProducerBuilder<K, V> transactionTimeout(Duration limit) {
        if (limit.toMillis() < 1 || limit.toMillis() > Integer.MAX_VALUE) {
            throw new IllegalArgumentException("transactionTimeout must be between 1 ms and 24 days: " + limit);
        }
        transactionTimeout = limit;
        return this;
    }

    /**
     * Creates a producer that sends all records in transactions. It immediately starts to initialize its transactional
     * id, which fences any earlier producer with the same id and aborts that producer's open transaction.
     *
     * @param transactionalId identifies the producer across restarts; each concurrently running instance of an
     *     application needs its own
     * @throws IllegalArgumentException if a setting is out of range
     */
    public TransactionalProducer<K, V> buildTransactional(String transactionalId) {
        if (transactionalId.isEmpty()) {
            throw new IllegalArgumentException("transactionalId must not be empty");
        }
        if (acks != Acks.ALL) {
            throw new IllegalArgumentException("transactions require acks ALL, not " + acks);
        }
        if (!idempotent.orElse(true)) {
            throw new IllegalArgumentException("transactions require idempotence");
        }
        return new TransactionalProducer<>(new Producer<>(this, Optional.of(transactionalId)));
    }

    /** Returns the current settings, validated as in {@link #build}. */
    public ProducerConfig config() {
        return new ProducerConfig(
                client.build(),
                acks,
                batchBytes,
                maxRequestBytes,
                bufferBytes,
                linger,
                adaptiveLinger,
                compression,
                maxBlock,
                deliveryTimeout,
                maxRequestsInFlight,
                idempotent.orElse(acks == Acks.ALL),
                retries);
    }
}
