package io.braid.image;

import io.braid.image.collection.TopicHashes;
import io.braid.image.link.TopicMirror;
import java.util.IdentityHashMap;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.LongStream;

/** Derives a {@link TopicTable} from another. Owned by one thread; unusable after {@link #build}. */
final class TopicTableBuilder {
    private final Object owner = new Object();
    private final TopicTable from;
    private final HeapTopicsBuilder heap;
    private TopicFileSet files;
    /** Null until a topic changes. */
    private TopicShapes shapes;

    /** The ids for the journal, or null if the new table starts a new journal. */
    private LongStream.Builder changedIds;

    private int changes;
    private boolean onlyCreations = true;
    private boolean mirrorStatesChanged;

    TopicTableBuilder(TopicTable from) {
        this.from = from;
        heap = new HeapTopicsBuilder(from.heap);
        files = from.files;
        changedIds = files.size == 0 ? null : LongStream.builder();
    }

    /** Returns the current topics, without their shapes and journal. The result is valid until the next change. */
    TopicTable current() {
        return new TopicTable(heap.current(), files, null, null);
    }

    /**
     * Adds a topic.
     *
     * @throws IllegalStateException if its name is invalid, or its name or id is in use; a later call may report the id
     */
    void add(TopicImage topic) {
        ImageBuilder.require(TopicHashes.isStorable(topic.name()), "valid name for topic", topic.name());
        ImageBuilder.require(
                files.get(topic.name()) == null && files.get(topic.idMsb(), topic.idLsb()) == null,
                "free name and id for topic",
                topic.name());
        heap.add(topic, shapes().add(topic));
        record(topic, true);
    }

    /** Adds the topics of a file, none of which may exist. */
    void add(StoredTopics stored) {
        files = files.with(shapes().add(stored));
        changedIds = null;
    }

    /** Removes a topic that {@link #current} returned. */
    void remove(TopicImage topic) {
        shapes().remove(topic);
        if (!heap.remove(topic)) {
            files = files.without(topic, owner);
        }
        record(topic, false);
    }

    /** Replaces a topic with one that has the same id and name. */
    void replace(TopicImage old, TopicImage now) {
        shapes().remove(old);
        TopicImage shape = shapes().add(now);
        if (!heap.replace(now, shape)) {
            files = files.without(old, owner);
            heap.add(now, shape);
        }
        record(now, false);
    }

    /**
     * Replaces the mirror state of the topics with a prefix that have one, which are all on the heap. The function runs once per
     * shape, and returns empty to keep the state.
     */
    void replaceMirrors(String prefix, Function<TopicImage, Optional<TopicMirror>> newMirror) {
        IdentityHashMap<TopicImage, Successor> successors = new IdentityHashMap<>();
        Function<TopicImage, Successor> create = shape -> new Successor(
                shapes().count(newMirror.apply(shape).map(shape::withMirror).orElse(shape), 1));
        heap.replaceMirrors(prefix, shape -> {
            Successor successor = successors.computeIfAbsent(shape, create);
            successor.topics++;
            return successor.shape;
        });
        successors.forEach((old, successor) -> {
            shapes().count(successor.shape, successor.topics - 1); // creating the successor counted the first topic
            shapes().count(old, -successor.topics);
        });
        mirrorStatesChanged |= !successors.isEmpty();
    }

    /** The shape that replaces another one, and the number of topics that have switched to it. */
    private static final class Successor {
        final TopicImage shape;
        int topics;

        Successor(TopicImage shape) {
            this.shape = shape;
        }
    }

    TopicTable build() {
        if (shapes == null) {
            return from;
        }
        TopicJournal journal = changedIds == null
                ? new TopicJournal()
                : from.journal.then(changedIds.build().toArray(), onlyCreations, mirrorStatesChanged);
        return new TopicTable(heap.build(), files, shapes.done(), journal);
    }

    private void record(TopicImage topic, boolean isCreation) {
        onlyCreations &= isCreation;
        if (++changes > TopicJournal.CAPACITY) {
            changedIds = null;
        } else if (changedIds != null) {
            changedIds.add(topic.idMsb()).add(topic.idLsb());
        }
    }

    private TopicShapes shapes() {
        if (shapes == null) {
            shapes = new TopicShapes(from.shapes);
        }
        return shapes;
    }
}
