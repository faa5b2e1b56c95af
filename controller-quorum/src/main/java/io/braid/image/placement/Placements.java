package io.braid.image.placement;

import java.util.AbstractList;
import java.util.Arrays;
import java.util.List;

/** A topic's placements, sorted by first partition and starting at 0. Immutable and shared between topics. */
public final class Placements extends AbstractList<Placement> {
    private final Placement[] placements;

    private Placements(Placement[] placements) {
        if (placements.length == 0 || placements[0].fromPartition() != 0) {
            throw new IllegalArgumentException("placements must start at partition 0");
        }
        for (int i = 1; i < placements.length; i++) {
            if (placements[i].fromPartition() <= placements[i - 1].fromPartition()) {
                throw new IllegalArgumentException("placements out of order");
            }
        }
        this.placements = placements;
    }

    public static Placements of(Placement only) {
        return new Placements(new Placement[] {only});
    }

    public static Placements of(List<Placement> placements) {
        return placements instanceof Placements same ? same : new Placements(placements.toArray(new Placement[0]));
    }

    /** Appends a placement for partitions that are added to the topic. */
    public Placements and(Placement next) {
        Placement[] more = Arrays.copyOf(placements, placements.length + 1);
        more[placements.length] = next;
        return new Placements(more);
    }

    /** Returns the shard of an existing partition, in time linear in the number of placements. */
    public int shardOf(int partition) {
        int i = placements.length - 1;
        while (placements[i].fromPartition() > partition) {
            i--;
        }
        return placements[i].shardOf(partition);
    }

    /** Returns the latest placement. */
    public Placement last() {
        return placements[placements.length - 1];
    }

    @Override
    public Placement get(int index) {
        return placements[index];
    }

    @Override
    public int size() {
        return placements.length;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Placements that ? Arrays.equals(placements, that.placements) : super.equals(other);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(placements);
    }
}
