package io.braid.simulation.replication;

import io.braid.image.placement.ShardImage;
import io.braid.log.SharedLog;
import io.braid.log.inspect.InspectedEntry;
import io.braid.simulation.cluster.Actor;
import io.braid.simulation.cluster.Cluster;
import io.braid.simulation.cluster.Machine;
import io.braid.simulation.kernel.SimProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.utils.Utils;

/** Knows which disks have each committed entry of one shard. It excuses an entry only if faults have destroyed all its copies. */
final class SurvivingCopies extends Actor {
    private final CommittedLog committed;
    private final Supplier<Optional<ShardImage>> shard;
    private final Map<Integer, DiskCopy> mounted = new TreeMap<>();
    private final Map<Integer, DiskCopy> unmounted = new TreeMap<>();

    /** The processes that may have recovered the log before its files were deleted. */
    private final Map<Integer, SimProcess> deletedDuringStart = new TreeMap<>();

    private final Set<Integer> rebuilt = new TreeSet<>();

    /** Whether a fault other than a lost page cache has ever struck a replica. */
    private boolean damaged;

    /** Whether any committed entry has lost all its copies. */
    private boolean destroyed;

    /** The commit LSN before the last loss. Leaders of any later epoch may still send it to their followers. */
    long forgottenLsn;

    SurvivingCopies(Cluster cluster, CommittedLog committed, Supplier<Optional<ShardImage>> shard) {
        super(cluster);
        this.committed = committed;
        this.shard = shard;
    }

    void onOpened(Machine machine, SharedLog log) {
        DiskCopy copy = mounted.computeIfAbsent(machine.id, id -> new DiskCopy(committed, log));
        if (!copy.isOf(log)) {
            boolean harmed = copy.isHarmed();
            long certainLsn = copy.isCorrupt() ? 0 : copy.safeLsn();
            copy.onOpened(log);
            if (machine.process().equals(deletedDuringStart.remove(machine.id))) {
                copy.onDamaged();
            }
            if (harmed) {
                world.checkAlways(
                        copy.possibleLsn() >= certainLsn,
                        "flushed entries survive a power failure",
                        () -> machine + " has recovered " + copy.possibleLsn() + " of " + certainLsn + " entries of "
                                + shard.get());
                excuseDestroyed();
            }
        }
    }

    /** Forgets the replicas that have moved away, because their brokers delete them. */
    void onChanged(ShardImage now) {
        Stream.concat(mounted.entrySet().stream(), unmounted.entrySet().stream())
                .filter(copy -> !now.replicas().contains(copy.getKey()))
                .forEach(copy -> copy.getValue().onDeleted());
        checkSoleLeader(now);
    }

    void onCacheLost(Machine machine) {
        on(machine.id).ifPresent(DiskCopy::onCacheLost);
    }

    void onDamaged(Machine machine) {
        damaged = true;
        on(machine.id).ifPresent(DiskCopy::onDamaged);
    }

    void onDeleted(Machine machine) {
        damaged = true;
        on(machine.id).ifPresent(DiskCopy::onDeleted);
        if (!machine.isServing()) {
            deletedDuringStart.put(machine.id, machine.process());
        }
        excuseDestroyed();
    }

    void onCorrupted(Machine machine, List<InspectedEntry> entries, BooleanSupplier lasts) {
        onDamaged(machine);
        on(machine.id).ifPresent(copy -> copy.onCorrupted(entries.stream().flatMapToLong(committed::lsnsOf), lasts));
        excuseDestroyed();
    }

    Runnable onUnmounted(Machine machine) {
        on(machine.id).ifPresent(copy -> unmounted.put(machine.id, mounted.remove(machine.id)));
        return () -> {
            on(machine.id).ifPresent(DiskCopy::onDeleted);
            Optional.ofNullable(unmounted.remove(machine.id)).ifPresent(copy -> mounted.put(machine.id, copy));
            damaged = true;
            excuseDestroyed();
        };
    }

