package io.braid.log.archive;

import io.braid.log.catalog.Catalog;
import io.braid.log.catalog.CatalogEntry;
import io.braid.log.remote.ObjectHealth;
import io.braid.log.remote.ObjectName;
import io.braid.log.store.StoreException;
import io.braid.log.table.EpochTable;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Finds the objects outside the catalog that may be the last copies of their records. An object is <em>stranded</em> if it
 * holds committed entries that the leader's log has lost, as after an unclean election or a start from a disk snapshot. Used by
 * one job at a time, for one leader epoch; blocks.
 */
final class LastCopies implements Sweeper.Guard {
    private final ReplicaArchive replica;
    private final int epoch;
    private final EpochTable epochs;

    /** The objects that each catalog of an earlier leader strands, so that it is downloaded once. */
    private final Map<ObjectName, Set<ObjectName>> strandedBy = new HashMap<>();

    LastCopies(ReplicaArchive replica, int epoch) {
        this.replica = replica;
        this.epoch = epoch;
        this.epochs = replica.log.epochs();
    }

    /** Returns the number of stranded segments, including those of earlier archives. */
    int countStranded(ShardListing listing) throws StoreException {
        Set<ObjectName> stranded = stranded(listing);
        Set<ObjectName> needed = replica.catalog().names();
        return (int) listing.segments.keySet().stream()
                .filter(name -> !needed.contains(name)
                        && (stranded.contains(name)
                                || (name.epoch() < replica.catalog().firstEpoch() && !listing.isDiscarded(name))))
                .count();
    }

    /** A catalog covers only committed entries, so it never extends beyond the end of its epoch in a complete log. */
    private Set<ObjectName> stranded(ShardListing listing) throws StoreException {
        strandedBy.keySet().removeIf(name -> !listing.catalogs.contains(name) || listing.isDiscarded(name));
        for (ObjectName name : listing.catalogs) {
            if (name.epoch() < epoch && !listing.isDiscarded(name) && !strandedBy.containsKey(name)) {
                strandedBy.put(
                        name,
                        replica.load(name)
                                .filter(old -> old.endLsn() > epochs.endLsn(name.epoch(), Long.MAX_VALUE))
                                .map(Catalog::names)
                                .orElse(Set.of()));
            }
        }
        return strandedBy.values().stream().flatMap(Set::stream).collect(Collectors.toCollection(HashSet::new));
    }

    /** Spares stranded objects, and rewritten objects unless their replacements are intact now. */
    @Override
    public Set<ObjectName> spared(ShardListing listing, Set<ObjectName> garbage) throws StoreException {
        replica.catalog().entries().stream()
                .filter(entry -> !listing.segments.containsKey(entry.name()))
                .filter(entry -> !replica.open().object(entry).health().isDamaged())
                .forEach(entry -> replica.context.objects().suspects().add(entry.name()));
        Set<ObjectName> spared = stranded(listing);
        if (garbage.stream().noneMatch(listing.segments::containsKey)) {
            return spared;
        }
        Set<ObjectName> verified = new HashSet<>();
        Set<ObjectName> replaced = new HashSet<>();
        for (ObjectName name :
                garbage.stream().filter(listing.catalogs::contains).toList()) {
            Catalog old = replica.load(name).orElseGet(() -> Catalog.empty(name));
            for (CatalogEntry entry : old.entries()) {
                if (!garbage.contains(entry.name()) || replaced.contains(entry.name())) {
                    continue;
                }
                if (hasIntactReplacements(entry, verified)) {
                    replaced.add(entry.name());
                } else {
                    spared.addAll(List.of(name, entry.name()));
                }
            }
        }
        return spared;
    }

    private boolean hasIntactReplacements(CatalogEntry old, Set<ObjectName> verified) throws StoreException {
        for (CatalogEntry entry : replica.catalog().entries()) {
            // A compacted segment moves only into later compacted segments, which have higher ordinals.
            if (!entry.overlaps(old)
                    || (old.isCompacted()
                            && entry.info().firstSegment() < old.info().firstSegment())) {
                continue;
            }
            ObjectHealth health = replica.open().object(entry).health();
            if (!health.isDamaged() && verified.add(entry.name())) {
                verify(health, entry.name());
            }
            if (health.isDamaged()) {
                return false;
            }
        }
        return true;
    }

    private void verify(ObjectHealth health, ObjectName name) throws StoreException {
        try {
            health.verify();
        } catch (IOException e) {
            throw new StoreException(
                    StoreException.Kind.UNAVAILABLE, "cannot verify object " + name + ": " + e.getMessage(), e);
        }
        if (health.isDamaged()) {
            replica.context.objects().suspects().add(name);
        }
    }
}
