package io.braid.log.index;

import io.braid.log.rows.BinarySearch;
import io.braid.log.rows.RowCursor;
import io.braid.log.table.PartitionKey;
import java.io.IOException;
import java.util.Optional;

/** Iterates over the partitions of a sealed segment's index in key order. Owned by one thread; blocks. */
public final class SegmentWalk {
    private final SegmentIndex index;
    private final RowCursor directory = new RowCursor();
    private final RowCursor batches = new RowCursor();
    private int row = -1;
    private DirectoryEntry entry;

    public SegmentWalk(SegmentIndex index) {
        this.index = index;
    }

    /** Advances to the next partition. Returns empty at the end. */
    public Optional<DirectoryEntry> next() throws IOException {
        return moveTo(row + 1);
    }

    /** Moves to a row of the directory, in either direction. Returns empty if the row is beyond the end. */
    public Optional<DirectoryEntry> moveTo(int target) throws IOException {
        row = Math.min(target, index.partitions());
        entry = row < index.partitions() ? index.directory().entry(directory, row) : null;
        return Optional.ofNullable(entry);
    }

    /** Skips the rest of the current topic in logarithmic time, and then advances like {@link #next}. */
    public Optional<DirectoryEntry> nextTopic() throws IOException {
        int step = 1;
        while (isOfTopic(row + step)) {
            row += step;
            step *= 2;
        }
        for (step /= 2; step > 0; step /= 2) {
            row += isOfTopic(row + step) ? step : 0;
        }
        return next();
    }

    private boolean isOfTopic(int otherRow) throws IOException {
        if (otherRow >= index.partitions()) {
            return false;
        }
        DirectoryEntry other = index.directory().entry(directory, otherRow);
        return other.topicIdMsb() == entry.topicIdMsb() && other.topicIdLsb() == entry.topicIdLsb();
    }

    /** Moves to the first partition of a topic, and returns false if the segment has none. */
    public boolean seekTopic(long idMsb, long idLsb) throws IOException {
        PartitionKey first = new PartitionKey(idMsb, idLsb, 0);
        int found = BinarySearch.first(
                0, index.partitions(), at -> moveTo(at).orElseThrow().key().compareTo(first) >= 0);
        return moveTo(found).isPresent() && entry.topicIdMsb() == idMsb && entry.topicIdLsb() == idLsb;
    }

    /** Returns batch {@code i} of the current partition. */
    public BatchLocation batch(int i) throws IOException {
        return index.batch(batches, entry.firstRow() + i);
    }
}
