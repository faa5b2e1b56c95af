package io.braid.image;

import io.braid.image.collection.PageArray;
import io.braid.image.collection.SlotIndex;
import io.braid.image.collection.SlotOrder;
import io.braid.image.collection.TopicHashes;
import java.util.Arrays;

/**
 * Builds {@link HeapTopics} from topics that arrive in name order, as those of a snapshot do. Allocates each page and
 * each bucket only once, so loading produces almost no long-lived garbage. Owned by one thread.
 */
final class TopicLoader {
    private final Object owner = new Object();
    private final TopicImage[] pageTopics = new TopicImage[TopicPage.SLOTS];
    private TopicImage[] pageShapes = new TopicImage[TopicPage.SLOTS];
    private PageArray<TopicPage> pages = PageArray.empty();
    private int[] nameHashes = new int[TopicPage.SLOTS];
    private int count;
    private String lastName = "";

    /** Adds a topic, or returns false if its name does not sort after all earlier ones. */
    boolean append(TopicImage topic, TopicImage shape) {
        if (topic.name().compareTo(lastName) <= 0) {
            return false;
        }
        if (count == nameHashes.length) {
            nameHashes = Arrays.copyOf(nameHashes, count + count / 2);
        }
        lastName = topic.name();
        nameHashes[count] = TopicHashes.ofName(lastName);
        pageTopics[count % TopicPage.SLOTS] = topic;
        pageShapes[count % TopicPage.SLOTS] = shape;
        if (++count % TopicPage.SLOTS == 0) {
            addPage(TopicPage.SLOTS);
        }
        return true;
    }

    /**
     * Builds the indexes. The loader is unusable afterward.
     *
     * @throws IllegalStateException if two topics have the same id
     */
    HeapTopics finish() {
        HeapTopics.FreePages free = null;
        if (count % TopicPage.SLOTS > 0) {
            free = new HeapTopics.FreePages(pages.size(), null);
            addPage(count % TopicPage.SLOTS);
        }
        SlotIndex byName = SlotIndex.of(nameHashes, count, owner);
        int[] idHashes = nameHashes;
        for (int slot = 0; slot < count; slot++) {
            TopicPage page = pages.get(slot >>> TopicPage.BITS);
            idHashes[slot] = TopicHashes.ofId(page.idMsb(slot), page.idLsb(slot));
        }
        SlotIndex byId = SlotIndex.of(idHashes, count, owner);
        HeapTopics table = new HeapTopics(pages, byId, byName, SlotOrder.ascending(count), free);
        byId.forEachCollision(slot -> ImageBuilder.require(
                table.slotOf(table, slot) == slot,
                "free id for topic",
                table.page(slot).name(slot)));
        return table;
    }

    private void addPage(int topics) {
        pages = pages.with(pages.size(), TopicPage.of(pageTopics, pageShapes, topics), owner);
        pageShapes = new TopicImage[TopicPage.SLOTS];
    }
}
