package io.braid.chaos.load;

import io.braid.chaos.history.Errors;
import io.braid.chaos.history.Op;
import io.braid.chaos.history.Outcome;
import io.braid.perf.measure.load.LoadConsumer;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;

/** A group member that commits after each poll that returns records. */
final class GroupReader extends TailReader implements ConsumerRebalanceListener {

    private final String topic;
    final String group;
    private final Map<Integer, Long> progress;
    private final Set<Integer> mine = new HashSet<>();
    private final Map<Integer, Long> committed = new HashMap<>();

    /** @param progress the highest next offset per partition across all members of the group */
    GroupReader(
            Clients clients,
            String name,
            LoadConsumer consumer,
            String topic,
            String group,
            Map<Integer, Long> progress) {
        super(clients, name, consumer, 0);
        this.topic = topic;
        this.group = group;
        this.progress = progress;
    }

    /**
     * Returns the progress of the entire group, because a member that takes over at the end has nothing left to read.
     */
    @Override
    public long nextOffset(int partition) {
        return progress.getOrDefault(partition, -1L);
    }

    @Override
    public void run() {
        try (consumer) {
            consumer.subscribe(topic, this);
            while (!stopping()) {
                steps.poll(POLL);
                commit();
            }
        }
    }

    private void commit() {
        Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
        for (int partition : mine) {
            long next = steps.nextOffset(partition);
            progress.merge(partition, next, Math::max);
            if (next >= 0 && next != committed.getOrDefault(partition, -1L)) {
                offsets.put(new TopicPartition(topic, partition), new OffsetAndMetadata(next));
            }
        }
        if (offsets.isEmpty()) {
            return;
        }
        Outcome outcome = Outcome.OK;
        try {
            consumer.commit(offsets);
        } catch (KafkaException e) {
            // Some of these errors mean that nothing was committed. Treating all as unknown only makes the check more
            // lenient.
            history.note(Op.Note.Kind.ERROR, name, "commit: " + Errors.text(e));
            outcome = Outcome.INFO;
        }
        long now = history.nowMs();
        for (Map.Entry<TopicPartition, OffsetAndMetadata> each : offsets.entrySet()) {
            int partition = each.getKey().partition();
            history.add(
                    new Op.Commit(now, name, group, partition, each.getValue().offset(), outcome));
            if (outcome == Outcome.OK) {
                committed.put(partition, each.getValue().offset());
            }
        }
    }

    /** Called by the consumer within poll and close. */
    @Override
    public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
        for (TopicPartition partition : partitions) {
            mine.add(partition.partition());
            committed.remove(partition.partition());
            steps.forget(partition.partition());
            history.add(new Op.Assign(history.nowMs(), name, group, partition.partition(), -1));
        }
    }

    @Override
    public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
        partitions.forEach(partition -> mine.remove(partition.partition()));
    }
}
