package io.braid.log.catalog;

import io.braid.log.index.Ordinals;
import io.braid.log.remote.ObjectName;
import io.braid.log.remote.ShardKeys;
import io.braid.log.rows.BinarySearch;
import io.braid.log.sorted.SegmentManifest;
import io.braid.log.store.ObjectStore;
import io.braid.log.store.StoreException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * One version of a shard's archive. It is an object itself, and takes effect when a log entry that names it is
 * committed. Immutable.
 *
 * @param firstEpoch the leader epoch in which the archive was created
 * @param endLsn the archive holds all live batches below this LSN
 * @param nextOrdinal the ordinal of the next segment
 * @param nextCompacted the ordinal of the next compacted segment
 * @param entries ordered by ordinal: the segments in log order, and then the compacted segments
 */
public record Catalog(
        ObjectName name, int firstEpoch, long endLsn, int nextOrdinal, int nextCompacted, List<CatalogEntry> entries) {
    private static final Envelope ENVELOPE = new Envelope("BRAIDCAT");
    private static final int HEADER_BYTES = 32;
    private static final int MAX_BYTES = 256 << 20;

    public Catalog {
        entries = entries.stream()
                .sorted(Comparator.comparingInt(entry -> entry.info().firstSegment()))
                .toList();
    }

    public static Catalog empty(ObjectName name) {
        return new Catalog(
                name,
                name.epoch(),
                0,
                Ordinals.ARCHIVED,
                Ordinals.ARCHIVED + SegmentManifest.FIRST_COMPACTED,
                List.of());
    }

    /** Returns the next version. */
    public Catalog next(
            ObjectName newName, long newEndLsn, Collection<CatalogEntry> removed, Collection<CatalogEntry> added) {
        List<CatalogEntry> all = new ArrayList<>(entries);
        all.removeAll(Set.copyOf(removed));
        all.addAll(added);
        int ordinal = nextOrdinal;
        int compacted = nextCompacted;
        for (CatalogEntry entry : added) {
            if (entry.isCompacted()) {
                compacted = Math.max(compacted, entry.info().lastSegment() + 1);
            } else {
                ordinal = Math.max(ordinal, entry.info().lastSegment() + 1);
            }
        }
        return new Catalog(newName, firstEpoch, newEndLsn, ordinal, compacted, all);
    }

    /** Returns the entries that are not compacted. */
    public List<CatalogEntry> inLogOrder() {
        return entries.subList(0, BinarySearch.first(entries, CatalogEntry::isCompacted));
    }

    /** Returns the names of this catalog and of its segments. */
    public Set<ObjectName> names() {
        Set<ObjectName> names = new HashSet<>();
        names.add(name);
        entries.forEach(entry -> names.add(entry.name()));
        return names;
    }

    public byte[] bytes() {
        ByteBuffer out = ENVELOPE.start(HEADER_BYTES + entries.size() * CatalogEntry.BYTES);
        out.putInt(name.epoch()).putLong(name.id()).putInt(firstEpoch);
        out.putLong(endLsn).putInt(nextOrdinal).putInt(nextCompacted);
        entries.forEach(entry -> entry.write(out));
        return ENVELOPE.finish(out);
    }

    /** Returns empty if the bytes are corrupt or have an unknown version. */
    public static Optional<Catalog> parse(byte[] bytes) {
        return ENVELOPE.open(bytes)
                .map(in -> new Catalog(
                        new ObjectName(in.getInt(), in.getLong()),
                        in.getInt(),
                        in.getLong(),
                        in.getInt(),
                        in.getInt(),
                        readEntries(in)));
    }

    private static List<CatalogEntry> readEntries(ByteBuffer in) {
        List<CatalogEntry> entries = new ArrayList<>();
        while (in.hasRemaining()) {
            entries.add(CatalogEntry.read(in));
        }
        return entries;
    }

    public static Catalog load(ObjectStore store, ShardKeys keys, ObjectName name) throws StoreException {
        return parse(store.get(keys.catalog(name), MAX_BYTES))
                .filter(catalog -> catalog.name.equals(name))
                .orElseThrow(() -> new StoreException(
                        StoreException.Kind.DAMAGED,
                        "object " + keys.catalog(name) + " is damaged or has an unknown version"));
    }

    /** Like {@link #load}, but returns empty if the object is missing, or corrupt in two downloads. */
    public static Optional<Catalog> loadIfIntact(ObjectStore store, ShardKeys keys, ObjectName name)
            throws StoreException {
        for (int attempt = 0; attempt < 2; attempt++) {
            try {
                return Optional.of(load(store, keys, name));
            } catch (StoreException e) {
                e.rethrowOutage();
            }
        }
        return Optional.empty();
    }

    public void save(ObjectStore store, ShardKeys keys) throws StoreException {
        store.put(keys.catalog(name), ObjectStore.Content.of(bytes()));
    }
}
