package io.braid.image;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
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

    /** Returns the first topic in name order whose name {@linkplain io.braid.image.collection.TopicHashes#collide collides}. */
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
        files.onRead();
        return TopicRange.of(parts(), prefix, first, element);
    }

    /** See {@link ClusterImage#firstTopicWithShape}. Reads only the files that have a passing shape. */
    TopicImage firstWithShape(String prefix, Predicate<TopicImage> test) {
        Set<TopicImage> passing = shapesPassing(test);
        List<TopicImage> found = new ArrayList<>();
        for (SortedTopics part : partsWith(passing)) {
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

    /** Like {@link #firstWithShape}, for all passing topics. */
    Stream<TopicImage> withShape(Predicate<TopicImage> test) {
        Set<TopicImage> passing = shapesPassing(test);
        return TopicRange.of(
                        partsWith(passing), "", "", cursor -> passing.contains(cursor.shape) ? cursor.topic() : null)
                .stream()
                .filter(Objects::nonNull);
    }

    private Set<TopicImage> shapesPassing(Predicate<TopicImage> test) {
        Set<TopicImage> passing = Collections.newSetFromMap(new IdentityHashMap<>());
        shapes.uses().forEach(use -> {
            if (test.test(use.shape())) {
                passing.add(use.shape());
            }
        });
        return passing;
    }

    private List<SortedTopics> partsWith(Set<TopicImage> wanted) {
        return parts().stream()
                .filter(part -> part instanceof StoredTopics stored
                        ? stored.uses().anyMatch(use -> wanted.contains(use.shape()))
                        : !wanted.isEmpty())
                .toList();
    }

    /** Returns whether both tables hold equal topics. */
    boolean sameAs(TopicTable other) {
        return journal.equals(other.journal) || (size() == other.size() && all().equals(other.all()));
    }

    private static TopicImage first(List<TopicImage> topics) {
        return topics.isEmpty() ? null : Collections.min(topics, Comparator.comparing(TopicImage::name));
    }
}
