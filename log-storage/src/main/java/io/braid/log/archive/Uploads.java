package io.braid.log.archive;

import io.braid.log.catalog.CatalogEntry;
import io.braid.log.disk.CorruptBatchException;
import io.braid.log.merge.CompactionView;
import io.braid.log.remote.RemoteSettings;
import io.braid.log.rows.BinarySearch;
import io.braid.log.segment.Segment;
import io.braid.log.sorted.CorruptSegmentException;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeMap;

/**
 * Extends the archive. The leader appends a <em>cut</em>, at which every replica starts a new segment, and then uploads
 * its segments up to the cut. Any replica can therefore replace whole segments with the object.
 */
final class Uploads extends ArchiveJob {
    /** A cut comes 1/n early, so that a segment of the same size does not fill up just before it. */
    private static final int MARGIN_SHARE = 16;

    private static final int MAX_INPUTS = 64;

    private final CatalogPublisher publisher;
    private final CompactedUploads compacted;
    private final ArchivableLog log;
    private final RemoteSettings settings;
    /** The time of the oldest entry before each cut that is not archived yet. */
    private final NavigableMap<Long, Long> pendingMs = new TreeMap<>();

    private long uncutSinceMs = -1;
    private boolean cutNow;

    Uploads(CatalogPublisher publisher, CompactedUploads compacted) {
        super(Trait.UPLOADS, Trait.ALLOWS_COMPACTION);
        this.publisher = publisher;
        this.compacted = compacted;
        this.log = publisher.replica.log;
        this.settings = publisher.replica.remote().settings();
    }

    void cutNow() {
        cutNow = true;
    }

    /** Appends a cut if one is due. Cuts continue while the store is down. */
    void cut(Leader leader, long nowMs) throws IOException {
        if (log.marks().isQuiet(log.nextLsn())) {
            cutNow = false;
            return;
        }
        uncutSinceMs = uncutSinceMs < 0 ? nowMs : uncutSinceMs;
        NavigableSet<Long> cuts = log.marks().cutsFrom(archivedLsn());
        boolean full = bytesFrom(log.segments(), cuts.isEmpty() ? archivedLsn() : cuts.last()) >= fullBytes();
        if (log.marks().catalog().isPresent()
                && (cutNow || full || nowMs - uncutSinceMs >= settings.uploadIntervalMs())) {
            leader.appendCut();
            pendingMs.headMap(archivedLsn(), true).clear();
            pendingMs.put(log.nextLsn() - 1, uncutSinceMs);
            uncutSinceMs = -1;
            cutNow = false;
        }
    }

    private long fullBytes() {
        return settings.objectBytes() - settings.objectBytes() / MARGIN_SHARE;
    }

    private long archivedLsn() {
        return publisher.replica.catalog().endLsn();
    }

    /** Returns the size of the segments that end after an LSN. */
    static long bytesFrom(List<Segment> segments, long lsn) {
        long bytes = 0;
        for (int i = segments.size() - 1; i >= 0 && segments.get(i).endLsn() > lsn; i--) {
            bytes += segments.get(i).endPosition();
        }
        return bytes;
    }

    long pendingSinceMs() {
        Map.Entry<Long, Long> oldest = pendingMs.higherEntry(archivedLsn());
        return oldest == null ? uncutSinceMs : oldest.getValue();
    }

    @Override
    boolean isDue(long nowMs) {
        return publisher.canPublish() && compacted.ownRunsAreArchived() && nextEndLsn() > archivedLsn();
    }

    /** Returns the end of the next object: a cut, unless too much data precedes the first one. */
    private long nextEndLsn() {
        long from = archivedLsn();
        NavigableSet<Long> cuts = log.marks().cutsFrom(from);
        Long lastCut = cuts.lower(log.committedLsn());
        if (lastCut == null) {
            return from;
        }
        List<Segment> segments = log.segments();
        int first = BinarySearch.first(segments, segment -> segment.endLsn() > from);
        long bytes = 0;
        for (int i = first; i < segments.size() && segments.get(i).firstLsn() < lastCut; i++) {
            Segment segment = segments.get(i);
            long cut = Objects.requireNonNullElse(cuts.floor(segment.firstLsn()), from);
            if (!segment.isSealed() || (bytes >= fullBytes() && cut > from)) {
                return cut;
            }
            if (bytes >= 2 * settings.objectBytes() || i - first == MAX_INPUTS) {
                return cut > from ? cut : segment.firstLsn();
            }
            bytes += segment.endPosition();
        }
        return lastCut;
    }

    @Override
    Task start(long nowMs) {
        if (log.damage().lacksRecords()) {
            return () -> {
                throw new IOException(
                        "the leader's log has lost a segment, which an upload would hide; see braid health");
            };
        }
        long endLsn = nextEndLsn();
        List<Segment> inputs = log.segments().stream()
                .filter(segment -> segment.endLsn() > archivedLsn() && segment.firstLsn() < endLsn)
                .toList();
        CompactionView view = log.view();
        return () -> publisher.publish(endLsn, List.of(), inputs.isEmpty() ? List.of() : upload(inputs, view, nowMs));
    }

    private List<CatalogEntry> upload(List<Segment> inputs, CompactionView view, long nowMs) throws IOException {
        try {
            return publisher.merge(view, inputs, nowMs);
        } catch (CorruptSegmentException | CorruptBatchException e) {
            inputs.forEach(segment -> segment.file().suspect());
            // An object without the batch would replace the other replicas' intact copies.
            throw new IOException(
                    "the leader's log is corrupt (" + e.getMessage()
                            + "); if no other replica repairs it, delete the records that braid log verify reports",
                    e);
        }
    }
}
