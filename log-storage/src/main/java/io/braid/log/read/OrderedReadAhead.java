package io.braid.log.read;

import io.braid.log.index.DirectoryEntry;
import io.braid.log.index.SegmentIndex;
import io.braid.log.remote.ObjectFormat;
import io.braid.log.remote.ObjectReader;
import io.braid.log.remote.Urgency;
import io.braid.log.segment.Segment;
import java.io.IOException;
import java.util.BitSet;

/**
 * Downloads the selected topics from the next objects in parallel, so that a narrow view does not wait for each object
 * in turn. Used by one thread, once; blocks on index files.
 */
final class OrderedReadAhead {
    private static final int MAX_OBJECTS = 16;
    private static final int MAX_INDEX_ENTRIES = 1 << 16;
    private static final int MAX_BYTES = 16 << 20;

    private final OrderedPass pass;
    private int entriesLeft = MAX_INDEX_ENTRIES;
    private long bytesLeft = MAX_BYTES;

    OrderedReadAhead(OrderedPass pass) {
        this.pass = pass;
    }

    void start(EntryView view, long fromLsn) {
        long lsn = fromLsn;
        try {
            for (int i = 0; i < MAX_OBJECTS && lsn < pass.endLsn() && hasBudget(); i++) {
                Segment segment = view.from(lsn).map(EntryView.Extent::segment).orElse(null);
                ObjectReader reader = ArchivedPartition.reader(segment);
                if (reader == null) {
                    return;
                }
                SegmentIndex index = segment.index();
                BitSet blocks = new BitSet();
                index.forEach(entry -> add(index, entry, blocks));
                reader.prefetch(blocks, Urgency.LATER);
                lsn = segment.endLsn();
            }
        } catch (IOException e) {
            // The read that reaches this index reports the failure.
        }
    }

    private boolean add(SegmentIndex index, DirectoryEntry entry, BitSet blocks) throws IOException {
        entriesLeft--;
        if (pass.wants(entry.topicIdMsb(), entry.topicIdLsb(), entry.partition())) {
            long position = index.batch(entry.firstRow()).position();
            long bytes = Math.min(bytesLeft, entry.bytes());
            blocks.set(ObjectFormat.blockOf(position), ObjectFormat.blockOf(position + bytes - 1) + 1);
            bytesLeft -= bytes;
        }
        return hasBudget();
    }

    private boolean hasBudget() {
        return entriesLeft > 0 && bytesLeft > 0;
    }
}
