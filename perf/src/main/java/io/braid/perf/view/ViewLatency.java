package io.braid.perf.view;

import io.braid.perf.measure.Brokers;
import io.braid.perf.measure.LatencyRecorder;
import io.braid.perf.measure.ResultLine;
import io.braid.perf.measure.UsageWindow;
import io.braid.perf.measure.Wait;
import io.braid.perf.measure.load.ClientKind;
import io.braid.perf.measure.load.Feed;
import io.braid.perf.measure.load.FixedSchedule;
import io.braid.perf.measure.load.GroupMember;
import io.braid.perf.measure.load.KafkaLoadConsumer;
import io.braid.perf.measure.load.LoadConsumer;
import io.braid.perf.measure.load.LoadProducer;
import io.braid.perf.measure.load.LoadTopics;
import io.braid.perf.measure.load.ProducerSettings;
import io.braid.perf.measure.load.RecordValues;
import io.braid.perf.measure.load.SendFailures;
import io.braid.perf.measure.load.SendLatencies;
import io.braid.perf.nodes.LocalCluster;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.IntSupplier;
import java.util.stream.IntStream;

/**
 * Measures the latency from the scheduled write of records to many topics until a group reads them through the view.
 * Used once, by one thread; a second thread consumes.
 */
final class ViewLatency {
    /** The number of topics to write to, limited because the producer first fetches the metadata of each. */
    private static final int TOPICS = 200;

    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final LatencyRecorder took = new LatencyRecorder();
    private final SendFailures failures = new SendFailures();
    private volatile long firstTimed = Long.MAX_VALUE;

    /** Writes at a fixed rate and adds the latency percentiles to the line, ignoring the first third of the records. */
    void run(LocalCluster node, String view, LoadTopics topics, int size, int rate, int seconds, ResultLine line) {
        long all = (long) rate * seconds;
        long warmUp = all / 3;
        int used = Math.min(TOPICS, topics.topics());
        int[] chosen = IntStream.range(0, used)
                .map(i -> (int) ((long) i * topics.topics() / used))
                .toArray();
        IntSupplier turn = Feed.roundRobin(used);
        ProducerSettings settings = ProducerSettings.of(node.brokers()).with("linger.ms", 0);
        try (GroupMember reader = new GroupMember(view, () -> subscribe(node.brokers(), view), this::onRecord);
                LoadProducer producer = ClientKind.KAFKA.producer(settings)) {
            IntStream.of(chosen).forEach(topic -> producer.partitionCount(topics.topic(topic)));
            Feed feed = new Feed(producer, topics, size, () -> chosen[turn.getAsInt()], failures);
            Wait.orFail("the group has received no probe record", TIMEOUT, 50, () -> {
                reader.throwIfFailed();
                feed.send(1);
                return reader.hasReceived();
            });
            firstTimed = feed.sent() + warmUp;
            UsageWindow window = UsageWindow.start(node.pids());
            feed.onSchedule(new FixedSchedule(System.nanoTime(), rate), 0, all, new SendLatencies());
            producer.flush();
            failures.throwIfAny("a send failed");
            Wait.forNone("records are missing", TIMEOUT, 5, () -> {
                reader.throwIfFailed();
                return all - warmUp - took.count();
            });
            window.stop().putInto(line, all, all * size);
            took.putInto(line, "");
        }
    }

    private static LoadConsumer subscribe(Brokers brokers, String view) {
        var consumer = brokers.consumer(Map.of("group.id", "views-latency", "auto.offset.reset", "latest"));
        consumer.subscribe(List.of(view));
        return new KafkaLoadConsumer(consumer, true);
    }

    private void onRecord(String topic, int partition, long offset, byte[] value) {
        if (RecordValues.sequence(value) >= firstTimed) {
            took.record(System.nanoTime() - RecordValues.timeNs(value));
        }
    }
}