    /** With fsync, an election need not wait for an unmounted disk whose newer entries were acknowledged without one. */
    void onCompared(ShardImage now) {
        long lsn = on(now.leader()).map(DiskCopy::possibleLsn).orElse(0L);
        if (cluster.fsyncs()
                && !unmounted.isEmpty()
                && (UncleanElections.isExpendable(cluster.image(), now) || !committed.hasBatchFrom(lsn))) {
            excuseFrom(lsn);
        }
        checkTail(now);
    }

    /** A leader without in-sync followers never truncates its tail. */
    private void checkSoleLeader(ShardImage now) {
        if (now.isr().equals(List.of(now.leader()))
                && cluster.machine(now.leader()).isAlive()) {
            checkTail(now);
        }
    }

    /** The leader will commit its tail. If no replica has an intact copy of an entry there, followers need an operator. */
    private void checkTail(ShardImage now) {
        List<DiskCopy> others = mounted.entrySet().stream()
                .filter(copy -> copy.getKey() != now.leader())
                .map(Map.Entry::getValue)
                .toList();
        if (!world.isDataLost()
                && on(now.leader()).stream()
                        .flatMap(copy -> copy.corruptLsns().stream())
                        .anyMatch(one -> one >= committed.endLsn()
                                && others.stream()
                                        .allMatch(copy -> one >= copy.endLsn()
                                                || copy.corruptLsns().contains(one)))) {
            world.log("no disk has an uncommitted entry of " + now);
            world.onDataLost();
        }
    }

    /** Excuses the entries that a forced election gives up. If a fault has stopped the replica since the operator's choice, its log is unknown. */
    void onChosen(int broker) {
        boolean known = cluster.machine(broker).isServing();
        excuseFrom(on(broker)
                .map(copy -> known ? copy.possibleLsn() : copy.safeLsn())
                .orElse(0L));
        if (!rebuilt.remove(broker)) {
            excuse(missingFrom(on(broker).stream().toList()));
        }
        on(broker).ifPresent(DiskCopy::onChosen);
    }

    /** Returns the replica that lacks the fewest committed entries, unless a better one may be unmounted. */
    Optional<Integer> best(ShardImage now) {
        return now.replicas().stream()
                .min(Comparator.comparingInt(
                        id -> missingFrom(on(id).stream().toList()).size()))
                .filter(id -> unmounted.isEmpty());
    }

    /** Returns whether a replica has all committed entries, apart from corruption that it has not found yet. */
    boolean seemsComplete(int broker) {
        return missingFrom(on(broker).stream().toList()).isEmpty()
                || on(broker)
                        .filter(copy -> copy.possibleLsn() == committed.endLsn()
                                && !copy.damage().isDamaged())
                        .isPresent();
    }

    /** Returns whether a replica has every record that any disk has. The start of an epoch has no records. */
    boolean hasSurvivingRecords(int broker) {
        List<Long> gone = missingFrom(List.copyOf(mounted.values()));
        return rebuilt.contains(broker)
                || missingFrom(on(broker).stream().toList()).stream()
                        .allMatch(lsn -> committed.startsEpoch(lsn) || gone.contains(lsn));
    }

    /** Makes the election of a leader with a gap excuse nothing. Its rebuild must have copied the records that other disks have. */
    void expectRebuilt(int leader) {
        on(leader).filter(copy -> copy.damage().hasGap()).ifPresent(copy -> rebuilt.add(leader));
    }

    /** Returns whether a replica has lost only the starts of epochs, and cannot prove that another log's epochs are its own. */
    boolean hasForgottenEpochs(int broker) {
        return on(broker)
                .filter(copy -> copy.damage().hasGap() && !copy.damage().areTablesComplete())
                .filter(copy -> missingFrom(List.of(copy)).stream().allMatch(committed::startsEpoch))
                .isPresent();
    }

