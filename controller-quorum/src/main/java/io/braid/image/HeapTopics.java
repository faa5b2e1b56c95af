package io.braid.image;

import io.braid.image.collection.PageArray;
import io.braid.image.collection.SlotIndex;
import io.braid.image.collection.SlotOrder;
import io.braid.image.collection.TopicHashes;
import java.util.List;
import java.util.PrimitiveIterator;
import java.util.function.BiPredicate;
import java.util.function.IntConsumer;
import org.apache.kafka.common.Uuid;

/**
 * The topics of a {@link TopicTable} that are on the heap, at about 48 bytes each plus the name. Each topic occupies a numbered <em>slot</em> in a
 * {@link TopicPage}, and three indexes lead to the slots: by id, by name, and in name order. Lookups create the
 * {@link TopicImage}. Immutable; {@link HeapTopicsBuilder} derives tables that share all unchanged pages.
 *
 * <p>Slot numbers depend on a table's history, so they must never influence a decision.
 */
final class HeapTopics implements SortedTopics {
    static final int NO_SLOT = -1;

    static final HeapTopics EMPTY =
            new HeapTopics(PageArray.empty(), SlotIndex.EMPTY, SlotIndex.EMPTY, SlotOrder.EMPTY, null);

    /** A stack of the numbers of all pages that are not full; null if there are none. */
    static final class FreePages {
        final int page;
        final FreePages next;

        FreePages(int page, FreePages next) {
            this.page = page;
            this.next = next;
        }
    }

    final PageArray<TopicPage> pages;
    final SlotIndex byId;
    final SlotIndex byName;
    final SlotOrder order;
    final FreePages free;

    HeapTopics(PageArray<TopicPage> pages, SlotIndex byId, SlotIndex byName, SlotOrder order, FreePages free) {
        this.pages = pages;
        this.byId = byId;
        this.byName = byName;
        this.order = order;
        this.free = free;
    }

    @Override
    public int rows() {
        return order.size();
    }

    TopicPage page(int slot) {
        return pages.get(slot >>> TopicPage.BITS);
    }

    /** Returns the topic in a slot, or null for {@link #NO_SLOT}. */
    TopicImage topic(int slot) {
        return slot == NO_SLOT ? null : page(slot).topic(slot);
    }

    /** Returns the topic, or null. */
    TopicImage get(Uuid id) {
        return topic(slotOf(id.getMostSignificantBits(), id.getLeastSignificantBits()));
    }

    /** Returns the topic, or null. */
    TopicImage get(String name) {
        int hash = TopicHashes.ofName(name);
        for (long entry : byName.bucket(hash)) {
            int slot = SlotIndex.slot(entry);
            if (SlotIndex.hash(entry) == hash && page(slot).compareName(slot, name) == 0) {
                return page(slot).topic(slot, name);
            }
        }
        return null;
    }

    int slotOf(long idMsb, long idLsb) {
        int hash = TopicHashes.ofId(idMsb, idLsb);
        for (long entry : byId.bucket(hash)) {
            int slot = SlotIndex.slot(entry);
            if (SlotIndex.hash(entry) == hash && page(slot).hasId(slot, idMsb, idLsb)) {
                return slot;
            }
        }
        return NO_SLOT;
    }

    /** Looks up many topics step by step, which lets the CPU overlap their cache misses. */
    void getAll(Uuid[] ids, int count, TopicImage[] found) {
        int[] slots = new int[count];
        for (int i = 0; i < count; i++) {
            slots[i] = byId.firstCandidate(
                    TopicHashes.ofId(ids[i].getMostSignificantBits(), ids[i].getLeastSignificantBits()));
        }
        boolean[] matches = new boolean[count];
        for (int i = 0; i < count; i++) {
            matches[i] = slots[i] != NO_SLOT
                    && page(slots[i])
                            .hasId(slots[i], ids[i].getMostSignificantBits(), ids[i].getLeastSignificantBits());
        }
        for (int i = 0; i < count; i++) {
            found[i] = matches[i] || slots[i] == NO_SLOT ? topic(slots[i]) : get(ids[i]);
        }
    }

    /** Adds the topics whose names {@linkplain TopicHashes#collide collide} with this one. */
    void addColliding(String name, List<TopicImage> found) {
        int hash = TopicHashes.ofName(name);
        for (long entry : byName.bucket(hash)) {
            TopicImage topic = SlotIndex.hash(entry) == hash ? topic(SlotIndex.slot(entry)) : null;
            if (topic != null && TopicHashes.collide(topic.name(), name)) {
                found.add(topic);
            }
        }
    }

    @Override
    public int rowsBefore(String name) {
        return order.rank(slot -> page(slot).compareName(slot, name) < 0);
    }

    @Override
    public int topicsBefore(int row) {
        return row;
    }

    @Override
    public String nameAt(int row) {
        return topic(order.iterator(row, row + 1).nextInt()).name();
    }

    @Override
    public TopicCursor cursor(int fromRow, int toRow) {
        PrimitiveIterator.OfInt slots = order.iterator(fromRow, toRow);
        return new TopicCursor() {
            @Override
            boolean next() {
                if (!slots.hasNext()) {
                    return false;
                }
                int slot = slots.nextInt();
                page(slot).read(slot, this);
                return true;
            }
        };
    }

    @Override
    public long partitions(int fromRow, int toRow) {
        long sum = 0;
        TopicCursor cursor = cursor(fromRow, toRow);
        while (cursor.next()) {
            sum += cursor.shape.partitionCount();
        }
        return sum;
    }

    /**
     * Visits the occupied slots that do not hold the same topic in the other table. If one table derives from the other,
     * the cost is proportional to the changes.
     */
    void forEachSlotNotIn(HeapTopics other, IntConsumer action) {
        forEachSlotNotIn(other, (mine, theirs) -> true, action);
    }

    /** Like {@link #forEachSlotNotIn(HeapTopics, IntConsumer)}, but only in the differing pages that pass a test. */
    void forEachSlotNotIn(HeapTopics other, BiPredicate<TopicPage, TopicPage> test, IntConsumer action) {
        pages.forEachDifference(other.pages, index -> {
            TopicPage mine = index < pages.size() ? pages.get(index) : TopicPage.EMPTY;
            TopicPage theirs = index < other.pages.size() ? other.pages.get(index) : TopicPage.EMPTY;
            if (!test.test(mine, theirs)) {
                return;
            }
            for (int slot = index << TopicPage.BITS; slot < (index + 1) << TopicPage.BITS; slot++) {
                if (mine.has(slot) && !mine.isUnchanged(slot, theirs)) {
                    action.accept(slot);
                }
            }
        });
    }

    /** Returns the slot of the topic with the same id as the one in a slot of the other table. */
    int slotOf(HeapTopics other, int otherSlot) {
        TopicPage page = other.page(otherSlot);
        return slotOf(page.idMsb(otherSlot), page.idLsb(otherSlot));
    }
}
