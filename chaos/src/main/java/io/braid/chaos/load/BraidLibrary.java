package io.braid.chaos.load;

import io.braid.client.ClientConfig;
import io.braid.client.consumer.Consumer;
import io.braid.client.consumer.ConsumerBuilder;
import io.braid.client.consumer.Deserializer;
import io.braid.client.consumer.OffsetReset;
import io.braid.client.consumer.group.GroupProtocol;
import io.braid.client.producer.Producer;
import io.braid.client.producer.Serializer;
import io.braid.perf.measure.LoadConsumer;
import io.braid.perf.measure.LoadProducer;
import java.time.Duration;

/**
 * Creates Braid's native clients, which share the process's event loop. As with kafka-clients, the delivery timeout is
 * long, because an expired record has an unknown outcome and cannot be checked.
 */
final class BraidLibrary implements ClientLibrary {
    private static final Duration REQUEST = Duration.ofSeconds(8);
    private static final Duration COMMIT = Duration.ofSeconds(10);
    private static final Duration SESSION = Duration.ofSeconds(6);

    @Override
    public LoadProducer producer(LoadPlan plan, String name) {
        return LoadProducer.of(Producer.builder(plan.brokers().bootstrap(), Serializer.bytes(), Serializer.bytes())
                .client(client -> common(client, plan, name))
                .deliveryTimeout(Duration.ofMinutes(15))
                .maxBlock(Duration.ofSeconds(10))
                .build());
    }

    @Override
    public LoadConsumer reader(LoadPlan plan, String name) {
        return LoadConsumer.of(reading(plan, name).build());
    }

    @Override
    public LoadConsumer member(LoadPlan plan, String name, String group, String protocol, boolean leaves) {
        return LoadConsumer.of(reading(plan, name)
                .offsetReset(OffsetReset.earliest())
                .group(group, settings -> settings.protocol(
                                protocol.equals("classic") ? GroupProtocol.CLASSIC : GroupProtocol.CONSUMER)
                        .sessionTimeout(SESSION)
                        .heartbeatInterval(Duration.ofSeconds(1))
                        .operationTimeout(COMMIT)
                        .leaveOnClose(leaves))
                .build());
    }

    private static ConsumerBuilder<byte[], byte[]> reading(LoadPlan plan, String name) {
        return Consumer.builder(plan.brokers().bootstrap(), Deserializer.bytes(), Deserializer.bytes())
                .client(client -> common(client, plan, name))
                .autoCommit(false)
                .offsetReset(OffsetReset.none())
                .maxPollRecords(2000)
                .apiTimeout(Duration.ofSeconds(15));
    }

    private static void common(ClientConfig.Builder client, LoadPlan plan, String name) {
        plan.brokers().applyTo(client);
        client.clientId(name)
                .requestTimeout(REQUEST)
                .metadataMaxAge(Duration.ofSeconds(10))
                .reconnectBackoff(Duration.ofMillis(50), Duration.ofMillis(500));
    }
}
