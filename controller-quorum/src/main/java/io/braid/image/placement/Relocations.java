package io.braid.image.placement;

import io.braid.log.table.PartitionKey;
import io.braid.protocol.trie.HashTrie;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;

/** A topic's exceptions to its placement. Immutable; a change shares everything else with the original. */
public final class Relocations {
    public static final Relocations NONE = new Relocations(
            empty(Relocation::partition), empty(Pair::key), empty(Pair::key), PartitionKey.FIRST_MOVED, 0, 0);

    private record Pair(int key, int value) {}

    private final HashTrie<Integer, Relocation> byPartition;
    /** The partition of each copy that a move has numbered. */
    private final HashTrie<Integer, Pair> copies;
    /** The number of copies and pending moves in each shard. */
    private final HashTrie<Integer, Pair> shards;

    private final int nextStoredAs;
    private final int active;
    private final int leftovers;

    private Relocations(
            HashTrie<Integer, Relocation> byPartition,
            HashTrie<Integer, Pair> copies,
            HashTrie<Integer, Pair> shards,
            int nextStoredAs,
            int active,
            int leftovers) {
        this.byPartition = byPartition;
        this.copies = copies;
        this.shards = shards;
        this.nextStoredAs = nextStoredAs;
        this.active = active;
        this.leftovers = leftovers;
    }

    public int size() {
        return byPartition.size();
    }

    public boolean isEmpty() {
        return byPartition.size() == 0;
    }

    /** Returns the number of partitions that have a move or a leftover. */
    public int activeCount() {
        return active;
    }

    public int leftoverCount() {
        return leftovers;
    }

    /** Returns the exceptions in partition order. */
    public List<Relocation> sorted() {
        List<Relocation> all = new ArrayList<>(size());
        forEach(all::add);
        all.sort(Comparator.comparingInt(Relocation::partition));
        return all;
    }

    /** Returns the number for the next copy. */
    public int nextStoredAs() {
        return nextStoredAs;
    }

    /** Returns whether a move has ever created a copy, even one that has been released since. */
    public boolean hasCreatedCopies() {
        return nextStoredAs > PartitionKey.FIRST_MOVED;
    }

    /** Returns a partition's exception, or null. */
    public Relocation get(int partition) {
        return isEmpty() ? null : byPartition.get(partition);
    }

    /** Returns the partition that a copy belongs to, or -1 if the metadata has forgotten the copy. */
    public int partitionOf(int storedAs) {
        if (storedAs < PartitionKey.FIRST_MOVED) {
            return storedAs;
        }
        Pair copy = copies.get(storedAs);
        return copy == null ? -1 : copy.value();
    }

    /** Returns the exception of the partition that a copy belongs to, or null. */
    public Relocation of(int storedAs) {
        return get(partitionOf(storedAs));
    }

    /** Returns whether a partition that has a move or a leftover passes a test. */
    public boolean anyActive(Predicate<Relocation> test) {
        return active > 0 && byPartition.any(relocation -> relocation.isActive() && test.test(relocation));
    }

    public void forEach(Consumer<Relocation> action) {
        byPartition.forEach(action);
    }

    /** Visits the shards that hold a copy or are the target of a move. */
    public void forEachShard(IntConsumer action) {
        shards.forEach(shard -> action.accept(shard.key()));
    }

    /** Visits the old and the new value of each exception that differs. A missing one is null. */
    public void difference(Relocations before, BiConsumer<Relocation, Relocation> action) {
        byPartition.difference(before.byPartition, action);
    }

    /** Visits the exceptions of the partitions that have switched to another copy since an earlier state. */
    public void forEachSwitched(Relocations before, Consumer<Relocation> action) {
        difference(before, (was, now) -> {
            if (now != null
                    && (was == null
                            ? now.hasMoved()
                            : now.home().storedAs() != was.home().storedAs())) {
                action.accept(now);
            }
        });
    }

    /** Adds or replaces exceptions. */
    public Relocations with(List<Relocation> changed, int newNextStoredAs) {
        HashTrie.Edit<Integer, Relocation> partitions = byPartition.edit();
        HashTrie.Edit<Integer, Pair> newCopies = copies.edit();
        HashTrie.Edit<Integer, Pair> newShards = shards.edit();
        int nowActive = active;
        int nowLeftovers = leftovers;
        for (Relocation now : changed) {
            Relocation old = partitions.get(now.partition());
            if (old != null) {
                forEachCopy(old, newCopies::remove);
                countShards(old, newShards, -1);
                nowActive -= old.isActive() ? 1 : 0;
                nowLeftovers -= old.leftovers().size();
            }
            partitions.put(now);
            forEachCopy(now, newCopies::put);
            countShards(now, newShards, 1);
            nowActive += now.isActive() ? 1 : 0;
            nowLeftovers += now.leftovers().size();
        }
        return new Relocations(
                partitions.done(), newCopies.done(), newShards.done(), newNextStoredAs, nowActive, nowLeftovers);
    }

    /**
     * Removes the candidates that only repeat the topic's placement, as after a cancelled move. The last exception stays,
     * because snapshots store {@link #nextStoredAs} only for a topic that has one.
     */
    public Relocations withoutRedundant(List<Relocation> candidates, Placements placements) {
        HashTrie.Edit<Integer, Relocation> partitions = byPartition.edit();
        HashTrie.Edit<Integer, Pair> newShards = shards.edit();
        int left = size();
        for (Relocation candidate : candidates) {
            int partition = candidate.partition();
            Relocation placed = Relocation.at(partition, placements.shardOf(partition));
            if (left > 1 && placed.equals(partitions.get(partition))) {
                partitions.remove(placed);
                countShards(placed, newShards, -1);
                left--;
            }
        }
        return new Relocations(partitions.done(), copies, newShards.done(), nextStoredAs, active, leftovers);
    }

    private static void forEachCopy(Relocation relocation, Consumer<Pair> action) {
        for (Location location : relocation.locations()) {
            if (location.storedAs() >= PartitionKey.FIRST_MOVED) {
                action.accept(new Pair(location.storedAs(), relocation.partition()));
            }
        }
    }

    private static void countShards(Relocation relocation, HashTrie.Edit<Integer, Pair> counts, int change) {
        Stream.concat(relocation.locations().stream(), relocation.move().map(Relocation.Move::target).stream())
                .forEach(location -> {
                    Pair old = counts.get(location.shardId());
                    Pair now = new Pair(location.shardId(), (old == null ? 0 : old.value()) + change);
                    if (now.value() == 0) {
                        counts.remove(old);
                    } else {
                        counts.put(now);
                    }
                });
    }

    @Override
    public boolean equals(Object other) {
        return this == other
                || (other instanceof Relocations that
                        && nextStoredAs == that.nextStoredAs
                        && active == that.active
                        && byPartition.sameAs(that.byPartition));
    }

    @Override
    public int hashCode() {
        return 31 * nextStoredAs + size();
    }

    private static <E> HashTrie<Integer, E> empty(ToIntFunction<E> key) {
        return HashTrie.empty(new IntKeys<>(key));
    }

    private record IntKeys<E>(ToIntFunction<E> key) implements HashTrie.Keys<Integer, E> {
        @Override
        public int hash(Integer wanted) {
            return wanted * 0x9E3779B1;
        }

        @Override
        public int hashOf(E element) {
            return hash(key.applyAsInt(element));
        }

        @Override
        public boolean matches(E element, Integer wanted) {
            return key.applyAsInt(element) == wanted;
        }

        @Override
        public boolean sameKey(E one, E other) {
            return key.applyAsInt(one) == key.applyAsInt(other);
        }
    }
}
