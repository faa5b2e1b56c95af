package io.braid.perf.groups;

import io.braid.perf.measure.OneOf;
import io.braid.perf.measure.ResultLine;
import io.braid.perf.measure.UsageWindow;
import io.braid.perf.measure.load.ClientMetrics;
import io.braid.perf.measure.load.ClusterBenchmark;
import io.braid.perf.measure.load.GroupMember;
import io.braid.perf.measure.load.KafkaLoadConsumer;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code braid perf groups rebalance}: measures rebalance time. */
@Command(
        name = "rebalance",
        description = "Measure rebalance time when all members join, when one more joins, and when one leaves. Also"
                + " reports broker CPU while the group is stable.")
final class RebalanceCommand extends ClusterBenchmark {
    private static final long LIMIT_MS = 180_000;

    @Option(names = "--members", description = "Initial members.")
    private int members = 20;

    @Option(names = "--partitions", description = "Partitions of the subscribed topic.")
    private int partitions = 1_000;

    @OneOf({"consumer", "classic"})
    @Option(names = "--protocol", paramLabel = "consumer|classic", description = "Group protocol; consumer is KIP-848.")
    private String protocol = "consumer";

    @Option(names = "--seconds", description = "Time to observe the stable group.")
    private int seconds = 10;

    private final List<Member> group = new ArrayList<>();
    private AssignmentTracker shares;
    private String topic;

    @Override
    protected void run() throws Exception {
        require(partitions > members, "--partitions must exceed --members");
        ResultLine line = line("groups-rebalance")
                .put("members", members)
                .put("partitions", partitions)
                .put("protocol", protocol);
        topic = createTopic(partitions);
        shares = new AssignmentTracker(partitions);
        defer(() -> group.forEach(Member::leave));
        rebalance(line);
        print(line);
    }

    private void rebalance(ResultLine line) throws InterruptedException, IOException {
        long startedNs = System.nanoTime();
        for (int i = 0; i < members; i++) {
            join(i);
        }
        line.put("joinMs", settled(startedNs, "all members to join"));

        UsageWindow window = UsageWindow.start(cluster.pids());
        double before = heartbeats();
        TimeUnit.SECONDS.sleep(seconds);
        UsageWindow.Usage usage = window.stop();
        line.put("heartbeatsPerS", (heartbeats() - before) / usage.seconds()).put("idleCpuPercent", usage.cpuPercent());

        startedNs = System.nanoTime();
        join(members);
        line.put("oneJoinsMs", settled(startedNs, "one more member to join"));

        startedNs = System.nanoTime();
        group.remove(0).leave();
        line.put("oneLeavesMs", settled(startedNs, "one member to leave"));
    }

    private void join(int member) {
        Map<String, Object> settings = new HashMap<>(Map.of("group.id", topic, "group.protocol", protocol));
        settings.putAll(Map.of("enable.auto.commit", false, "auto.offset.reset", "earliest"));
        group.add(new Member(member, cluster.brokers().consumer(settings)));
    }

    private double settled(long startedNs, String description) throws IOException {
        boolean good = shares.awaitSettled(LIMIT_MS);
        group.forEach(member -> member.thread.throwIfFailed());
        if (!good) {
            throw new IOException("timed out after " + LIMIT_MS / 1000 + " s waiting for " + description);
        }
        return (System.nanoTime() - startedNs) / 1e6;
    }

    private double heartbeats() {
        return group.stream()
                .mapToDouble(member -> ClientMetrics.value(member.consumer.metrics(), "heartbeat-total"))
                .sum();
    }

    /** A member that reports its assignment. It fetches no records, so that the broker does only group work. */
    private final class Member implements ConsumerRebalanceListener {
        private final int number;
        private final KafkaConsumer<byte[], byte[]> consumer;
        private final GroupMember thread;

        Member(int number, KafkaConsumer<byte[], byte[]> consumer) {
            this.number = number;
            this.consumer = consumer;
            shares.enter(number);
            consumer.subscribe(List.of(topic), this);
            thread = new GroupMember(
                    topic, () -> new KafkaLoadConsumer(consumer, true), (name, partition, offset, value) -> {});
        }

        @Override
        public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
            consumer.pause(partitions);
            shares.add(
                    number, partitions.stream().map(TopicPartition::partition).toList());
        }

        @Override
        public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
            shares.remove(
                    number, partitions.stream().map(TopicPartition::partition).toList());
        }

        /** Leaves the group, and waits for the consumer to close. */
        void leave() {
            consumer.wakeup();
            thread.close();
            shares.leave(number);
        }
    }
}
