package io.braid.log.table;

import io.braid.log.remote.ObjectName;
import java.util.Collections;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;

/** The archive entries that a log has applied: its cuts, and the catalog that it names. Owned by the shard thread. */
public final class ArchiveMarks {
    /** Forgetting the oldest cuts during a long outage only delays the time at which followers free their disks. */
    private static final int MAX_CUTS = 4096;

    private final NavigableSet<Long> cuts = new TreeSet<>();
    /** The catalog entries that may be truncated, after the last one that cannot. */
    private final NavigableMap<Long, CatalogMark> catalogs = new TreeMap<>();

    private long quietLsn;

    /** An entry that names a catalog. */
    public record CatalogMark(long lsn, ObjectName name) {}

    public void onCut(long lsn) {
        cuts.add(lsn);
        if (cuts.size() > MAX_CUTS) {
            cuts.pollFirst();
        }
        quietLsn = lsn + 1;
    }

    /** Records a catalog entry. Entries below {@code commitLsn} are never undone. */
    public void onCatalog(long lsn, ObjectName name, long commitLsn) {

        catalogs.put(lsn, new CatalogMark(lsn, name));
        Long committed = catalogs.lowerKey(commitLsn);
        catalogs.headMap(committed == null ? 0 : committed).clear();
        quietLsn += quietLsn == lsn ? 1 : 0;
    }

    void truncate(long lsn) {
        cuts.tailSet(lsn).clear();
        catalogs.tailMap(lsn).clear();
        quietLsn = quietLsn > lsn ? 0 : quietLsn;
    }

    /** Returns the newest catalog entry, or empty if the log has no archive. */
    public Optional<CatalogMark> catalog() {
        return catalogs.isEmpty()
                ? Optional.empty()
                : Optional.of(catalogs.lastEntry().getValue());
    }

    /** Returns the LSNs of the known cuts from an LSN on, and forgets the others. A restart may forget any cut. */
    public NavigableSet<Long> cutsFrom(long lsn) {
        while (!cuts.isEmpty() && cuts.first() < lsn) {
            cuts.pollFirst();
        }
        return Collections.unmodifiableNavigableSet(cuts);
    }

    /** Returns whether the log is known to have only catalog entries after its last cut. */
    public boolean isQuiet(long nextLsn) {
        return quietLsn == nextLsn;
    }
}
