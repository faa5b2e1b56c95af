package io.braid.broker.transaction.coordinator;

import io.braid.broker.transaction.Participant;
import io.braid.broker.transaction.Participant.Kind;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;

/**
 * The participants of a transaction, stored compactly as two sorted arrays because there are many transactions with a
 * few shards each. Immutable.
 */
final class Participants {
    static final Participants NONE = new Participants(new int[0], new int[0]);

    private final int[] shards;
    private final int[] offsets;

    private Participants(int[] shards, int[] offsets) {
        this.shards = shards;
        this.offsets = offsets;
    }

    /** Both arrays must be sorted and must not be modified afterward. */
    static Participants of(int[] shards, int[] offsets) {
        return shards.length + offsets.length == 0 ? NONE : new Participants(shards, offsets);
    }

    Participants with(Collection<Participant> more) {
        int[] moreShards = shards;
        int[] moreOffsets = offsets;
        for (Participant one : more) {
            if (one.kind() == Kind.SHARD) {
                moreShards = with(moreShards, one.id());
            } else {
                moreOffsets = with(moreOffsets, one.id());
            }
        }
        boolean same = moreShards.length == shards.length && moreOffsets.length == offsets.length;
        return same ? this : new Participants(moreShards, moreOffsets);
    }

    private static int[] with(int[] ids, int id) {
        int at = Arrays.binarySearch(ids, id);
        if (at >= 0) {
            return ids;
        }
        int[] more = Arrays.copyOf(ids, ids.length + 1);
        System.arraycopy(ids, -at - 1, more, -at, ids.length + at + 1);
        more[-at - 1] = id;
        return more;
    }

    boolean contains(Participant one) {
        return Arrays.binarySearch(one.kind() == Kind.SHARD ? shards : offsets, one.id()) >= 0;
    }

    int size() {
        return shards.length + offsets.length;
    }

    /** Returns the shards and then the offsets partitions, each in ascending order. */
    List<Participant> toList() {
        List<Participant> all = new ArrayList<>(size());
        for (int shard : shards) {
            all.add(Participant.shard(shard));
        }
        for (int partition : offsets) {
            all.add(Participant.offsets(partition));
        }
        return all;
    }

    /** Returns the sorted shard ids. Do not modify the array. */
    int[] shards() {
        return shards;
    }

    /** Returns the sorted offsets partitions. Do not modify the array. */
    int[] offsets() {
        return offsets;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Participants that
                && Arrays.equals(shards, that.shards)
                && Arrays.equals(offsets, that.offsets);
    }

    @Override
    public int hashCode() {
        return 31 * Arrays.hashCode(shards) + Arrays.hashCode(offsets);
    }

    @Override
    public String toString() {
        return "shards=" + Arrays.toString(shards) + " offsets=" + Arrays.toString(offsets);
    }
}
