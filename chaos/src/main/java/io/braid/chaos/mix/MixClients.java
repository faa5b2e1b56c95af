package io.braid.chaos.mix;

import io.braid.chaos.history.HistoryFile;
import io.braid.chaos.history.Op;
import io.braid.chaos.history.Value;
import io.braid.chaos.load.Errors;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** Provides clients, unique record values and the history to the workloads. Thread-safe. */
final class MixClients implements AutoCloseable {
    /** Distinguishes the values of the mix from the other values in a history. */
    private static final int PRODUCER_NUMBER = 61_000;

    /** How a client reaches the cluster. */
    enum Route {
        DIRECT,
        GATEWAY
    }

    private final String direct;
    private final String gateways;
    private final HistoryFile history;
    private final AtomicInteger sequence = new AtomicInteger();
    private volatile boolean stopping;
    private Admin admin;

    MixClients(String direct, String gateways, HistoryFile history) {
        this.direct = direct;
        this.gateways = gateways;
        this.history = history;
    }

    HistoryFile history() {
        return history;
    }

    /** Connects on first use, so that a run without the mix has no additional client. */
    synchronized Admin admin() {
        if (admin == null) {
            admin = Admin.create(settings(
                    "mix-admin", Route.DIRECT, Map.of("request.timeout.ms", 5_000, "default.api.timeout.ms", 10_000)));
        }
        return admin;
    }

    /** Returns a value that is greater than all earlier ones. */
    long nextValue() {
        return Value.of(PRODUCER_NUMBER, sequence.getAndIncrement());
    }

    boolean stopping() {
        return stopping;
    }

    void stop() {
        stopping = true;
    }

    /** Records an error that a client library passed to the workload. An error is not an anomaly. */
    void error(String process, Throwable error) {
        history.note(Op.Note.Kind.ERROR, process, Errors.text(error));
    }

    String bootstrap(Route route) {
        return route == Route.DIRECT ? direct : gateways;
    }

    KafkaProducer<byte[], byte[]> producer(String name, Route route, Map<String, Object> more) {
        Map<String, Object> settings = settings(name, route, more);
        settings.putIfAbsent("max.block.ms", 10_000);
        // A producer re-creates the deleted topics whose metadata it still requests.
        settings.putIfAbsent("metadata.max.idle.ms", 5_000);
        return new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer());
    }

    KafkaConsumer<byte[], byte[]> consumer(String name, Route route, Map<String, Object> more) {
        Map<String, Object> settings = settings(name, route, more);
        settings.putIfAbsent("auto.offset.reset", "none");
        settings.putIfAbsent("allow.auto.create.topics", false);
        settings.putIfAbsent("default.api.timeout.ms", 15_000);
        return new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer());
    }

    KafkaShareConsumer<byte[], byte[]> shareConsumer(String name, Route route, Map<String, Object> more) {
        return new KafkaShareConsumer<>(
                settings(name, route, more), new ByteArrayDeserializer(), new ByteArrayDeserializer());
    }

    private Map<String, Object> settings(String name, Route route, Map<String, Object> more) {
        Map<String, Object> settings = new HashMap<>(Map.of(
                "bootstrap.servers", bootstrap(route),
                "client.id", name,
                "request.timeout.ms", 8_000,
                "metadata.max.age.ms", 10_000,
                "reconnect.backoff.max.ms", 500));
        settings.putAll(more);
        return settings;
    }

    @Override
    public synchronized void close() {
        stop();
        if (admin != null) {
            admin.close(Duration.ZERO);
        }
    }
}
