package io.braid.log.segment;

import io.braid.log.disk.SegmentDeletedException;
import io.braid.log.index.CompactedSegments;
import io.braid.log.index.DirectoryEntry;
import io.braid.log.index.SegmentIndex;
import io.braid.log.rows.BinarySearch;
import io.braid.log.table.PartitionKey;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * A snapshot of a log's compacted segments. Each segment belongs to a <em>run</em>: the output of one compaction pass,
 * sorted by partition and offset. A run holds all surviving batches of a partition up to the last offset that it has
 * for that partition. If several runs hold a partition, reads use the newest run up to its last offset, then the next
 * newest run that extends further, and finally the batches appended after all of them. This rule gives the right result
 * even after a crash during a pass or a deletion.
 *
 * <p>The archive's runs and a replica's own earlier runs may have dropped different tombstones, so a partition never
 * mixes them: it uses the archive's runs unless its own extend further. Immutable and thread-safe.
 */
public final class CompactedSet implements CompactedSegments {
    /** Supplies the log's current set; empty if this set never becomes stale. */
    private final Optional<Supplier<CompactedSet>> current;
    /** The compacted segments, sorted by ordinal. */
    private final List<Member> members;

    private final long endLsn;

    /**
     * A compacted segment.
     *
     * @param run the ordinal of the first segment of its run
     * @param first its first key
     * @param last its last key
     */
    public record Member(Segment segment, int run, PartitionKey first, PartitionKey last) {
        /** Creates a member from the segment's index. Blocks. */
        public static Member of(Segment segment, int run) throws IOException {
            SegmentIndex index = segment.index();
            return new Member(segment, run, index.key(0), index.key(index.partitions() - 1));
        }

        boolean covers(PartitionKey key) {
            return first.compareTo(key) <= 0 && last.compareTo(key) >= 0;
        }
    }

    CompactedSet(Optional<Supplier<CompactedSet>> current, List<Member> members) {
        this.current = current;
        List<Member> sorted = new ArrayList<>(members);
        sorted.sort(Comparator.comparingInt(member -> member.segment().ordinal()));
        this.members = List.copyOf(sorted);
        this.endLsn = members.stream()
                .mapToLong(member -> member.segment().endLsn())
                .max()
                .orElse(0);
    }

    /** Returns the LSN from which no batch has been compacted. */
    public long endLsn() {
        return endLsn;
    }

    /** Returns a set that never becomes stale. */
    public static CompactedSet of(List<Member> members) {
        return new CompactedSet(Optional.empty(), members);
    }

    /** Returns a copy with additional members, ignoring those already present. */
    public CompactedSet with(List<Member> more) {
        List<Member> all = new ArrayList<>(members);
        for (Member member : more) {
            if (get(member.segment().ordinal()) == null) {
                all.add(member);
            }
        }
        return new CompactedSet(current, all);
    }

    public CompactedSet without(List<Segment> removed) {
        return new CompactedSet(
                current,
                members.stream()
                        .filter(member -> !removed.contains(member.segment()))
                        .toList());
    }

    /** Returns the set with other archived members, or this set if they are unchanged. */
    CompactedSet withArchived(List<Member> archived) {
        List<Member> all = Stream.concat(own().stream(), archived.stream()).toList();
        return all.equals(members) ? this : new CompactedSet(current, all);
    }

    /** Returns the members that are not archived. */
    public List<Member> own() {
        int firstArchived =
                BinarySearch.first(members, member -> member.segment().isArchived());
        return members.subList(0, firstArchived);
    }

    public boolean isEmpty() {
        return members.isEmpty();
    }

    public List<Member> members() {
        return members;
    }

    /** Returns the segment with an ordinal, or null if there is none. */
    public Segment get(int ordinal) {
        for (Member member : members) {
            if (member.segment().ordinal() == ordinal) {
                return member.segment();
            }
        }
        return null;
    }

    @Override
    public List<Run> runs(long idMsb, long idLsb, int partition) throws IOException {
        return members.isEmpty() ? List.of() : runs(new PartitionKey(idMsb, idLsb, partition));
    }

