package io.braid.log.archive;

import io.braid.log.catalog.CatalogEntry;
import io.braid.log.catalog.OpenArchive;
import io.braid.log.index.BatchLocation;
import io.braid.log.index.DirectoryEntry;
import io.braid.log.index.SegmentWalk;
import io.braid.log.merge.CompactionView;
import io.braid.log.remote.ObjectFormat;
import io.braid.log.segment.CompactedCursor;
import io.braid.log.segment.CompactedSet;
import io.braid.log.segment.Segment;
import io.braid.log.table.PartitionKey;
import io.braid.log.table.PartitionState;
import io.braid.log.table.TableReader;
import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Translates damaged blocks into offset ranges with the local indexes. Used once, by one thread; blocks. */
final class UnreadableRanges {
    private final List<ArchiveDamage.Range> ranges = new ArrayList<>();

    /** The position of each partition's last range. */
    private final Map<PartitionKey, Integer> last = new HashMap<>();

    private UnreadableRanges() {}

    static List<ArchiveDamage.Range> of(OpenArchive archive, List<CatalogEntry> damaged, CompactionView view)
            throws IOException {
        UnreadableRanges found = new UnreadableRanges();
        CompactedCursor compacted = CompactedSet.of(archive.compacted()).cursor();
        for (CatalogEntry entry : damaged) {
            BitSet lost = archive.object(entry).health().damagedBlocks();
            lost.andNot(archive.object(entry).keptBlocks());
            if (archive.state().reads(entry)) {
                try (TableReader partitions = view.tables().reader()) {
                    found.scan(archive.segment(entry), lost, partitions, compacted);
                }
            }
        }
        return List.copyOf(found.ranges);
    }

    private void scan(Segment segment, BitSet lost, TableReader partitions, CompactedCursor compacted)
            throws IOException {
        SegmentWalk walk = new SegmentWalk(segment.index());
        for (DirectoryEntry entry = walk.next().orElse(null);
                entry != null && hasRoom();
                entry = walk.next().orElse(null)) {
            PartitionKey key = entry.key();
            PartitionState state = partitions.find(key.idMsb(), key.idLsb(), key.partition());
            if (state == null) {
                continue;
            }
            long start = Math.max(state.logStartOffset(), compacted.supersededBelow(segment, key));
            long previousOffset = entry.firstOffset() - 1;
            for (int i = 0; i < entry.batches() && hasRoom(); i++) {
                BatchLocation batch = walk.batch(i);
                int block = lost.nextSetBit(ObjectFormat.blockOf(batch.position()));
                if (batch.lastOffset() >= start
                        && block >= 0
                        && block <= ObjectFormat.blockOf(batch.position() + batch.sizeBytes() - 1)) {
                    add(
                            new ArchiveDamage.Range(key, Math.max(start, batch.baseOffset()), batch.lastOffset()),
                            previousOffset);
                }
                previousOffset = batch.lastOffset();
            }
        }
    }

    private boolean hasRoom() {
        return ranges.size() < ArchiveDamage.MAX_RANGES;
    }

    /** Extends the partition's last range if that ends with the preceding batch. */
    private void add(ArchiveDamage.Range batch, long previousOffset) {
        Integer at = last.get(batch.partition());
        if (at != null && ranges.get(at).lastOffset() == previousOffset) {
            ranges.set(
                    at,
                    new ArchiveDamage.Range(batch.partition(), ranges.get(at).firstOffset(), batch.lastOffset()));
        } else {
            last.put(batch.partition(), ranges.size());
            ranges.add(batch);
        }
    }
}
