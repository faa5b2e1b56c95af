package io.braid.log.index;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.List;

/**
 * Builds the packed index of a sorted segment. Batches are packed as they arrive, so the heap holds no more than the
 * size of the index. If the older segments are known only at the end, each page is packed again with its links.
 */
final class PackedIndexBuilder implements SortedIndexBuilder {
    private final int segment;
    private final SegmentIndexBuilder.PreviousSegment previous;
    private final PagePacker packer;
    private PartitionKey key;
    private int previousSegment;
    /** Null unless the older segments are known from the start. */
    private SegmentLinks earlyLinks;

    PackedIndexBuilder(int segment, SegmentIndexBuilder.PreviousSegment previous) {
        this.segment = segment;
        this.previous = previous;
        this.packer = new PagePacker(segment);
    }

    @Override
    public void linkTo(SegmentIndexes older) {
        earlyLinks = new SegmentLinks(older);
    }

    @Override
    public void add(
            long idMsb,
            long idLsb,
            int partition,
            long baseOffset,
            int lastOffsetDelta,
            long position,
            int size,
            int leaderEpoch,
            long maxTimestamp,
            long lsn)
            throws IOException {
        if (key == null || key.partition() != partition || key.idMsb() != idMsb || key.idLsb() != idLsb) {
            endPartition();
            key = new PartitionKey(idMsb, idLsb, partition);
            previousSegment = previous.of(idMsb, idLsb, partition);
        }
        packer.add(baseOffset, lastOffsetDelta, position, size, leaderEpoch, maxTimestamp, lsn);
    }

    private void endPartition() throws IOException {
        if (key != null) {
            packer.endPartition(
                    key,
                    earlyLinks != null
                            ? earlyLinks.of(key, previousSegment)
                            : new SegmentLinks.Links(previousSegment, -1, 0, Long.MIN_VALUE));
            key = null;
        }
    }

    @Override
    public long write(Path file, SegmentInfo info, SegmentIndexes older) throws IOException {
        return link(info, older).write(file);
    }

    @Override
    public long write(FileChannel into, long at, SegmentInfo info, SegmentIndexes older) throws IOException {
        return link(info, older).write(into, at);
    }

    private PackedIndexWriter link(SegmentInfo info, SegmentIndexes older) throws IOException {
        endPartition();
        if (earlyLinks != null) {
            return new PackedIndexWriter(info, packer, LsnMarks.NONE, true);
        }
        SegmentLinks links = new SegmentLinks(older);
        PagePacker linked = new PagePacker(info.firstSegment());
        List<byte[]> pages = packer.finish();
        for (int i = 0; i < pages.size(); i++) {
            link(pages.set(i, null), links, linked);
        }
        return new PackedIndexWriter(info, linked, LsnMarks.NONE, true);
    }

    private void link(byte[] page, SegmentLinks links, PagePacker linked) throws IOException {
        int entry = 0;
        for (int i = 0; i < PackedPage.BATCHES.rows(page); i++) {
            BatchRow batch = PackedPage.batch(page, i);
            linked.add(
                    batch.baseOffset(),
                    batch.lastOffsetDelta(),
                    batch.position(),
                    batch.sizeBytes(),
                    batch.leaderEpoch(),
                    batch.maxTimestamp(),
                    batch.lsn());
            if (entry < PackedPage.ENTRIES.rows(page) && PackedPage.lastBatch(page, entry) == i) {
                DirectoryEntry ended = PackedPage.entry(page, entry++, segment);
                PartitionKey owner = new PartitionKey(ended.topicIdMsb(), ended.topicIdLsb(), ended.partition());
                linked.endPartition(owner, links.of(owner, ended.previousSegment()));
            }
        }
    }
}
