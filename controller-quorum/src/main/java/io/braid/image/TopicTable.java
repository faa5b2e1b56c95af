package io.braid.image;

import io.braid.protocol.trie.HashTrie;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.PrimitiveIterator;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import org.apache.kafka.common.Uuid;

/**
 * All topics of an image, at about 48 bytes each plus the name. Each topic occupies a numbered <em>slot</em> in a
 * {@link TopicPage}, and three indexes lead to the slots: by id, by name, and in name order. Lookups create the
 * {@link TopicImage}. Immutable; {@link TopicTableBuilder} derives tables that share all unchanged pages.
 *
 * <p>Slot numbers depend on a table's history, so they must never influence a decision.
 */
final class TopicTable {
    static final int NO_SLOT = -1;

    static final TopicTable EMPTY = new TopicTable(
            PageArray.empty(), SlotIndex.EMPTY, SlotIndex.EMPTY, SlotOrder.EMPTY, null, TopicShapes.NONE, 0);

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
    final HashTrie<TopicImage, TopicShapes.Use> shapes;

    /** The footprint of the topics, without their shapes. */
    final long topicBytes;

    TopicTable(
            PageArray<TopicPage> pages,
            SlotIndex byId,
            SlotIndex byName,
            SlotOrder order,
            FreePages free,
            HashTrie<TopicImage, TopicShapes.Use> shapes,
            long topicBytes) {
        this.pages = pages;
        this.byId = byId;
        this.byName = byName;
        this.order = order;
        this.free = free;
        this.shapes = shapes;
        this.topicBytes = topicBytes;
    }

    int size() {
        return order.size();
    }

    long footprint() {
        return topicBytes + Footprint.ofShapes(shapes.size());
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

    /** Returns the first topic in name order whose name {@linkplain TopicHashes#collide collides}, or null. */
    TopicImage collidingWith(String name) {
        int hash = TopicHashes.ofName(name);
        TopicImage first = null;
        for (long entry : byName.bucket(hash)) {
            TopicImage topic = SlotIndex.hash(entry) == hash ? topic(SlotIndex.slot(entry)) : null;
            if (topic != null
                    && TopicHashes.collide(topic.name(), name)
                    && (first == null || topic.name().compareTo(first.name()) < 0)) {
                first = topic;
            }
        }
        return first;
    }

    /** Returns the number of topics whose names sort before this one. */
    int rank(String name) {
        return order.rank(slot -> page(slot).compareName(slot, name) < 0);
    }

    /** Returns the topics with a prefix in name order, starting at {@code first}, each mapped from its slot. */
    <T> List<T> range(String prefix, String first, IntFunction<T> ofSlot) {
        int end = rank(prefix + Character.MAX_VALUE);
        int start = rank(first.compareTo(prefix) > 0 ? first : prefix);
        return new SlotRange<>(order, Math.min(start, end), end, ofSlot);
    }

    void forEachShape(Consumer<TopicImage> action) {
        shapes.forEach(use -> action.accept(use.shape()));
    }

    /** See {@link ClusterImage#firstTopicWithShape}. Returns null if there is no such topic. */
    TopicImage firstWithShape(String prefix, Predicate<TopicImage> test) {
        Set<TopicImage> passing = Collections.newSetFromMap(new IdentityHashMap<>());
        shapes.forEach(use -> {
            if (test.test(use.shape())) {
                passing.add(use.shape());
            }
        });
        PrimitiveIterator.OfInt slots = order.iterator(rank(prefix), rank(prefix + Character.MAX_VALUE));
        while (!passing.isEmpty() && slots.hasNext()) {
            int slot = slots.nextInt();
            if (passing.contains(page(slot).shape(slot))) {
                return topic(slot);
            }
        }
        return null;
    }

    /**
     * Visits the occupied slots that do not hold the same topic in the other table. If one table derives from the other,
     * the cost is proportional to the changes.
     */
    void forEachSlotNotIn(TopicTable other, IntConsumer action) {
        forEachSlotNotIn(other, (mine, theirs) -> true, action);
    }

    /** Like {@link #forEachSlotNotIn(TopicTable, IntConsumer)}, but only in the differing pages that pass a test. */
    void forEachSlotNotIn(TopicTable other, BiPredicate<TopicPage, TopicPage> test, IntConsumer action) {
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
    int slotOf(TopicTable other, int otherSlot) {
        TopicPage page = other.page(otherSlot);
        return slotOf(page.idMsb(otherSlot), page.idLsb(otherSlot));
    }

    /** Returns whether both tables hold equal topics. */
    boolean sameAs(TopicTable other) {
        boolean[] same = {size() == other.size()};
        forEachSlotNotIn(other, slot -> same[0] = same[0] && topic(slot).equals(other.topic(other.slotOf(this, slot))));
        return same[0];
    }
}
