package io.braid.perf.routing;

import io.braid.client.ClientConfig;
import io.braid.client.producer.Producer;
import io.braid.client.producer.ProducerBuilder;
import io.braid.client.producer.ProducerRecord;
import io.braid.client.producer.Serializer;
import io.braid.perf.measure.Driver;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** A producer for one routing mode, and the workloads measured with it. Used by one thread; blocks. */
final class RoutingClient implements AutoCloseable {
    private static final int BATCH_BYTES = 128 << 10;
    private static final int REQUEST_BYTES = 1 << 20;
    private static final Duration CLOSE = Duration.ofSeconds(30);

    private final RoutingCluster cluster;
    private final Load load;
    private final Producer<byte[], byte[]> producer;

    RoutingClient(RoutingCluster cluster, Load load, Producer<byte[], byte[]> producer) {
        this.cluster = cluster;
        this.load = load;
        this.producer = producer;
    }

    /**
     * The parameters of a workload.
     *
     * @param rate the records per second of the fixed-rate workload
     * @param size the value size in bytes
     */
    record Load(int partitions, int rate, int size) {}

    /** An action on the cluster while records are being sent. */
    interface ClusterAction {
        void make() throws IOException, InterruptedException;
    }

    /** Creates a client for sending single records at a fixed rate. */
    static RoutingClient steady(RoutingCluster cluster, RoutingMode strategy, Load load) {
        return new RoutingClient(
                cluster, load, builder(cluster, strategy, client -> {}).build());
    }

    /** Creates a client for sending large batches at full speed. */
    static RoutingClient bulk(RoutingCluster cluster, RoutingMode strategy, Load load) {
        return new RoutingClient(
                cluster,
                load,
                builder(cluster, strategy, client -> {})
                        .batchBytes(BATCH_BYTES)
                        .maxRequestBytes(REQUEST_BYTES)
                        .linger(Duration.ofMillis(5))
                        .build());
    }

    /** Returns a producer builder whose client finds leaders in the given mode. */
    static ProducerBuilder<byte[], byte[]> builder(
            RoutingCluster cluster, RoutingMode mode, Consumer<ClientConfig.Builder> overrides) {
        String bootstrap = mode == RoutingMode.GATEWAY ? cluster.gateway() : cluster.bootstrap();
        return Producer.builder(bootstrap, Serializer.bytes(), Serializer.bytes())
                .client(client ->
                        overrides.accept(client.watch(mode == RoutingMode.WATCH).clientId("routing-" + mode.text())));
    }

    /** Sends records at a fixed rate while the action runs. */
    SteadyLoad during(ClusterAction happening) throws IOException, InterruptedException {
        SteadyLoad sending = new SteadyLoad(producer, cluster.topic(), load.partitions(), load.rate(), load.size());
        try (Driver sender = new Driver()) {
            sender.repeat("routing-load", number -> sending.send((int) number));
            happening.make();
            sender.throwIfFailed();
        }
        producer.flush();
        return sending;
    }

    /** Returns the throughput in 10^6 bytes per second, from the first send to the last acknowledgment. */
    double mbPerS(int seconds) {
        byte[] value = new byte[load.size()];
        long startNs = System.nanoTime();
        long endNs = startNs + TimeUnit.SECONDS.toNanos(seconds);
        long records = 0;
        while (System.nanoTime() - endNs < 0) {
            int partition = (int) (records++ % load.partitions());
            var unused = producer.send(new ProducerRecord<>(cluster.topic(), partition, null, value));
        }
        producer.flush();
        return records * load.size() * 1e3 / (System.nanoTime() - startNs);
    }

    @Override
    public void close() {
        producer.close(CLOSE);
    }
}
