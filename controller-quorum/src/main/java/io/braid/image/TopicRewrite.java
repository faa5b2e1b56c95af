package io.braid.image;

import io.braid.image.collection.TopicHashes;
import io.braid.image.replay.ReplayRule;
import java.io.IOException;
import java.nio.channels.SeekableByteChannel;
import java.nio.channels.WritableByteChannel;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;

/**
 * Moves topics into a new {@link TopicFile}: a <em>flush</em> takes them from the heap, and a <em>merge</em> from other files. The
 * caller runs {@link #writeTo}, opens the result, and passes it to {@link #applyTo}. Used by one thread at a time.
 */
public final class TopicRewrite {
    /** A merge multiplies the size of each input by about this factor or more, which bounds how often a topic is rewritten. */
    private static final double MIN_GROWTH = 3.5;

    /** A file must fit into one buffer. */
    private static final long MAX_FILE_BYTES = 2_000_000_000;

    /** More than a topic needs besides its name: its row, its index slots, and its share of the directory and the checksums. */
    private static final int TOPIC_BYTES = TopicFile.ROW_BYTES + 23;

    private final List<? extends SortedTopics> inputs;

    // The contents of the new file.
    private final List<TopicImage> shapes = new ArrayList<>();
    private int[] counts = new int[1];
    private int topics;
    private long nameBytes;

    private TopicRewrite(List<? extends SortedTopics> inputs) {
        this.inputs = inputs;
    }

    /** Plans a flush, if {@code metadata.version} allows files and the heap has at least this many topics that a file can hold. */
    public static Optional<TopicRewrite> flush(ClusterImage image, int minTopics) {
        TopicTable table = image.topics;
        return ReplayRule.TOPIC_FILES.appliesAt(image.metadataVersion())
                        && table.shapes.storableTopics() - table.files.size >= Math.max(1, minTopics)
                ? Optional.of(new TopicRewrite(List.of(table.heap)))
                : Optional.empty();
    }

    /** Plans a merge of files of similar size, or else of one file whose rows are mostly removed. */
    public static Optional<TopicRewrite> merge(ClusterImage image) {
        List<StoredTopics> parts = image.topics.files.parts;
        for (int largest = 0; largest < parts.size(); largest++) {
            long topics = 0;
            long bytes = 0;
            int end = largest;
            for (; end < parts.size() && bytes + maxBytes(parts.get(end)) <= MAX_FILE_BYTES; end++) {
                bytes += maxBytes(parts.get(end));
                topics += parts.get(end).size();
            }
            if (topics >= MIN_GROWTH * parts.get(largest).size()) {
                return Optional.of(new TopicRewrite(parts.subList(largest, end)));
            }
        }
        return parts.stream()
                .filter(part -> 2 * part.size() < part.rows())
                .findFirst()
                .map(part -> new TopicRewrite(List.of(part)));
    }

    /** Returns an upper bound on the disk space of the file and the scratch file. */
    public long estimatedBytes() {
        return TopicFile.PAGE_BYTES
                + inputs.stream()
                        .mapToLong(input -> (long) Long.BYTES * input.rows()
                                + (input instanceof StoredTopics part
                                        ? maxBytes(part)
                                        : (long) input.rows() * (TOPIC_BYTES + TopicHashes.MAX_NAME_LENGTH)))
                        .sum();
    }

    private static long maxBytes(StoredTopics part) {
        return (long) TOPIC_BYTES * part.size() + part.nameBytes();
    }

    /**
     * Writes the file. Call this once. A flush that exceeds the maximum file size leaves the remaining topics on the heap.
     *
     * @param scratch an empty file, which receives 8 bytes per topic
     */
    public void writeTo(WritableByteChannel out, SeekableByteChannel scratch) throws IOException {
        writeTo(new TopicFileWriter(out, scratch, TopicFileWriter.WINDOW_SLOTS));
    }

