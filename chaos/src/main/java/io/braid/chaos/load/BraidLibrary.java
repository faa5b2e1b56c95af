package io.braid.chaos.load;

import io.braid.client.ClientConfig;
import io.braid.client.consumer.Consumer;
import io.braid.client.consumer.ConsumerBuilder;
import io.braid.client.consumer.Deserializer;
import io.braid.client.consumer.OffsetReset;
import io.braid.client.consumer.group.GroupProtocol;
import io.braid.client.producer.Producer;
import io.braid.client.producer.ProducerBuilder;
import io.braid.client.producer.Serializer;
import io.braid.perf.measure.Brokers;
import io.braid.perf.measure.LoadConsumer;
import io.braid.perf.measure.LoadProducer;
import java.time.Duration;

/**
 * Creates Braid's native clients, which share the process's event loop. As with kafka-clients, the delivery timeout is
 * long, because an expired record has an unknown outcome and cannot be checked.
 */
final class BraidLibrary implements ClientLibrary {
    /** Creates consumers that fetch each partition by its offset. */
    static final BraidLibrary FETCHING = new BraidLibrary(false);

    /** Creates consumers that scan every topic. A scan requires a reset policy, so a lost position appears as a backward jump. */
    static final BraidLibrary SCANNING = new BraidLibrary(true);

    private static final Duration REQUEST = Duration.ofSeconds(8);
    private static final Duration COMMIT = Duration.ofSeconds(10);
    private static final Duration SESSION = Duration.ofSeconds(6);

    private final boolean scans;

    private BraidLibrary(boolean scans) {
        this.scans = scans;
    }

    @Override
    public LoadProducer producer(LoadPlan plan, String name) {
        return LoadProducer.of(writing(plan.brokers(), name).build());
    }

    @Override
    public LoadConsumer reader(LoadPlan plan, String name) {
        return LoadConsumer.of(reading(plan.brokers(), name).build());
    }

    @Override
    public LoadConsumer member(LoadPlan plan, String name, String group, String protocol, boolean leaves) {
        return LoadConsumer.of(
                joining(plan.brokers(), name, group, protocol, leaves).build());
    }

    static ProducerBuilder<byte[], byte[]> writing(Brokers brokers, String name) {
        return Producer.builder(brokers.bootstrap(), Serializer.bytes(), Serializer.bytes())
                .client(client -> common(client, brokers, name))
                .deliveryTimeout(Duration.ofMinutes(15))
                .maxBlock(Duration.ofSeconds(10));
    }

    ConsumerBuilder<byte[], byte[]> joining(
            Brokers brokers, String name, String group, String protocol, boolean leaves) {
        return reading(brokers, name).offsetReset(OffsetReset.earliest()).group(group, settings -> settings.protocol(
                        protocol.equals("classic") ? GroupProtocol.CLASSIC : GroupProtocol.CONSUMER)
                .sessionTimeout(SESSION)
                .heartbeatInterval(Duration.ofSeconds(1))
                .operationTimeout(COMMIT)
                .leaveOnClose(leaves));
    }

    private ConsumerBuilder<byte[], byte[]> reading(Brokers brokers, String name) {
        return Consumer.builder(brokers.bootstrap(), Deserializer.bytes(), Deserializer.bytes())
                .client(client -> common(client, brokers, name))
                .autoCommit(false)
                .scanThreshold(scans ? 1 : Integer.MAX_VALUE)
                .offsetReset(scans ? OffsetReset.earliest() : OffsetReset.none())
                .maxPollRecords(2000)
                .apiTimeout(Duration.ofSeconds(15));
    }

    private static void common(ClientConfig.Builder client, Brokers brokers, String name) {
        brokers.applyTo(client);
        client.clientId(name)
                .requestTimeout(REQUEST)
                .metadataMaxAge(Duration.ofSeconds(10))
                .reconnectBackoff(Duration.ofMillis(50), Duration.ofMillis(500));
    }
}
