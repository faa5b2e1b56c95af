package io.braid.log.read;

import io.braid.log.index.SegmentIndex;
import io.braid.log.rows.RowCursor;
import io.braid.log.segment.CompactedSet;
import io.braid.log.segment.Segment;
import java.io.IOException;
import java.util.Optional;
import org.apache.kafka.common.Uuid;

/**
 * Finds batches in older formats that have no {@link LogOffsets}, so that a read in log order omits them: very large
 * batches, and compacted batches whose LSNs release 0.1.0 did not keep. Used once, by one thread; blocks.
 */
public final class OmittedBatches implements LogOrderReader.Topics {
    /** Selects the batches that a reader needs. */
    public interface Wanted {
        boolean test(long idMsb, long idLsb, int partition, long lastOffset) throws IOException;
    }

    private final Wanted wanted;
    private Optional<Uuid> topic = Optional.empty();

    private OmittedBatches(Wanted wanted) {
        this.wanted = wanted;
    }

    /** Returns the topic of any omitted batch that is wanted. Reads only indexes, apart from the last old segments. */
    public static Optional<Uuid> find(EntryView log, Wanted wanted) throws IOException {
        OmittedBatches search = new OmittedBatches(wanted);
        LogOffsets offsets = log.offsets();
        long endLsn = Math.min(offsets.countedFrom(), log.nextLsn());
        for (Optional<EntryView.Extent> at = log.from(0);
                at.isPresent() && at.get().segment().firstLsn() < endLsn;
                at = log.from(at.get().endLsn())) {
            Segment segment = at.get().segment();
            if (segment.isSealed() && (segment.isSorted() || at.get().endLsn() <= endLsn)) {
                search.searchIndex(segment, offsets);
            } else {
                long end = offsets.of(Math.min(endLsn, at.get().endLsn()));
                new LogOrderReader()
                        .read(log, offsets.of(segment.firstLsn()), end, Integer.MAX_VALUE, search, batch -> true);
            }
        }
        for (CompactedSet.Member member : log.compacted().members()) {
            search.searchIndex(member.segment(), offsets);
        }
        return search.topic;
    }

    private void searchIndex(Segment segment, LogOffsets offsets) throws IOException {
        SegmentIndex index = segment.index();
        RowCursor cursor = new RowCursor();
        index.forEach(entry -> {
            long[] lastOffset = {-1};
            index.forEachBatch(cursor, entry, (row, batch) -> {
                if ((batch.lsn() < 0 && segment.isCompacted())
                        || !offsets.hasRoom(batch.lsn(), batch.lastOffsetDelta() + 1L)) {
                    lastOffset[0] = batch.lastOffset();
                }
            });
            if (lastOffset[0] >= 0) {
                onOmitted(entry.topicIdMsb(), entry.topicIdLsb(), entry.partition(), lastOffset[0]);
            }
            return topic.isEmpty();
        });
    }

    @Override
    public boolean contains(long idMsb, long idLsb) {
        return true;
    }

    @Override
    public void onOmitted(long idMsb, long idLsb, int partition, long lastOffset) throws IOException {
        if (wanted.test(idMsb, idLsb, partition, lastOffset)) {
            topic = Optional.of(new Uuid(idMsb, idLsb));
        }
    }
}
