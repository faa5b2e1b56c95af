package io.braid.image;

import io.braid.image.TopicShapes.Use;
import io.braid.image.collection.PageArray;
import io.braid.image.collection.RemovedRows;
import io.braid.image.collection.TopicHashes;
import io.braid.image.config.Configs;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The topics that an image has in one {@link TopicFile}: the file, the shapes of its rows, and the rows that are removed. Immutable. */
public final class StoredTopics implements SortedTopics {
    private final TopicFile file;
    private final PageArray<Use> uses;
    private final RemovedRows removed;
    private final long nameBytes;

    private StoredTopics(TopicFile file, PageArray<Use> uses, RemovedRows removed, long nameBytes) {
        this.file = file;
        this.uses = uses;
        this.removed = removed;
        this.nameBytes = nameBytes;
    }

    /**
     * Combines a file with the values that a snapshot has saved from the accessors.
     *
     * @throws IllegalStateException if the values do not belong to the file
     */
    public static StoredTopics of(
            TopicFile file, List<TopicImage> shapes, int[] counts, long[] removed, long nameBytes) {
        Object owner = new Object();
        PageArray<Use> uses = PageArray.empty();
        for (int i = 0; i < counts.length; i++) {
            uses = uses.with(i, new Use(shapes.get(i), counts[i]), owner);
        }
        StoredTopics stored = new StoredTopics(file, uses, RemovedRows.of(removed), nameBytes);
        ImageBuilder.require(stored.size() == Arrays.stream(counts).sum(), "matching topic file", file.name());
        return stored;
    }

    public TopicFile file() {
        return file;
    }

    /** Returns the shapes to which the rows refer by index. Of a shape without topics, only the partition count is valid. */
    public List<TopicImage> shapes() {
        return uses().map(Use::shape).toList();
    }

    /** Returns the number of topics of each shape. */
    public int[] counts() {
        return uses().mapToInt(Use::topics).toArray();
    }

    /** Returns the removed rows, as {@link BitSet#toLongArray} does. */
    public long[] removed() {
        return removed.toBitSet().toLongArray();
    }

    /** Returns the total length of the topics' names. */
    public long nameBytes() {
        return nameBytes;
    }

    /** Returns the number of topics. */
    public int size() {
        return file.rows - removed.count;
    }

    Stream<Use> uses() {
        return IntStream.range(0, uses.size()).mapToObj(uses::get);
    }

    /** Replaces each shape that is in use with an equal object. */
    StoredTopics withShapes(Function<Use, TopicImage> shared) {
        List<TopicImage> shapes = uses().map(use -> use.topics() == 0 ? use.shape() : shared.apply(use))
                .toList();
        return of(file, shapes, counts(), removed(), nameBytes);
    }

    /** Returns whether a row belongs to this file and is not removed. */
    boolean has(TopicRow row) {
        return row.file() == file.serial && !removed.contains(row.row());
    }

    TopicImage topic(TopicRow row) {
        return uses.get(row.shape()).shape().withIdentity(row.idMsb(), row.idLsb(), row.name());
    }

    /** Returns the row of a topic, or null. */
    TopicRow find(long idMsb, long idLsb) {
        return file.findById(
                TopicHashes.ofId(idMsb, idLsb), row -> row.idMsb() == idMsb && row.idLsb() == idLsb && has(row));
    }

    /** Removes a row that {@link #find} returned. Owners work as in {@link PageArray}. */
    StoredTopics without(TopicRow row, Object owner) {
        Use use = uses.get(row.shape());
        // The budget no longer counts the configs of an unused shape.
        Use rest = new Use(use.topics() == 1 ? use.shape().withConfigs(Configs.EMPTY) : use.shape(), use.topics() - 1);
        return new StoredTopics(
                file,
                uses.with(row.shape(), rest, owner),
                removed.with(row.row(), owner),
                nameBytes - row.name().length());
    }

    @Override
    public int rows() {
        return file.rows;
    }

    @Override
    public int rowsBefore(String name) {
        return file.rowsBefore(name);
    }

    @Override
    public int topicsBefore(int row) {
        return row - removed.before(row);
    }

    @Override
    public String nameAt(int row) {
        return file.row(row).name();
    }

    @Override
    public TopicCursor cursor(int fromRow, int toRow) {
        return new TopicFile.Reader(file, fromRow, toRow) {
            @Override
            boolean next() {
                while (super.next()) {
                    if (!removed.contains(row)) {
                        shape = uses.get(shapeIndex).shape();
                        return true;
                    }
                }
                return false;
            }
        };
    }

    @Override
    public long partitions(int fromRow, int toRow) {
        if (toRow - fromRow == file.rows) {
            return uses().mapToLong(use -> (long) use.topics() * use.shape().partitionCount())
                    .sum();
        }
        IntUnaryOperator ofShape = index -> uses.get(index).shape().partitionCount();
        long sum = file.partitionsBefore(toRow, ofShape) - file.partitionsBefore(fromRow, ofShape);
        if (sum == toRow - fromRow) { // one partition each
            return (long) topicsBefore(toRow) - topicsBefore(fromRow);
        }
        for (int row = removed.next(fromRow, toRow); row < toRow; row = removed.next(row + 1, toRow)) {
            sum -= ofShape.applyAsInt(file.row(row).shape());
        }
        return sum;
    }
}
