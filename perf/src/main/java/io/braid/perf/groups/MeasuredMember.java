package io.braid.perf.groups;

import io.braid.perf.measure.ClientMetrics;
import io.braid.perf.measure.Driver;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.WakeupException;

/**
 * A group member that polls and reports its assignment. It fetches no records, so that the broker does only group work.
 * Its thread owns the consumer.
 */
final class MeasuredMember implements ConsumerRebalanceListener {
    private static final Duration POLL = Duration.ofMillis(100);
    private static final Duration LEAVE = Duration.ofSeconds(30);

    private final int number;
    private final AssignmentTracker shares;
    private final KafkaConsumer<byte[], byte[]> consumer;
    private final Driver driver = new Driver();

    /** Starts the member's thread, which joins the group. */
    MeasuredMember(int number, KafkaConsumer<byte[], byte[]> consumer, String topic, AssignmentTracker shares) {
        this.number = number;
        this.shares = shares;
        this.consumer = consumer;
        shares.enter(number);
        driver.start("member-" + number, () -> run(topic));
    }

    private void run(String topic) {
        try (consumer) {
            consumer.subscribe(List.of(topic), this);
            while (!driver.stopping()) {
                consumer.poll(POLL);
            }
        } catch (WakeupException e) {
            // Woken up by leave().
        } finally {
            shares.leave(number);
        }
    }

    @Override
    public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
        consumer.pause(partitions);
        shares.add(number, numbers(partitions));
    }

    @Override
    public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
        shares.remove(number, numbers(partitions));
    }

    private static List<Integer> numbers(Collection<TopicPartition> partitions) {
        return partitions.stream().map(TopicPartition::partition).toList();
    }

    /** Returns the number of heartbeats sent, or NaN if the library has no such metric. */
    double heartbeats() {
        return ClientMetrics.value(consumer.metrics(), "heartbeat-total");
    }

    /** Leaves the group and waits for the consumer to close. */
    void leave() {
        driver.stop();
        consumer.wakeup();
        driver.join(LEAVE);
    }

    void throwIfFailed() {
        driver.throwIfFailed();
    }
}
