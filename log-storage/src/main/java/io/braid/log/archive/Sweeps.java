package io.braid.log.archive;

import io.braid.log.catalog.Catalog;
import io.braid.log.catalog.CatalogEntry;
import io.braid.log.remote.ObjectName;
import io.braid.log.remote.RemoteStorage;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Stream;

/** Runs the {@link Sweeper} whenever its preconditions hold. */
final class Sweeps extends ArchiveJob {
    private final CatalogPublisher publisher;
    private final Leader leader;
    private final Sweeper sweeper;
    final LastCopies lastCopies;
    final StartPins startPins;
    /** The segments that have been published since the last sweep. */
    private final Set<ObjectName> unlisted = new HashSet<>();

    Sweeps(CatalogPublisher publisher, Leader leader) {
        RemoteStorage remote = publisher.replica.remote();
        this.publisher = publisher;
        this.leader = leader;
        this.startPins = new StartPins(publisher.replica);
        this.lastCopies = new LastCopies(publisher.replica, leader.epoch());
        this.sweeper = new Sweeper(
                publisher.writer.objects().keys(),
                leader.epoch(),
                remote.settings().deleteGraceMs(),
                remote::monotonicMs);
    }

    /** Records the segments of a catalog that is about to be replaced. */
    void onReplaced(Catalog catalog) {
        catalog.entries().stream()
                .map(CatalogEntry::name)
                .filter(name -> !sweeper.storedSegments().contains(name))
                .forEach(unlisted::add);
    }

    void onDiscarded() {
        sweeper.onDiscarded();
    }

    boolean allInSync() {
        return leader.allInSync();
    }

    int garbageObjects() {
        Set<ObjectName> needed = publisher.replica.catalog().names();
        return (int) Stream.concat(unlisted.stream(), sweeper.storedSegments().stream())
                .filter(name -> !needed.contains(name))
                .distinct()
                .count();
    }

    @Override
    boolean isDue(long nowMs) {
        return nextStep() != Sweeper.Step.WAIT && publisher.canPublish();
    }

    private Sweeper.Step nextStep() {
        ArchivableLog log = publisher.replica.log;
        return log.marks()
                .catalog()
                .map(last -> sweeper.next(last, log.committedLsn(), leader.allInSync()))
                .orElse(Sweeper.Step.WAIT);
    }

    @Override
    Task start(long nowMs) {
        if (nextStep() == Sweeper.Step.CONFIRM) {
            return () -> publisher::repeat;
        }
        return () -> {
            startPins.update(nowMs);
            publisher.replica.remote().repairPins(publisher.replica.keys());
            sweeper.sweep(publisher.replica.remote().store(), publisher.replica.catalog(), lastCopies);
            return unlisted::clear;
        };
    }
}
