package io.braid.log;

import io.braid.log.damage.GapFile;
import io.braid.log.damage.Hole;
import io.braid.log.disk.DurableFiles;
import io.braid.log.disk.IoFunction;
import io.braid.log.entry.LogPosition;
import io.braid.log.entry.LostEntries;
import io.braid.log.files.LogContext;
import io.braid.log.files.LogFiles;
import io.braid.log.merge.LiveManifest;
import io.braid.log.read.EntryView;
import io.braid.log.recovery.DeletedRanges;
import io.braid.log.recovery.GapMarker;
import io.braid.log.segment.Segment;
import io.braid.log.segment.SegmentList;
import io.braid.log.table.EpochTable;
import io.braid.log.write.FlushMark;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * One attempt to write the segments of a gap again, so that the next recovery replays them. It needs only the segments that end after the
 * last checkpoint before the loss. The tables are then complete, and a {@link SegmentRebuild} can restore the earlier segments.
 * Created on the shard thread, and then used by one thread at a time; blocks.
 */
public final class GapRebuild implements SegmentRepair {
    private final LogContext context;
    private final int logTag;
    private final List<Segment> segments;
    private final EntryView own;
    private final EpochTable epochs;
    private final LostEntries gap;
    private final boolean tablesComplete;
    private final long frontierLsn;
    private final int firstOrdinal;
    private final List<Written> written = new ArrayList<>();

    /** The checkpoint from which the next recovery replays, or 0. */
    private long baseLsn;

    /** Sends a request to {@link LogRepairs#entriesAt} on another replica. Returns no entries if it does not respond. */
    public interface Donor {
        ByteBuffer entries(long fromLsn, long toLsn, int leaderEpoch) throws IOException;
    }

    /**
     * The LSNs from the start of a segment to the next one, or those of the ordinals that have left no file.
     *
     * @param segment absent in the second case
     */
    private record Place(int firstOrdinal, int lastOrdinal, long firstLsn, long endLsn, Optional<Segment> segment) {}

    private record Written(Place place, GapFile way, Path temporary) {
        /** Returns whether the later indexes may lack links to this segment. */
        boolean addsBatches() {
            return place.segment
                    .filter(old -> old.endLsn() == place.endLsn && old.file().isMissing())
                    .isEmpty();
        }
    }

    GapRebuild(LogContext context, SharedLog log, LostEntries gap) {
        this.context = context;
        this.logTag = log.tail().logTag();
        this.segments = log.segments().all();
        this.own = log.entries();
        this.epochs = log.epochs().copy();
        this.gap = gap;
        this.tablesComplete = log.damage().areTablesComplete();
        this.frontierLsn = log.archive().status().frontierLsn();
        this.firstOrdinal = log.segments().list().archived().lastReplaced() + 1;
    }

    /**
     * Writes the new segments.
     *
     * @throws IOException if the donors have no entire segment that the log lacks
     */
    public void prepare(List<Donor> donors) throws IOException {
        baseLsn = context.files().checkpoints().stream()
                .mapToLong(LogFiles::checkpointLsn)
                .filter(lsn -> lsn < gap.toLsn())
                .max()
                .orElse(0);
        if (segments.stream().anyMatch(one -> one.endLsn() > baseLsn && one.isSorted())) {
            throw new IOException("no checkpoint precedes the gap, and the log has merged segments");
        }
        String problem = "the gap has no segment that a replay needs";
        boolean contiguous = true;
        for (Place place : places()) {
            boolean filled = place.segment.isPresent();
            for (GapFile way : ways(place)) {
                try {
                    written.add(new Written(place, way, way.write(context, logTag, sources(way, donors))));
                    filled = true;
                    break;
                } catch (IOException e) {
                    problem = String.valueOf(e.getMessage());
                }
            }
            contiguous &= filled;
        }
        // Without a checkpoint, the replay would forget the effects of deleted segments.
        if (written.isEmpty() || (baseLsn == 0 && !contiguous)) {
            for (Written one : written) {
                Files.delete(one.temporary);
            }
            throw new IOException(problem);
        }
    }

