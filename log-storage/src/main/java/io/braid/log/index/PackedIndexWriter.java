package io.braid.log.index;

import io.braid.log.rows.Attributes;
import io.braid.log.rows.PackedTable;
import io.braid.log.rows.RowFileWriter;
import io.braid.log.rows.Section;
import io.braid.log.table.PartitionTableSnapshot;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/** Writes index files of {@link PackedPage}s, which require {@code metadata.version} 10. Any thread; blocks. */
public final class PackedIndexWriter {
    /** The head rows of this many partitions are read together, so that the CPU overlaps their cache misses. */
    private static final int BLOCK = 64;

    private final SegmentInfo info;
    private final List<byte[]> pages;
    private final LsnMarks marks;
    private final Attributes attributes;

    PackedIndexWriter(SegmentInfo info, PagePacker packer, LsnMarks marks, boolean hasLsns) {
        this(info, packer, marks, hasLsns, IndexFormat.tags(info));
    }

    private PackedIndexWriter(
            SegmentInfo info, PagePacker packer, LsnMarks marks, boolean hasLsns, Map<Integer, Long> tags) {
        this.info = info;
        this.pages = packer.finish();
        this.marks = marks;
        tags.put(IndexFormat.TAG_PARTITIONS, (long) packer.partitions());
        tags.put(IndexFormat.TAG_BATCHES, (long) packer.batches());
        tags.put(IndexFormat.TAG_HAS_LSNS, hasLsns ? 1L : 0L);
        tags.put(IndexFormat.TAG_OLDEST_MS, packer.times().oldestMs());
        tags.put(IndexFormat.TAG_NEWEST_MS, packer.times().newestMs());
        this.attributes = new Attributes(tags);
    }

    /** Writes the index of a rolled segment; see {@link SegmentIndexWriter#write}. */
    public static long write(
            Path file, SegmentInfo info, PartitionTableSnapshot partitions, ActiveIndexView index, SegmentIndexes older)
            throws IOException {
        SegmentKeys keys = new SegmentKeys(partitions, index);
        SegmentLinks links = new SegmentLinks(older);
        PagePacker packer = new PagePacker(info.firstSegment());
        long omittedBytes = index.bytesBefore(info.endPosition());
        int[] chain = new int[16];
        int[] earlier = new int[BLOCK];
        for (int i = 0; i < keys.size(); i++) {
            for (int ahead = 0; i % BLOCK == 0 && ahead < Math.min(BLOCK, keys.size() - i); ahead++) {
                earlier[ahead] = index.previous(keys.head(i + ahead));
            }
            chain[0] = keys.head(i);
            int count = 1;
            for (int row = earlier[i % BLOCK]; row >= 0; row = index.previous(row)) {
                chain = count < chain.length ? chain : Arrays.copyOf(chain, 2 * count);
                chain[count++] = row;
            }
            int previous = index.previousSegment(chain[count - 1]);
            while (count > 0) {
                int row = chain[--count];
                omittedBytes -= index.sizeBytes(row);
                packer.add(
                        index.baseOffset(row),
                        (int) (index.lastOffset(row) - index.baseOffset(row)),
                        index.position(row),
                        index.sizeBytes(row),
                        index.leaderEpoch(row),
                        index.maxTimestamp(row),
                        -1);
            }
            PartitionKey key = keys.key(i);
            packer.endPartition(key, links.of(key, previous));
        }
        Map<Integer, Long> tags = IndexFormat.tags(info);
        tags.put(IndexFormat.TAG_OMITTED_BYTES, omittedBytes);
        return new PackedIndexWriter(info, packer, index.marks(), false, tags).write(file);
    }

    long write(Path file) throws IOException {
        try (RowFileWriter writer = new RowFileWriter(file, IndexFormat.MAGIC, IndexFormat.stamp(info), sections())) {
            return write(writer);
        }
    }

    long write(FileChannel into, long at) throws IOException {
        try (RowFileWriter writer =
                new RowFileWriter(into, at, IndexFormat.MAGIC, IndexFormat.stamp(info), sections())) {
            return write(writer);
        }
    }

    private List<Section> sections() {
        List<Section> sections = new ArrayList<>();
        sections.add(attributes.section());
        sections.add(new Section(IndexFormat.PACKED_FENCES, Fences.ROW_BYTES, true, 0, pages.size()));
        sections.add(new Section(IndexFormat.PACKED_PAGES, PackedTable.PAGE_BYTES, true, 0, pages.size()));
        if (marks.size() > 0) {
            sections.add(Section.of(IndexFormat.MARKS, IndexFormat.MARK_BYTES, marks.size()));
        }
        return sections;
    }

    private long write(RowFileWriter writer) throws IOException {
        attributes.write(writer);
        Fences.write(pages, writer);
        for (byte[] page : pages) {
            writer.row().put(page);
        }
        for (int i = 0; i < marks.size(); i++) {
            writer.row().putLong(marks.lsn(i)).putLong(marks.position(i));
        }
        return writer.commit();
    }
}
