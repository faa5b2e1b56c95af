package io.braid.image;

import io.braid.image.TopicTable.FreePages;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/** Derives a {@link TopicTable} from another. Owned by one thread; unusable after {@link #build}. */
final class TopicTableBuilder {
    private final Object owner = new Object();

    /** Collects the topics while the table starts empty and only receives topics in name order; otherwise null. */
    private TopicLoader loader;

    /** The current topics. Its shapes are out of date until {@link #build}. */
    private TopicTable table;

    /** Null until a topic changes. */
    private TopicShapes shapes;

    TopicTableBuilder(TopicTable from) {
        table = from;
    }

    /** Returns the current topics for lookups by id and name. The result is valid until the next change. */
    TopicTable current() {
        if (loader != null) {
            table = loader.finish();
            loader = null;
        }
        return table;
    }

    /**
     * Adds a topic.
     *
     * @throws IllegalStateException if its name is invalid, or its name or id is in use; a later call may report the id
     */
    void add(TopicImage topic) {
        ImageBuilder.require(isStorable(topic.name()), "valid name for topic", topic.name());
        if (loader == null && shapes == null && table.size() == 0) {
            loader = new TopicLoader();
        }
        if (loader != null && loader.append(topic)) {
            return;
        }
        TopicTable before = current();
        ImageBuilder.require(
                before.slotOf(topic.idMsb(), topic.idLsb()) == TopicTable.NO_SLOT && before.get(topic.name()) == null,
                "free name and id for topic",
                topic.name());
        FreePages free = before.free != null ? before.free : new FreePages(before.pages.size(), null);
        TopicPage page = before.free != null ? before.pages.get(free.page) : TopicPage.EMPTY;
        int slot = (free.page << TopicPage.BITS) + page.firstFree();
        int rank = before.rank(topic.name());
        page = page.with(slot, topic, shapes().add(topic));
        table = new TopicTable(
                before.pages.with(free.page, page, owner),
                before.byId.with(TopicHashes.ofId(topic.idMsb(), topic.idLsb()), slot, owner),
                before.byName.with(TopicHashes.ofName(topic.name()), slot, owner),
                before.order.with(rank, slot),
                page.isFull() ? free.next : free,
                before.shapes,
                before.topicBytes + Footprint.of(topic));
    }

    /** Removes a topic that {@link #current} returned. */
    void remove(TopicImage topic) {
        TopicTable before = current();
        int slot = before.slotOf(topic.idMsb(), topic.idLsb());
        int rank = before.rank(topic.name());
        int index = slot >>> TopicPage.BITS;
        TopicPage page = before.page(slot);
        shapes().remove(topic);
        table = new TopicTable(
                before.pages.with(index, page.without(slot), owner),
                before.byId.without(TopicHashes.ofId(topic.idMsb(), topic.idLsb()), slot, owner),
                before.byName.without(TopicHashes.ofName(topic.name()), slot, owner),
                before.order.without(rank),
                page.isFull() ? new FreePages(index, before.free) : before.free,
                before.shapes,
                before.topicBytes - Footprint.of(topic));
    }

    /** Replaces a topic with one that has the same id and name. */
    void replace(TopicImage old, TopicImage now) {
        TopicTable before = current();
        int slot = before.slotOf(old.idMsb(), old.idLsb());
        shapes().remove(old);
        TopicPage page = before.page(slot).with(slot, now, shapes().add(now));
        table = new TopicTable(
                before.pages.with(slot >>> TopicPage.BITS, page, owner),
                before.byId,
                before.byName,
                before.order,
                before.free,
                before.shapes,
                before.topicBytes - Footprint.of(old) + Footprint.of(now));
    }

    /**
     * Replaces the mirror state of the topics with a prefix. The function runs once per shape, and returns empty to keep the
     * state. A topic costs only one reference in its page.
     */
    void replaceMirrors(String prefix, Function<TopicImage, Optional<TopicMirror>> newMirror) {
        TopicTable before = current();
        int[] slotsByPage = new int[before.pages.size()];
        before.order
                .iterator(before.rank(prefix), before.rank(prefix + Character.MAX_VALUE))
                .forEachRemaining((int slot) -> slotsByPage[slot >>> TopicPage.BITS] |= TopicPage.bit(slot));
        IdentityHashMap<TopicImage, Successor> successors = new IdentityHashMap<>();
        Function<TopicImage, Successor> create = shape -> new Successor(
                shapes().add(newMirror.apply(shape).map(shape::withMirror).orElse(shape)));
        UnaryOperator<TopicImage> newShape = shape -> {
            Successor successor = successors.computeIfAbsent(shape, create);
            successor.topics++;
            return successor.shape;
        };
        PageArray<TopicPage> pages = before.pages;
        for (int index = 0; index < slotsByPage.length; index++) {
            if (slotsByPage[index] != 0) {
                pages = pages.with(index, pages.get(index).withMirrorStates(slotsByPage[index], newShape), owner);
            }
        }
        long topicBytes = before.topicBytes;
        for (Map.Entry<TopicImage, Successor> entry : successors.entrySet()) {
            TopicImage old = entry.getKey();
            Successor successor = entry.getValue();
            shapes().count(successor.shape, successor.topics - 1); // adding the shape counted the first topic
            shapes().count(old, -successor.topics);
            topicBytes += (long) successor.topics
                    * (Footprint.of(successor.shape.withIdentity(old.idMsb(), old.idLsb(), old.name()))
                            - Footprint.of(old));
        }
        table = new TopicTable(pages, before.byId, before.byName, before.order, before.free, before.shapes, topicBytes);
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
        TopicTable last = current();
        if (last.size() == 0) {
            return TopicTable.EMPTY;
        }
        return shapes == null
                ? last
                : new TopicTable(
                        last.pages, last.byId, last.byName, last.order, last.free, shapes.done(), last.topicBytes);
    }

    private TopicShapes shapes() {
        if (shapes == null) {
            shapes = new TopicShapes(table.shapes);
        }
        return shapes;
    }

    private static boolean isStorable(String name) {
        int bits = 0;
        for (int i = 0; i < name.length(); i++) {
            bits |= name.charAt(i);
        }
        return bits <= 0xFF && name.length() <= TopicHashes.MAX_NAME_LENGTH;
    }
}