    private List<Place> places() {
        List<Place> places = new ArrayList<>();
        int ordinal = firstOrdinal;
        long lsn = frontierLsn;
        for (int i = 0; i < segments.size(); i++) {
            Segment segment = segments.get(i);
            if (lsn < segment.firstLsn()) {
                places.add(new Place(ordinal, segment.ordinal() - 1, lsn, segment.firstLsn(), Optional.empty()));
            }
            ordinal = segment.lastOrdinal() + 1;
            boolean adjacent = i + 1 < segments.size() && segments.get(i + 1).ordinal() == ordinal;
            lsn = adjacent && !segment.isSorted() ? segments.get(i + 1).firstLsn() : segment.endLsn();
            places.add(new Place(segment.ordinal(), segment.ordinal(), segment.firstLsn(), lsn, Optional.of(segment)));
        }
        return places;
    }

    private List<GapFile> ways(Place place) throws IOException {
        if (place.endLsn <= Math.max(baseLsn, gap.fromLsn()) || place.firstLsn >= gap.toLsn()) {
            return List.of();
        }
        if (place.segment.filter(one -> !one.file().isMissing()).isPresent()) {
            return GapFile.completing(place.segment.get(), place.endLsn, logTag);
        }
        return tablesComplete || place.lastOrdinal < Math.max(1, place.firstOrdinal) // No segment has the ordinal 0.
                ? List.of()
                : List.of(new GapFile(place.lastOrdinal, place.firstLsn, 0, place.firstLsn, place.endLsn));
    }

    private List<IoFunction<Long, ByteBuffer>> sources(GapFile way, List<Donor> donors) {
        int epoch = Math.max(0, epochs.epochAt(way.endLsn())); // The table misses an epoch that starts in the gap.
        List<IoFunction<Long, ByteBuffer>> sources = new ArrayList<>();
        donors.forEach(donor -> sources.add(lsn -> donor.entries(lsn, way.endLsn(), epoch)));
        sources.add(lsn -> own.intactEntries(lsn, way.endLsn(), epoch, Hole.MAX_BYTES));
        return sources;
    }

    /** After the first step, every recovery finds the remaining losses by itself. */
    @Override
    public void install(SegmentList current, LiveManifest manifest, DeletedRanges deleted, Optional<LostEntries> lost)
            throws IOException {
        LogFiles files = context.files();
        if (!current.all().equals(segments)
                || (baseLsn > 0 && Files.notExists(files.checkpoint(baseLsn)))
                || !written.stream().map(Written::temporary).allMatch(Files::exists)) {
            return;
        }
        files.removeCheckpointsAbove(baseLsn);
        Files.deleteIfExists(files.keyManifest()); // A build may have skipped the lost segments.
        written.forEach(one -> deleted.remove(one.place.firstLsn, one.place.endLsn));
        deleted.save();
        files.removeIndexesFrom(written.stream()
                .filter(Written::addsBatches)
                .mapToInt(one -> one.place.firstOrdinal)
                .min()
                .orElse(Integer.MAX_VALUE));
        for (Written one : written) {
            install(one, manifest);
        }
        GapMarker.remove(files.directory());
    }

    private void install(Written one, LiveManifest manifest) throws IOException {
        LogFiles files = context.files();
        int ordinal = one.way.ordinal();
        if (LogPosition.segment(FlushMark.read(files.flushMark())) == ordinal) {
            Files.delete(files.flushMark()); // The new file has other positions.
        }
        Files.deleteIfExists(LogFiles.index(one.way.path(context)));
        DurableFiles.force(files.directory());
        Files.move(one.temporary, one.way.path(context), StandardCopyOption.ATOMIC_MOVE);
        DurableFiles.force(files.directory());
        if (one.place.segment.isEmpty()) {
            // A checkpoint within the new file can name the other ordinals. Lookups pass those only while they count as
            // lost.
            int first = baseLsn > one.place.firstLsn && ordinal > 1 ? ordinal : one.place.firstOrdinal;
            manifest.change(now -> now.withFound(first, ordinal));
        }
    }
}
