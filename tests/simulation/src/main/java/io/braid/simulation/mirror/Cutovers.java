package io.braid.simulation.mirror;

import io.braid.image.MirrorLink;
import io.braid.image.TopicImage;
import io.braid.image.link.Promotion;
import io.braid.simulation.agent.Probes;
import io.braid.simulation.cluster.Cluster;
import io.braid.simulation.cluster.World;
import io.braid.simulation.ledger.Write;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;

/** Checks that a promotion loses nothing that it does not report, and that applications can then use its topics. */
final class Cutovers {
    /** The key and value of records that clients write to the standby. */
    static final String LOCAL = "local";

    private static final String COMPLETE = "a promotion loses nothing";

    /** A report with this many lines may count further partitions without naming them. */
    private static final int LONG_REPORT = 10;

    private final Cluster standby;
    private final World world;
    private final Partitions copies;
    private final CopyAudit audit;
    private final LinkOperator operator;
    private final Map<Long, Integer> steps = new HashMap<>();
    private final Map<Long, List<Owed>> pending = new TreeMap<>();

    /** The first offset that the group must receive in each promoted partition. */
    private final Map<TopicPartition, Long> positions = new LinkedHashMap<>();

    /** The state of a source topic before a promotion's last comparison, and the id of its copy at that time. */
    private record Owed(Original original, List<Write> writes, long committed, Optional<Uuid> copyId) {}

    Cutovers(Cluster standby, Partitions copies, CopyAudit audit, LinkOperator operator, SourceTopics topics) {
        this.standby = standby;
        this.copies = copies;
        this.audit = audit;
        this.operator = operator;
        world = standby.world;
        Probes.after("io.braid.broker.mirror.promote.Promoter.plan", call -> {
            Promotion promotion = call.field("promotion", Promotion.class);
            MirrorLink link = call.field("link", MirrorLink.class);
            if (promotion.phase() == Promotion.Phase.FENCING
                    && promotion.step() > steps.getOrDefault(promotion.id(), -1)) {
                steps.put(promotion.id(), promotion.step());
                pending.put(
                        promotion.id(),
                        topics.all().stream()
                                .filter(topic -> link.selects(topic.name)
                                        && promotion.scope().contains(topic.name))
                                .map(topic -> new Owed(
                                        topic,
                                        topic.stored(),
                                        topic.committed,
                                        topic.copyIn(standby.image()).map(TopicImage::id)))
                                .toList());
            }
        });
    }

    /** Checks the promotions that have finished since the last call. */
    void checkFinished() throws Exception {
        for (Promotion promotion : operator.link().promotions()) {
            if (promotion.done() && pending.containsKey(promotion.id())) {
                world.tally.count(promotion.forced() ? "forced promotions" : "unforced promotions");
                for (Owed owed : pending.remove(promotion.id())) {
                    Set<Integer> partitions =
                            owed.writes.stream().map(write -> write.partition).collect(Collectors.toSet());
                    for (int partition : partitions) {
                        world.await(
                                "a write to the promoted " + owed.original.name + "-" + partition,
                                () -> check(promotion, owed, partition));
                    }
                }
            }
        }
    }

    /** Returns false if a request failed. */
    private boolean check(Promotion promotion, Owed owed, int partition) throws InterruptedException {
        Original original = owed.original;
        if (owed.copyId.filter(operator.discarded::contains).isPresent()) {
            return true;
        }
        TopicImage copy = original.copyIn(standby.image())
                .filter(topic -> partition < topic.partitionCount())
                .orElse(null);
        Partitions.Log log =
                copy == null ? null : audit.read(original, copy, partition).orElse(null);
        if (copy != null && log == null) {
            return false;
        }
        boolean excused =
                original.deleted || reports(promotion, original.name) || reports(promotion, "could not be compared");
        for (Write write : owed.writes) {
            // A promoted topic applies its retention itself.
            boolean expired = log != null && write.offset() < log.start() && write.topic.mayExpire.test(write);
            boolean lost = write.partition == partition
                    && !expired
                    && write.isOwed()
                    && (log == null || !write.value.equals(log.values().get(write.offset())));
            world.check(excused || !lost, COMPLETE, () -> write + " is missing after " + promotion);
        }
        if (log == null) {
            return true;
        }
        world.check(
                log.stableEnd() == log.end(),
                COMPLETE,
                () -> copy.name() + " has an open transaction after " + promotion);
        if (partition == 0 && owed.committed >= 0 && !original.rewound) {
            Optional<Long> offset = audit.committed(original, copy);
            if (offset.isEmpty()) {
                return false;
            }
            world.check(
                    offset.get() <= log.end()
                            && (offset.get() >= owed.committed || excused || reports(promotion, "group offsets")),
                    COMPLETE,
                    () -> "the group is at " + offset + " instead of " + owed.committed + " in " + copy.name()
                            + " after " + promotion);
            if (offset.get() >= log.start() && !original.deleted) {
                positions.put(new TopicPartition(copy.name(), 0), offset.get());
            }
        }
        // Both clusters assign the same producer ids.
        long offset = copies.append(copy, partition, log.producerId(), LOCAL, LOCAL);
        world.check(
                offset < log.start()
                        || offset >= log.end()
                        || LOCAL.equals(log.values().get(offset)),
                "a promoted topic stores new records",
                () -> copy.name() + " acknowledged offset " + offset);
        return offset >= 0;
    }

    private static boolean reports(Promotion promotion, String text) {
        // The notes about queues and running members excuse no loss.
        List<String> lines = promotion.report().stream()
                .filter(line -> !line.contains("share group") && !line.contains("members are still running"))
                .toList();
        return promotion.forced()
                && (lines.size() >= LONG_REPORT || lines.stream().anyMatch(line -> line.contains(text)));
    }

    /** Checks that a consumer with default settings continues at the group's copied offsets. */
    void resumeGroup() throws Exception {
        positions
                .keySet()
                .removeIf(partition -> standby.image()
                        .topic(partition.topic())
                        .flatMap(TopicImage::mirror)
                        .isEmpty());
        try (var consumer = standby.kafkaConsumer("group.id=" + Partitions.GROUP)) {
            consumer.assign(List.copyOf(positions.keySet()));
            world.await("the group to resume at " + positions, () -> {
                if (!positions.isEmpty()) {
                    consumer.poll(Duration.ofSeconds(1)).forEach(this::onResumed);
                }
                return positions.isEmpty();
            });
        }
    }

    private void onResumed(ConsumerRecord<String, String> record) {
        Long position = positions.remove(new TopicPartition(record.topic(), record.partition()));
        world.check(
                position == null || position == record.offset(),
                "a group resumes at its offset",
                () -> record.topic() + " resumed at " + record.offset() + " instead of " + position);
    }
}