    private List<Run> runs(PartitionKey key) throws IOException {
        List<Run> own = runs(own(), key);
        List<Run> archived = runs(members.subList(own().size(), members.size()), key);
        return endOf(own) > endOf(archived) ? own : archived;
    }

    private static long endOf(List<Run> runs) {
        return runs.isEmpty() ? 0 : runs.get(runs.size() - 1).endOffset();
    }

    private static List<Run> runs(List<Member> members, PartitionKey key) throws IOException {
        List<Run> places = new ArrayList<>();
        long end = 0;
        int seenRun = -1;
        for (int i = members.size() - 1; i >= 0; i--) {
            Member member = members.get(i);
            if (member.run() == seenRun || !member.covers(key)) {
                continue;
            }
            Optional<DirectoryEntry> entry = entry(member, key);
            if (entry.isPresent()) {
                seenRun = member.run();
                if (entry.get().lastOffset() >= end) {
                    end = entry.get().lastOffset() + 1;
                    places.add(new Run(member.segment().ordinal(), end));
                }
            }
        }
        return places;
    }

    /** Returns a partition's directory entry in a segment, or empty if the segment was dropped as dead. */
    private static Optional<DirectoryEntry> entry(Member member, PartitionKey key) throws IOException {
        try {
            return member.segment().index().find(key);
        } catch (SegmentDeletedException e) {
            return Optional.empty();
        } catch (ClosedChannelException e) {
            throw new SegmentDeletedException(
                    "compacted segment " + member.segment().ordinal() + " was deleted");
        }
    }

    /**
     * Returns the offset below which a partition's batches outside compacted segments are dead, or 0 if it has no
     * compacted batches. Blocks.
     */
    public long endOffset(long idMsb, long idLsb, int partition) throws IOException {
        return endOf(runs(idMsb, idLsb, partition));
    }

    /** Returns a cursor, which is much cheaper than {@link #endOffset} for many partitions in key order. */
    public CompactedCursor cursor() {
        return new CompactedCursor(byRun());
    }

    /** Returns the runs, newest first, each with its members in key order. */
    public List<List<Member>> byRun() {
        List<List<Member>> runs = new ArrayList<>();
        int end = members.size();
        for (int from = end - 1; from >= 0; from--) {
            if (from == 0 || members.get(from - 1).run() != members.get(from).run()) {
                runs.add(members.subList(from, end));
                end = from;
            }
        }
        return runs;
    }

    /** Returns the run that a segment belongs to, or -1 if there is no such segment. */
    public int run(int ordinal) {
        for (Member member : members) {
            if (member.segment().ordinal() == ordinal) {
                return member.run();
            }
        }
        return -1;
    }

    /** Returns the ordinal of the preceding segment in the run if it holds the partition, otherwise -1. Blocks. */
    public int previous(int run, int ordinal, PartitionKey key) throws IOException {
        for (int i = members.size() - 1; i >= 0; i--) {
            Member member = members.get(i);
            if (member.segment().ordinal() < ordinal && member.run() == run) {
                return entry(member, key).isPresent() ? member.segment().ordinal() : -1;
            }
        }
        return -1;
    }

    /** Returns the total size of the replica's own segments. */
    long sizeBytes() {
        return own().stream()
                .mapToLong(member -> member.segment().endPosition())
                .sum();
    }

    @Override
    public void verify() throws SegmentDeletedException {
        if (current.isPresent() && current.get().get() != this) {
            throw new SegmentDeletedException("the partition was compacted after the view was taken");
        }
    }

    /** {@inheritDoc} A deleted segment ends the chain, because all segments that it linked to were dead too. */
    @Override
    public Optional<SegmentIndex> find(int ordinal) throws IOException {
        Segment segment = get(ordinal);
        return segment == null ? Optional.empty() : segment.indexUnlessDeleted();
    }

    /** Returns whether a segment has lost batches, so that a gap in the offsets need not be the result of compaction. */
    public boolean isIncomplete() {
        for (Member member : members()) {
            if (member.segment().isIncomplete()) {
                return true;
            }
        }
        return false;
    }
}
