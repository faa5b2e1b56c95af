package io.braid.image;

import java.util.AbstractList;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.function.BiPredicate;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;

/** The differences between two topic tables; see {@link ImageChanges}. */
record TopicChanges(
        List<TopicImage> created, List<TopicImage> deleted, List<TopicImage> changed, boolean mirrorStates) {
    private static final TopicChanges NONE = new TopicChanges(List.of(), List.of(), List.of(), false);

    static TopicChanges between(TopicTable old, TopicTable now) {
        if (old.journal.equals(now.journal)) {
            return NONE;
        } else if (old.size() == 0 || now.size() == 0) {
            return new TopicChanges(now.all(), old.all(), List.of(), false);
        } else if (old.files.size == 0 && now.files.size == 0) {
            return byPages(old.heap, now.heap);
        }
        return now.journal
                .stepsSince(old.journal)
                .map(steps -> byJournal(old, now, steps))
                .orElseGet(() -> byNames(old, now));
    }

    /** Skips the pages that both tables share. */
    private static TopicChanges byPages(HeapTopics old, HeapTopics now) {
        IntStream.Builder created = IntStream.builder();
        IntStream.Builder deleted = IntStream.builder();
        IntStream.Builder changed = IntStream.builder();
        boolean[] mirrorStates = new boolean[1];
        BiPredicate<TopicPage, TopicPage> hasOtherChanges = (one, other) -> {
            boolean shared = one.sharesEntriesWith(other);
            mirrorStates[0] |= shared && !one.equals(other);
            return !shared;
        };
        now.forEachSlotNotIn(old, hasOtherChanges, slot -> {
            int oldSlot = old.slotOf(now, slot);
            if (oldSlot == HeapTopics.NO_SLOT) {
                created.add(slot);
            } else if (!old.topic(oldSlot).equals(now.topic(slot))) {
                changed.add(slot);
            }
        });
        old.forEachSlotNotIn(now, hasOtherChanges, slot -> {
            if (now.slotOf(old, slot) == HeapTopics.NO_SLOT) {
                deleted.add(slot);
            }
        });
        return new TopicChanges(inSlots(now, created), inSlots(old, deleted), inSlots(now, changed), mirrorStates[0]);
    }

    private static TopicChanges byJournal(TopicTable old, TopicTable now, List<TopicJournal> steps) {
        boolean mirrorStates = steps.stream().anyMatch(step -> step.mirrorStatesChanged);
        Stream<Uuid> ids = steps.stream().flatMap(TopicJournal::ids);
        boolean diverged = steps.contains(old.journal);
        if (!diverged && steps.stream().allMatch(step -> step.onlyCreations)) {
            return new TopicChanges(withIds(now, ids.toList()), List.of(), List.of(), mirrorStates);
        }
        List<Uuid> created = new ArrayList<>();
        List<Uuid> deleted = new ArrayList<>();
        List<Uuid> changed = new ArrayList<>();
        ids.distinct().forEach(id -> {
            TopicImage was = old.read(id);
            TopicImage is = now.read(id);
            if (!Objects.equals(was, is)) {
                (was == null ? created : is == null ? deleted : changed).add(id);
            }
        });
        return new TopicChanges(withIds(now, created), withIds(old, deleted), withIds(now, changed), mirrorStates);
    }

    /** Reads both tables in name order. */
    private static TopicChanges byNames(TopicTable old, TopicTable now) {
        BitSet created = new BitSet();
        BitSet deleted = new BitSet();
        BitSet changed = new BitSet();
        TopicCursor was = TopicCursor.merging(old.parts(), "");
        TopicCursor is = TopicCursor.merging(now.parts(), "");
        boolean hasOld = was.next();
        boolean hasNew = is.next();
        int oldRank = 0;
        int newRank = 0;
        while (hasOld || hasNew) {
            int order = !hasOld ? 1 : !hasNew ? -1 : was.compareName(is);
            boolean sameTopic = order == 0 && was.idMsb == is.idMsb && was.idLsb == is.idLsb;
            if (sameTopic && !was.shape.hasShapeOf(is.shape)) {
                changed.set(newRank);
            }
            if (order <= 0) {
                deleted.set(oldRank++, !sameTopic);
                hasOld = was.next();
            }
            if (order >= 0) {
                created.set(newRank++, !sameTopic);
                hasNew = is.next();
            }
        }
        return new TopicChanges(withRanks(now, created), withRanks(old, deleted), withRanks(now, changed), false);
    }

    private static List<TopicImage> inSlots(HeapTopics table, IntStream.Builder collected) {
        int[] slots = collected.build().toArray();
        return lazy(slots.length, index -> table.topic(slots[index]));
    }

    private static List<TopicImage> withIds(TopicTable table, List<Uuid> ids) {
        return lazy(ids.size(), index -> table.read(ids.get(index)));
    }

    private static List<TopicImage> withRanks(TopicTable table, BitSet ranks) {
        int[] everyNth = new int[ranks.cardinality() / Long.SIZE + 1];
        int count = 0;
        for (int rank = ranks.nextSetBit(0); rank >= 0; rank = ranks.nextSetBit(rank + 1)) {
            if (count % Long.SIZE == 0) {
                everyNth[count / Long.SIZE] = rank;
            }
            count++;
        }
        List<TopicImage> all = table.all();
        return lazy(count, index -> {
            int rank = everyNth[index / Long.SIZE];
            for (int i = 0; i < index % Long.SIZE; i++) {
                rank = ranks.nextSetBit(rank + 1);
            }
            return all.get(rank);
        });
    }

    private static List<TopicImage> lazy(int size, IntFunction<TopicImage> element) {
        return size == 0
                ? List.of()
                : new AbstractList<>() {
                    @Override
                    public TopicImage get(int index) {
                        return element.apply(Objects.checkIndex(index, size));
                    }

                    @Override
                    public int size() {
                        return size;
                    }
                };
    }
}
