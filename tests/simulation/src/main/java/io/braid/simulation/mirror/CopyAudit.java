package io.braid.simulation.mirror;

import io.braid.broker.mirror.source.CopyFault;
import io.braid.image.TopicImage;
import io.braid.image.link.TopicMirror;
import io.braid.log.table.LogTables;
import io.braid.log.table.ProducerTable;
import io.braid.protocol.records.BatchHeader;
import io.braid.simulation.SeededRandom;
import io.braid.simulation.cluster.Cluster;
import io.braid.simulation.cluster.World;
import io.braid.simulation.ledger.Write;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.record.internal.RecordBatch;

/** Checks that each copy is a prefix of its source, stops only for a cause, and keeps its records and group offset. */
final class CopyAudit {
    static final String LOCAL_EPOCHS = "clients see only this cluster's leader epochs";
    private static final String EXACT = "a copy equals its source";

    private final Cluster standby;
    private final World world;
    private final Partitions copies;
    private final SourceKind kind;
    private final Set<Uuid> discarded;

    /** A record that each copy has served, by the copy's id. */
    private final Map<Uuid, Write> served = new LinkedHashMap<>();

    private final Set<Uuid> withOffset = new HashSet<>();

    CopyAudit(Cluster standby, Partitions copies, SourceKind kind, Set<Uuid> discarded) {
        this.standby = standby;
        this.copies = copies;
        this.kind = kind;
        this.discarded = discarded;
        world = standby.world;
        standby.probes.after("log.table.LogTables.onCopiedBatch", (machine, call, result) -> {
            world.tally.count("batches copied");
            ProducerTable producers = ((LogTables) call.self()).producers;
            long copied = BatchHeader.lastOffset(call.argument(ByteBuffer.class), (int) call.arguments()[2]);
            // Recovery replays compacted segments first, which can hold the batches written after a promotion.
            producers.forEachCached(
                    call.argument(Integer.class),
                    row -> world.check(
                            producers.lastOffset(row) > copied,
                            "copies never enter the producer table",
                            () -> "a mirrored partition has a producer"));
        });
    }

    /** Checks a random partition and the group offset of a topic that is still mirrored. */
    void sample(Original original, SeededRandom random) throws InterruptedException {
        served.forEach((id, write) -> world.check(
                standby.image().topic(id).isPresent() || discarded.contains(id) || !write.isOwed(),
                "a link never deletes the last copy of a record",
                write::toString));
        TopicImage copy =
                original.copyIn(standby.image()).filter(TopicImage::isMirrored).orElse(null);
        if (copy == null) {
            return;
        }
        checkFaults(original, copy);
        int partition = random.below(copy.partitionCount());
        read(original, copy, partition);
        if (original.committed >= 0) {
            committed(original, copy);
        }
        if (random.oneIn(5) && standby.image().mirrorLinks().get(0).promotions().isEmpty()) {
            boolean accepted =
                    copies.append(copy, partition, RecordBatch.NO_PRODUCER_ID, Cutovers.LOCAL, Cutovers.LOCAL) >= 0;
            world.check(!accepted || !isCopying(copy), "clients cannot write to a copy", copy::name);
        }
    }

    /** Reads and checks a partition. */
    Optional<Partitions.Log> read(Original original, TopicImage copy, int partition) throws InterruptedException {
        Optional<Partitions.Log> found = copies.read(copy, partition);
        // A fetch by name can reach the next topic of that name.
        if (found.isEmpty() || (original.deleted && kind == SourceKind.OLD_KAFKA)) {
            return found;
        }
        Partitions.Log log = found.get();
        log.values().forEach((offset, value) -> {
            if (value != null && !value.equals(Cutovers.LOCAL)) {
                Write write = original.ledger.onRead(original.name, partition, offset, value);

                world.check(
                        write.topic == original.history, EXACT, () -> write + " belongs to another topic of that name");
                world.check(write.mayBeCommitted(), EXACT, () -> write + " is visible, but " + write.decision.get());
                served.put(copy.id(), write);
            }
        });
        if (isCopying(copy)) {
            for (Write write :
                    original.history.stored(partition).headMap(log.stableEnd()).values()) {
                world.check(
                        !write.isOwed() || log.values().containsKey(write.offset()),
                        EXACT,
                        () -> "the copy skips " + write);
            }
        }
        return found;
    }

    /** Reads and checks the group's offset in a copy. */
    Optional<Long> committed(Original original, TopicImage copy) throws InterruptedException {
        return copies.committed(copy).map(found -> {
            world.check(
                    found.committedLeaderEpoch() <= copies.leaderEpoch(copy, 0),
                    LOCAL_EPOCHS,
                    () -> copy.name() + " has " + found);
            if (found.committedOffset() >= 0) {
                withOffset.add(copy.id());
            } else {
                world.check(
                        !withOffset.contains(copy.id()) || original.rewound || !isCopying(copy),
                        "a copy keeps its group offsets",
                        copy::name);
            }
            return found.committedOffset();
        });
    }

    void checkFaults(Original original, TopicImage copy) {
        for (TopicMirror.Fault fault : copy.mirror().orElseThrow().faults()) {
            boolean removes = original.stored().stream().anyMatch(original.history::mayDelete);
            boolean explained = switch (CopyFault.ofLabel(fault.reason()).orElseThrow()) {
                // Stale metadata can stop an entire topic, which then resumes.
                case DELETED, RECREATED -> original.deleted || fault.partition() == TopicMirror.Fault.ALL_PARTITIONS;
                case OVERTAKEN -> removes && !original.name.equals(SourceTopics.REPARTITION);
                case COMPACTED, MARKER_MISSING -> removes && !original.name.startsWith(SourceTopics.PREFIX);
                default -> false;
            };
            world.check(
                    explained || (original.deleted && kind == SourceKind.OLD_KAFKA),
                    "a copy stops only for a cause",
                    () -> copy.name() + " has " + fault);
            world.tally.count("copies seen stopped as " + fault.reason());
        }
    }

    private boolean isCopying(TopicImage copy) {
        return standby.image()
                .topic(copy.id())
                .filter(TopicImage::acceptsCopies)
                .isPresent();
    }
}
