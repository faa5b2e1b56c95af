package io.braid.image;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;

/**
 * All topics of an image. Each is in exactly one place: on the heap, where all changes go, or in one of the files to which
 * {@link TopicRewrite} moves them. That place differs between nodes, so it must never influence a decision. Lookups return null for
 * an unknown topic. Immutable; {@link TopicTableBuilder} derives tables.
 */
final class TopicTable {
    static final TopicTable EMPTY =
            new TopicTable(HeapTopics.EMPTY, TopicFileSet.NONE, TopicShapes.NONE, new TopicJournal());

    final HeapTopics heap;
    final TopicFileSet files;
    final TopicShapes.Totals shapes;
    /** The same object in tables that differ only in the places of their topics. */
    final TopicJournal journal;

    TopicTable(HeapTopics heap, TopicFileSet files, TopicShapes.Totals shapes, TopicJournal journal) {
        this.heap = heap;
        this.files = files;
        this.shapes = shapes;
        this.journal = journal;
    }

    int size() {
        return heap.rows() + files.size;
    }

    List<SortedTopics> parts() {
        return files.size == 0
                ? List.of(heap)
                : Stream.<SortedTopics>concat(Stream.of(heap), files.parts.stream())
                        .toList();
    }

    TopicImage get(String name) {
        TopicImage recent = heap.get(name);
        return recent != null ? recent : files.get(name);
    }

    TopicImage get(Uuid id) {
        TopicImage recent = heap.get(id);
        return recent != null ? recent : files.get(id.getMostSignificantBits(), id.getLeastSignificantBits());
    }

    void getAll(Uuid[] ids, int count, TopicImage[] found) {
        heap.getAll(ids, count, found);
        for (int i = 0; files.size > 0 && i < count; i++) {
            if (found[i] == null) {
                found[i] = files.get(ids[i].getMostSignificantBits(), ids[i].getLeastSignificantBits());
            }
        }
    }

    /** Looks up a topic without using or filling the cache. */
    TopicImage read(Uuid id) {
        TopicImage recent = heap.get(id);
        return recent != null ? recent : files.read(id.getMostSignificantBits(), id.getLeastSignificantBits());
    }

    boolean isInMemory(String name) {
        return files.size == 0 || files.isCached(name) || heap.get(name) != null;
    }

    boolean isInMemory(Uuid id) {
        return files.isCached(id.getMostSignificantBits(), id.getLeastSignificantBits()) || heap.get(id) != null;
    }

    /** Returns the first topic in name order whose name {@linkplain TopicHashes#collide collides}. */
    TopicImage collidingWith(String name) {
        List<TopicImage> found = new ArrayList<>();
        heap.addColliding(name, found);
        files.addColliding(name, found);
        return first(found);
    }

    List<TopicImage> all() {
        return range("", "", TopicCursor::topic);
    }

    /** Returns the topics with a prefix in name order, starting at {@code first}. */
    <T> List<T> range(String prefix, String first, Function<TopicCursor, T> element) {
        return TopicRange.of(parts(), prefix, first, element);
    }

    /** See {@link ClusterImage#firstTopicWithShape}. Reads only the files that have a passing shape. */
    TopicImage firstWithShape(String prefix, Predicate<TopicImage> test) {
        Set<TopicImage> passing = Collections.newSetFromMap(new IdentityHashMap<>());
        shapes.uses().forEach(use -> {
            if (test.test(use.shape())) {
                passing.add(use.shape());
            }
        });
        List<TopicImage> found = new ArrayList<>();
        for (SortedTopics part : parts()) {
            if (passing.isEmpty()
                    || (part instanceof StoredTopics stored
                            && stored.uses().noneMatch(use -> passing.contains(use.shape())))) {
                continue;
            }
            int end = found.isEmpty()
                    ? part.endOf(prefix)
                    : part.rowsBefore(first(found).name());
            TopicCursor cursor = part.cursor(part.rowsBefore(prefix), end);
            while (cursor.next()) {
                if (passing.contains(cursor.shape)) {
                    found.add(cursor.topic());
                    break;
                }
            }
        }
        return first(found);
    }

    /** Returns whether both tables hold equal topics. */
    boolean sameAs(TopicTable other) {
        return journal.equals(other.journal) || (size() == other.size() && all().equals(other.all()));
    }

    private static TopicImage first(List<TopicImage> topics) {
        return topics.isEmpty() ? null : Collections.min(topics, Comparator.comparing(TopicImage::name));
    }
}
