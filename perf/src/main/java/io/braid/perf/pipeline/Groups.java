package io.braid.perf.pipeline;

import io.braid.perf.measure.Brokers;
import io.braid.perf.measure.LatencyRecorder;
import io.braid.perf.measure.Wait;
import io.braid.perf.measure.load.ClientKind;
import io.braid.perf.measure.load.Deliveries;
import io.braid.perf.measure.load.GroupMember;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsSpec;
import org.apache.kafka.common.TopicPartition;

/** Consumer groups that each read the same topics. Owned by one thread; blocks. */
final class Groups implements AutoCloseable {
    private static final long POLL_MS = 5;

    private final ClientKind client;
    private final Brokers brokers;
    private final List<String> topics;
    private final int limitSeconds;
    private final Map<String, Deliveries> groups = new LinkedHashMap<>();

    /** In the order of their start, so that the groups alternate. */
    private final Deque<GroupMember> members = new ArrayDeque<>();

    /** Starts all members. */
    Groups(ClientKind client, Brokers brokers, String prefix, List<String> topics, PipelineOptions options) {
        this.client = client;
        this.brokers = brokers;
        this.topics = topics;
        limitSeconds = options.limitSeconds;
        for (int group = 0; group < options.groups; group++) {
            groups.put(name(prefix, group), new Deliveries());
        }
        for (int member = 0; member < options.members; member++) {
            addMember();
        }
    }

    static String name(String prefix, int group) {
        return prefix + "-" + group;
    }

    /** Starts another member in each group. */
    void addMember() {
        groups.forEach((name, deliveries) -> members.add(new GroupMember(client, brokers, name, topics, deliveries)));
    }

    /** Closes the oldest member of each group. */
    void removeMember() {
        for (int i = 0; i < groups.size(); i++) {
            GroupMember member = members.remove();
            member.close();
            member.throwIfFailed();
        }
    }

    /** Returns the latencies of the records that arrive until the next call. */
    LatencyRecorder measure() {
        LatencyRecorder latencies = new LatencyRecorder();
        groups.values().forEach(group -> group.measureInto(latencies));
        return latencies;
    }

    long duplicates() {
        return groups.values().stream().mapToLong(Deliveries::duplicates).sum();
    }

    void awaitFirstRecord() throws Exception {
        await("a group had no record", () -> groups.values().stream().allMatch(group -> group.count() > 0));
    }

    /** Waits until every member has received a record, and therefore its partitions. */
    void awaitMembers() throws Exception {
        await("a member had no record", () -> members.stream().allMatch(GroupMember::hasReceived));
    }

    void awaitRecords(long count) throws Exception {
        await(
                "a group lacked some of the first " + count + " records",
                () -> groups.values().stream().allMatch(group -> group.hasAllBefore(count)));
    }

    /** Waits until every group has committed an offset for each of the partitions. */
    void awaitOffsets(List<TopicPartition> partitions) throws Exception {
        var wanted = new ListConsumerGroupOffsetsSpec().topicPartitions(partitions);
        try (Admin admin = brokers.admin()) {
            for (String group : groups.keySet()) {
                await(
                        group + " had uncommitted partitions",
                        () -> !admin.listConsumerGroupOffsets(Map.of(group, wanted))
                                .partitionsToOffsetAndMetadata()
                                .get()
                                .containsValue(null));
            }
        }
    }

    private void await(String problem, Callable<Boolean> condition) throws Exception {
        boolean holds = Wait.until(Duration.ofSeconds(limitSeconds), POLL_MS, () -> {
            members.forEach(GroupMember::throwIfFailed);
            return condition.call();
        });
        if (!holds) {
            throw new TimeoutException(problem + " after " + limitSeconds + " s (--limit); records per group: "
                    + groups.values().stream().map(Deliveries::count).toList());
        }
    }

    @Override
    public void close() {
        members.forEach(GroupMember::close);
    }
}
