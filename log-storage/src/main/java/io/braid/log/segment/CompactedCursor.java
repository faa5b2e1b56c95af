package io.braid.log.segment;

import io.braid.log.disk.SegmentDeletedException;
import io.braid.log.index.DirectoryEntry;
import io.braid.log.index.DirectorySearch;
import io.braid.log.table.PartitionKey;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Looks up many partitions in a {@link CompactedSet}. Keys may come in any order, but ascending keys read each
 * directory page only once. Buffers two pages per run. Owned by one thread; blocks.
 */
public final class CompactedCursor {
    /** The runs, newest first. */
    private final List<RunSearch> runs = new ArrayList<>();

    private final List<SegmentSlice> slices = new ArrayList<>();

    CompactedCursor(List<List<CompactedSet.Member>> newestFirst) {
        newestFirst.forEach(run -> runs.add(new RunSearch(run)));
    }

    /** Returns a partition's current compacted batches in offset order. The list is valid until the next call. */
    public List<SegmentSlice> slices(PartitionKey key) throws IOException {
        slices.clear();
        int i = 0;
        while (i < runs.size() && runs.get(i).members.get(0).segment().isArchived()) {
            runs.get(i++).addSlices(key, endOffset());
        }
        int archived = slices.size();
        long archivedEnd = endOffset();
        while (i < runs.size()) {
            runs.get(i++).addSlices(key, slices.size() == archived ? 0 : endOffset());
        }
        if (archived > 0 && slices.size() > archived) {
            (endOffset() > archivedEnd ? slices.subList(0, archived) : slices.subList(archived, slices.size())).clear();
        }
        return slices;
    }

    private long endOffset() {
        return slices.isEmpty() ? 0 : slices.get(slices.size() - 1).endOffset();
    }

    /** Like {@link CompactedSet#endOffset}. */
    public long endOffset(PartitionKey key) throws IOException {
        slices(key);
        return endOffset();
    }

    /** Returns the offset below which a partition's batches in a segment are superseded by newer compacted segments. */
    public long supersededBelow(Segment segment, PartitionKey key) throws IOException {
        if (!segment.isCompacted()) {
            return endOffset(key);
        }
        return slices(key).stream()
                .filter(slice -> slice.segment() == segment)
                .mapToLong(SegmentSlice::fromOffset)
                .findFirst()
                .orElse(Long.MAX_VALUE);
    }

    /** Returns whether some of the entry's batches are still current, not superseded by a newer run. */
    public boolean isCurrent(CompactedSet.Member member, DirectoryEntry entry) throws IOException {
        return slices(entry.key()).stream().anyMatch(slice -> slice.segment() == member.segment());
    }

    /** A position in one run. */
    private final class RunSearch {
        private final List<CompactedSet.Member> members;

        /** The first member that does not end before the last key. */
        private int first;

        private Segment searched;
        private DirectorySearch search;

        RunSearch(List<CompactedSet.Member> members) {
            this.members = members;
        }

        void addSlices(PartitionKey key, long fromOffset) throws IOException {
            while (first > 0 && members.get(first - 1).last().compareTo(key) >= 0) {
                first--;
            }
            while (first < members.size() && members.get(first).last().compareTo(key) < 0) {
                first++;
            }
            for (int i = first; i < members.size() && members.get(i).first().compareTo(key) <= 0; i++) {
                Segment segment = members.get(i).segment();
                Optional<DirectoryEntry> entry = find(segment, key);
                if (entry.isPresent() && entry.get().lastOffset() >= fromOffset) {
                    slices.add(new SegmentSlice(segment, entry.get(), fromOffset));
                }
            }
        }

        /** Returns a partition's directory entry, or empty if it has none or the segment was deleted as dead. */
        private Optional<DirectoryEntry> find(Segment segment, PartitionKey key) throws IOException {
            if (segment.isDeleted()) {
                return Optional.empty();
            }
            try {
                if (segment != searched) {
                    search = DirectorySearch.of(segment.index());
                    searched = segment;
                }
                return search.find(key);
            } catch (SegmentDeletedException | ClosedChannelException e) {
                if (segment.isDeleted()) {
                    return Optional.empty();
                }
                throw segment.deleted();
            }
        }
    }
}
