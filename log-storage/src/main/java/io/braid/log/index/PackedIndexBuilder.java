package io.braid.log.index;

import io.braid.log.rows.RowFileWriter;
import java.io.IOException;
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
    public void add(PartitionKey owner, BatchRow batch) throws IOException {
        if (!owner.equals(key)) {
            endPartition();
            key = owner;
            previousSegment = previous.of(key);
        }
        packer.add(batch);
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
    public long write(RowFileWriter.Target target, SegmentInfo info, SegmentIndexes older) throws IOException {
        endPartition();
        PagePacker linked = earlyLinks != null ? packer : link(info, older);
        return new SegmentIndexWriter(info, linked, LsnMarks.NONE, true, 0).writePacked(target);
    }

    private PagePacker link(SegmentInfo info, SegmentIndexes older) throws IOException {
        SegmentLinks links = new SegmentLinks(older);
        PagePacker linked = new PagePacker(info.firstSegment());
        List<byte[]> pages = packer.finish();
        for (int i = 0; i < pages.size(); i++) {
            link(pages.set(i, null), links, linked);
        }
        return linked;
    }

    private void link(byte[] page, SegmentLinks links, PagePacker linked) throws IOException {
        int entry = 0;
        for (int i = 0; i < PackedPage.BATCHES.rows(page); i++) {
            linked.add(PackedPage.batch(page, i));
            if (entry < PackedPage.ENTRIES.rows(page) && PackedPage.lastBatch(page, entry) == i) {
                DirectoryEntry ended = PackedPage.entry(page, entry++, segment);
                linked.endPartition(ended.key(), links.of(ended.key(), ended.previousSegment()));
            }
        }
    }
}
