package io.braid.simulation.coordinators;

import io.braid.simulation.Tally;
import io.braid.simulation.agent.Probes;
import io.braid.simulation.cluster.Actor;
import io.braid.simulation.cluster.Cluster;
import io.braid.simulation.kernel.SimProcess;
import io.braid.simulation.ledger.Reader;
import io.braid.simulation.ledger.Write;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;

/** Checks that the members of a group together skip no record. After a rebalance, they may repeat records. */
final class GroupProgress extends Actor {
    private final Reader reader;

    /** The offset below which all records of a partition have been checked. */
    private final Map<TopicPartition, Long> checked = new HashMap<>();

    /** The offset to which {@code latest} has moved a member whose position was deleted. */
    private final Map<TopicPartition, Long> resets = new HashMap<>();

    GroupProgress(Cluster cluster, String group, boolean fromLatest) {
        super(cluster);
        reader = new Reader(cluster.ledger, "group " + group, true);
        if (fromLatest) {
            Probes.after(
                    "io.braid.client.consumer.Positions.onReset",
                    call -> onReset(
                            Probes.read(call.arguments()[0], "name", TopicPartition.class),
                            Probes.read(call.arguments()[0], "position", Long.class)));
            Probes.after(
                    "org.apache.kafka.clients.consumer.internals.SubscriptionState.maybeSeekUnvalidated",
                    call -> onReset(
                            call.argument(TopicPartition.class),
                            Probes.read(call.arguments()[1], "offset", Long.class)));
        }
    }

    private void onReset(TopicPartition partition, long offset) {
        world.log("resets " + partition + " to " + offset);
        if (SimProcess.current().name().startsWith(GroupMember.PREFIX)
                && cluster.ledger.shared().stream()
                        .anyMatch(topic ->
                                topic.name.equals(partition.topic()) && topic.maxLogStart(partition.partition()) > 0)) {
            resets.merge(partition, offset, Math::max);
        }
    }

    void onRecord(String topic, int index, long offset, String value) {
        TopicPartition partition = new TopicPartition(topic, index);
        reader.onSeek(partition, offset);
        Write write = reader.onRecord(topic, index, offset, value);
        long from = Math.min(offset, checked.getOrDefault(partition, 0L));
        for (Write earlier : write.topic.stored(index).subMap(from, offset).values()) {
            world.check(
                    !isMissing(earlier),
                    "a group skips no record",
                    () -> "the group skipped " + earlier + " before " + write);
        }
        checked.merge(partition, offset, Math::max);
    }

    private boolean isMissing(Write write) {
        return !reader.hasReceived(write) && !wasPassedByReset(write) && write.isOwed();
    }

    private boolean wasPassedByReset(Write write) {
        return write.offset() < resets.getOrDefault(new TopicPartition(write.topic.name, write.partition), 0L);
    }

    void verify() throws Exception {
        List<Write> writes = cluster.ledger.writes().stream()
                .filter(write -> cluster.ledger.shared().contains(write.topic))
                .toList();
        world.awaitNone(() -> writes.stream()
                .filter(this::isMissing)
                .limit(2)
                .map(write -> "the group to receive " + write)
                .toList());
        writes.stream()
                .filter(write -> !reader.hasReceived(write) && write.isOwed())
                .forEach(write -> world.tally.count(Tally.EXCUSED + "a group's reset to latest"));
    }
}
