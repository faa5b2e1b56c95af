package io.braid.image;

import io.braid.image.HeapTopics.FreePages;
import io.braid.image.collection.PageArray;
import io.braid.image.collection.TopicHashes;
import java.util.function.UnaryOperator;

/** Derives {@link HeapTopics} from others. Owned by one thread; unusable after {@link #build}. */
final class HeapTopicsBuilder {
    private final Object owner = new Object();

    /** Collects the topics while the table starts empty and only receives topics in name order; otherwise null. */
    private TopicLoader loader;

    private HeapTopics table;

    HeapTopicsBuilder(HeapTopics from) {
        table = from;
    }

    /** Returns the current topics for lookups by id and name. The result is valid until the next change. */
    HeapTopics current() {
        if (loader != null) {
            table = loader.finish();
            loader = null;
        }
        return table;
    }

    /**
     * Adds a topic.
     *
     * @throws IllegalStateException if its name or id is in use; a later call may report the id
     */
    void add(TopicImage topic, TopicImage shape) {
        if (loader == null && table.rows() == 0) {
            loader = new TopicLoader();
        }
        if (loader != null && loader.append(topic, shape)) {
            return;
        }
        HeapTopics before = current();
        ImageBuilder.require(
                before.slotOf(topic.idMsb(), topic.idLsb()) == HeapTopics.NO_SLOT && before.get(topic.name()) == null,
                "free name and id for topic",
                topic.name());
        FreePages free = before.free != null ? before.free : new FreePages(before.pages.size(), null);
        TopicPage page = before.free != null ? before.pages.get(free.page) : TopicPage.EMPTY;
        int slot = (free.page << TopicPage.BITS) + page.firstFree();
        int rank = before.rowsBefore(topic.name());
        page = page.with(slot, topic, shape);
        table = new HeapTopics(
                before.pages.with(free.page, page, owner),
                before.byId.with(TopicHashes.ofId(topic.idMsb(), topic.idLsb()), slot, owner),
                before.byName.with(TopicHashes.ofName(topic.name()), slot, owner),
                before.order.with(rank, slot),
                page.isFull() ? free.next : free);
    }

    /** Removes a topic, or returns false if it is not on the heap. */
    boolean remove(TopicImage topic) {
        HeapTopics before = current();
        int slot = before.slotOf(topic.idMsb(), topic.idLsb());
        if (slot == HeapTopics.NO_SLOT) {
            return false;
        }
        int rank = before.rowsBefore(topic.name());
        int index = slot >>> TopicPage.BITS;
        TopicPage page = before.page(slot);
        table = new HeapTopics(
                before.pages.with(index, page.without(slot), owner),
                before.byId.without(TopicHashes.ofId(topic.idMsb(), topic.idLsb()), slot, owner),
                before.byName.without(TopicHashes.ofName(topic.name()), slot, owner),
                before.order.without(rank),
                page.isFull() ? new FreePages(index, before.free) : before.free);
        return true;
    }

    /** Replaces the topic with the same id and name, or returns false if it is not on the heap. */
    boolean replace(TopicImage topic, TopicImage shape) {
        HeapTopics before = current();
        int slot = before.slotOf(topic.idMsb(), topic.idLsb());
        if (slot != HeapTopics.NO_SLOT) {
            setPages(
                    before.pages.with(slot >>> TopicPage.BITS, before.page(slot).with(slot, topic, shape), owner));
        }
        return slot != HeapTopics.NO_SLOT;
    }

    /** Gives each topic with a prefix a shape that differs at most in its mirror state. A topic costs only one reference in its page. */
    void replaceMirrors(String prefix, UnaryOperator<TopicImage> newShape) {
        HeapTopics before = current();
        int[] slotsByPage = new int[before.pages.size()];
        before.order
                .iterator(before.rowsBefore(prefix), before.endOf(prefix))
                .forEachRemaining((int slot) -> slotsByPage[slot >>> TopicPage.BITS] |= TopicPage.bit(slot));
        PageArray<TopicPage> pages = before.pages;
        for (int index = 0; index < slotsByPage.length; index++) {
            if (slotsByPage[index] != 0) {
                pages = pages.with(index, pages.get(index).withMirrorStates(slotsByPage[index], newShape), owner);
            }
        }
        setPages(pages);
    }

    HeapTopics build() {
        return current().rows() == 0 ? HeapTopics.EMPTY : table;
    }

    private void setPages(PageArray<TopicPage> pages) {
        table = new HeapTopics(pages, table.byId, table.byName, table.order, table.free);
    }
}