    /** Returns whether a leader reports corruption as beyond repair, after faults have destroyed every copy of an entry. */
    boolean isBeyondRepair(int leader) {
        return destroyed
                && unmounted.isEmpty()
                && on(leader).filter(copy -> copy.damage().isBeyondRepair()).isPresent();
    }

    /** Excuses the batches that a replica cannot repair, because the other replicas have compacted them. Call it only while all serve. */
    void excuseCompacted(int broker) {
        Optional<DiskCopy> damaged = on(broker).filter(copy -> copy.damage().isBeyondRepair());
        for (long lsn : damaged.map(DiskCopy::corruptLsns).orElse(Set.of())) {
            Optional<CommittedLog.Batch> batch = committed.batchAt(lsn);
            List<DiskCopy> holders = mounted.values().stream()
                    .filter(copy -> copy.entries().test(lsn))
                    .toList();
            try {
                boolean gone = batch.isPresent() && !holders.isEmpty() && unmounted.isEmpty();
                for (DiskCopy holder : holders) {
                    gone = gone && holder.hasCompacted(batch.get());
                }
                excuse(gone ? List.of(lsn) : List.of());
            } catch (IOException | UncheckedIOException e) {
                // A replica is being reopened, so the next call decides.
            }
        }
    }

    /** Describes the corruption that the replicas have not repaired yet. */
    Stream<String> unrepaired(ShardImage now) {
        return now.replicas().stream()
                .flatMap(id -> on(id).filter(DiskCopy::isCorrupt).stream()
                        .map(copy -> "broker " + id + " to repair LSNs " + copy.corruptLsns() + " of " + now));
    }

    private Optional<DiskCopy> on(int broker) {
        return Optional.ofNullable(mounted.get(broker));
    }

    private void excuseDestroyed() {
        List<DiskCopy> copies = Stream.concat(mounted.values().stream(), unmounted.values().stream())
                .toList();
        excuseFrom(copies.stream().mapToLong(DiskCopy::possibleLsn).max().orElse(0));
        excuse(missingFrom(copies));
        shard.get().ifPresent(this::checkSoleLeader);
    }

    private List<Long> missingFrom(List<DiskCopy> copies) {
        LongPredicate held = copies.stream().map(DiskCopy::entries).reduce(lsn -> false, LongPredicate::or);
        return LongStream.range(0, committed.endLsn())
                .filter(held.negate())
                .boxed()
                .toList();
    }

    private void excuseFrom(long lsn) {
        if (lsn < committed.endLsn()) {
            excuse(LongStream.range(lsn, committed.endLsn()).boxed().toList());
            forgottenLsn = Math.max(forgottenLsn, committed.endLsn());
            committed.truncate(lsn);
        }
    }

    /** With fsync, a power failure may destroy only entries that no client relies on, so it excuses nothing. */
    private void excuse(List<Long> lsns) {
        if (lsns.isEmpty() || shard.get().isEmpty()) {
            return;
        }
        destroyed = true;
        world.log("no disk has " + lsns.size() + " entries from LSN " + lsns.get(0) + " of "
                + shard.get().get());
        if ((damaged || !cluster.fsyncs())
                && !lsns.stream().allMatch(committed::startsEpoch)
                && !UncleanElections.isExpendable(cluster.image(), shard.get().get())) {
            lsns.forEach(lsn -> committed.batchAt(lsn).ifPresent(this::excuse));
            world.onDataLost();
        }
    }

    private void excuse(CommittedLog.Batch batch) {
        boolean shared = cluster.ledger.sharedNames().stream()
                .flatMap(name -> cluster.image().topic(name).stream())
                .anyMatch(topic -> topic.id().equals(batch.topicId()));
        if (shared && !batch.records().isControlBatch()) {
            for (Record record : batch.records()) {
                cluster.ledger.onDestroyed(record.hasValue() ? Utils.utf8(record.value()) : "");
            }
        }
    }
}