    void writeTo(TopicFileWriter writer) throws IOException {
        IdentityHashMap<TopicImage, Integer> indexes = new IdentityHashMap<>();
        TopicCursor cursor = TopicCursor.merging(inputs, "");
        while ((long) TOPIC_BYTES * topics + nameBytes < MAX_FILE_BYTES && cursor.next()) {
            if (TopicShapes.isStorable(cursor.shape)) {
                int index = indexes.computeIfAbsent(cursor.shape, this::addShape);
                counts[index]++;
                topics++;
                nameBytes += cursor.nameLength;
                writer.append(cursor, index);
            }
        }
        writer.finish();
    }

    private int addShape(TopicImage shape) {
        shapes.add(shape);
        counts = shapes.size() > counts.length ? Arrays.copyOf(counts, 2 * counts.length) : counts;
        return shapes.size() - 1;
    }

    /**
     * Returns an equal image that uses the written file.
     *
     * @param image for a flush, the image on which it was planned; for a merge, that image or a later one
     */
    public ClusterImage applyTo(ClusterImage image, TopicFile file) {
        TopicTable table = image.topics;
        StoredTopics written =
                StoredTopics.of(file, shapes, Arrays.copyOf(counts, shapes.size()), new long[0], nameBytes);
        if (inputs.get(0) instanceof HeapTopics flushed) {
            ImageBuilder.require(flushed.equals(table.heap), "unchanged topics for", file.name());
            return image.withTopics(
                    new TopicTable(restOf(flushed), table.files.with(written), table.shapes, table.journal));
        }
        List<StoredTopics> parts = new ArrayList<>(table.files.parts);
        for (SortedTopics input : inputs) {
            StoredTopics then = (StoredTopics) input;
            Optional<StoredTopics> now = parts.stream()
                    .filter(part -> part.file().equals(then.file()))
                    .findFirst();
            now.ifPresent(parts::remove);
            written = withoutLaterRemovals(written, then, now);
        }
        parts.add(written.withShapes(use -> table.shapes.uses().get(use.shape()).shape()));
        TopicFileSet files = new TopicFileSet(parts);
        ImageBuilder.require(files.size == table.files.size, "later image for", file.name());
        return image.withTopics(new TopicTable(table.heap, files, table.shapes, table.journal));
    }

    /** Removes the topics that have left an input during the merge. An input that has lost all topics is no longer in the image. */
    private static StoredTopics withoutLaterRemovals(
            StoredTopics merged, StoredTopics then, Optional<StoredTopics> now) {
        BitSet gone = new BitSet();
        now.ifPresentOrElse(part -> gone.or(BitSet.valueOf(part.removed())), () -> gone.set(0, then.rows()));
        gone.andNot(BitSet.valueOf(then.removed()));
        Object owner = new Object();
        StoredTopics rest = merged;
        for (int row = gone.nextSetBit(0); row >= 0; row = gone.nextSetBit(row + 1)) {
            TopicRow topic = then.file().row(row);
            rest = rest.without(rest.find(topic.idMsb(), topic.idLsb()), owner);
        }
        return rest;
    }

    /** Returns the topics that a flush has not written, by removing the written ones or copying the others, whichever are fewer. */
    private HeapTopics restOf(HeapTopics flushed) {
        boolean copies = 2 * topics >= flushed.rows();
        HeapTopicsBuilder rest = new HeapTopicsBuilder(copies ? HeapTopics.EMPTY : flushed);
        TopicCursor cursor = flushed.cursor(0, flushed.rows());
        int left = topics;
        while (cursor.next()) {
            boolean isWritten = TopicShapes.isStorable(cursor.shape) && left-- > 0;
            if (copies && !isWritten) {
                rest.add(cursor.topic(), cursor.shape);
            } else if (!copies && isWritten) {
                rest.remove(cursor.topic());
            }
        }
        return rest.build();
    }
}
