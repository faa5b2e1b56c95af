package io.braid.perf.measure.load;

import io.braid.client.consumer.Consumer;
import io.braid.client.consumer.Deserializer;
import io.braid.client.consumer.OffsetReset;
import io.braid.client.consumer.RebalanceListener;
import io.braid.perf.measure.Brokers;
import io.braid.perf.measure.Driver;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.WakeupException;

/**
 * A member of a consumer group that polls on a dedicated thread. It has its library's default settings, except that it
 * starts at the earliest offsets. Thread-safe.
 */
public final class GroupMember implements AutoCloseable {
    private static final Duration POLL = Duration.ofMillis(200);

    private final Driver driver = new Driver();
    private volatile boolean received;

    /** Starts the member, which calls the visitor on its thread. A single topic that ends with "*" is a pattern. */
    public GroupMember(
            ClientKind client, Brokers brokers, String group, List<String> topics, LoadConsumer.RecordVisitor visitor) {
        this(group, () -> subscribe(client, brokers, group, topics), visitor);
    }

    /** Starts a member with other settings. Its thread calls the supplier. */
    public GroupMember(String group, Supplier<LoadConsumer> subscribed, LoadConsumer.RecordVisitor visitor) {
        driver.start(group + "-member", () -> poll(subscribed.get(), visitor));
    }

    /** Subscribes without the listener of {@link LoadConsumer#subscribe}, which would list every partition. */
    private static LoadConsumer subscribe(ClientKind client, Brokers brokers, String group, List<String> topics) {
        if (client == ClientKind.KAFKA) {
            var consumer = brokers.consumer(Map.of("group.id", group, "auto.offset.reset", "earliest"));
            if (isPattern(topics)) {
                consumer.subscribe(java.util.regex.Pattern.compile(topics.get(0)));
            } else {
                consumer.subscribe(topics);
            }
            return new KafkaLoadConsumer(consumer, true);
        }
        var consumer = Consumer.builder(brokers.bootstrap(), Deserializer.bytes(), Deserializer.bytes())
                .client(brokers::applyTo)
                .group(group)
                .offsetReset(OffsetReset.earliest())
                .build();
        if (isPattern(topics)) {
            consumer.subscribeMatching(topics.get(0), new RebalanceListener() {});
        } else {
            consumer.subscribe(topics);
        }
        return new BraidLoadConsumer(consumer);
    }

    private static boolean isPattern(List<String> topics) {
        return topics.get(0).endsWith("*");
    }

    private void poll(LoadConsumer consumer, LoadConsumer.RecordVisitor visitor) {
        try (consumer) {
            while (!driver.stopping()) {
                if (consumer.poll(POLL, visitor) > 0) {
                    received = true;
                }
            }
        } catch (WakeupException e) {
            // The owner of a kafka-clients consumer has ended its last poll early.
        }
    }

    public boolean hasReceived() {
        return received;
    }

    /** Throws a KafkaException if an error has ended the member. */
    public void throwIfFailed() {
        driver.throwIfFailed();
    }

    /** Leaves the group, and waits until the consumer is closed. */
    @Override
    public void close() {
        driver.close();
    }
}
