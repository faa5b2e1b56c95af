package io.braid.log.archive;

import io.braid.log.catalog.Catalog;
import io.braid.log.catalog.CatalogEntry;
import io.braid.log.remote.ObjectName;
import io.braid.log.remote.RemoteSettings;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Decides which objects the leader removes or rewrites next. A pure function.
 *
 * <p>The catalog stores the time of each object's first dead batch, so that the erase deadline survives restarts.
 *
 * @param usage may lack objects, which are then left alone
 */
public record ArchivePlanner(Catalog catalog, Map<ObjectName, ObjectUsage> usage, RemoteSettings settings) {
    private static final int MIN_MERGED = 8;
    private static final int MAX_MERGED = 32;

    /** Returns the objects without live batches. */
    public List<CatalogEntry> dead() {
        return known().filter(entry -> of(entry).liveBytes() == 0).toList();
    }

    /** Returns the other objects whose dead batches the catalog does not mention yet. */
    public List<CatalogEntry> dying() {
        return known().filter(entry -> entry.deadSinceMs() == CatalogEntry.NEVER
                        && of(entry).liveBytes() > 0
                        && of(entry).deadBytes() > 0)
                .toList();
    }

    /** Returns the object that has been due for a rewrite the longest. */
    public Optional<CatalogEntry> rewrite(long nowMs) {
        return known().filter(entry -> dueMs(entry) <= nowMs).min(Comparator.comparingLong(this::dueMs));
    }

    /** A half-dead object waits a little, because retention takes about as long to pass through it as it took to fill. */
    private long dueMs(CatalogEntry entry) {
        if (entry.deadSinceMs() == CatalogEntry.NEVER) {
            return CatalogEntry.NEVER;
        }
        boolean halfDead = of(entry).deadBytes() >= of(entry).liveBytes();
        return entry.deadSinceMs()
                + Math.min(settings.eraseAfterMs(), halfDead ? 2 * settings.uploadIntervalMs() : Long.MAX_VALUE);
    }

    /**
     * Returns adjacent small objects to merge, or an empty list. None exceeds a quarter of the result, so that each
     * byte is merged a logarithmic number of times.
     */
    public List<CatalogEntry> merge() {
        List<CatalogEntry> entries = catalog.inLogOrder();
        for (int first = 0; first < entries.size(); first++) {
            long bytes = 0;
            long largest = 0;
            int end = first;
            for (int i = first; i < Math.min(entries.size(), first + MAX_MERGED) && of(entries.get(i)) != null; i++) {
                bytes += of(entries.get(i)).liveBytes();
                largest = Math.max(largest, of(entries.get(i)).liveBytes());
                end = bytes <= settings.objectBytes() && 4 * largest <= bytes ? i + 1 : end;
            }
            if (end - first >= MIN_MERGED) {
                return entries.subList(first, end);
            }
        }
        return List.of();
    }

    private Stream<CatalogEntry> known() {
        return catalog.entries().stream().filter(entry -> of(entry) != null);
    }

    private ObjectUsage of(CatalogEntry entry) {
        return usage.get(entry.name());
    }
}
