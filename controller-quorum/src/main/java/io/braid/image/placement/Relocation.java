package io.braid.image.placement;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A partition's exception to its topic's placement.
 *
 * @param home the copy that clients use
 * @param epochOffset the number to add to the shard's leader epoch, so that the partition's epoch never decreases
 * @param viewFrom the first offset that views read at home. They read the earlier records from leftovers
 */
public record Relocation(
        int partition, Location home, int epochOffset, long viewFrom, Optional<Move> move, List<Leftover> leftovers) {

    /**
     * A move in progress. Each leader of the source makes its own attempt, with a new copy.
     *
     * @param target the copy, whose number is {@link #NOT_BEGUN} before the first attempt
     * @param sourceEpoch the source's leader epoch of the attempt, or -1
     * @param automatic whether the balancer requested the move
     */
    public record Move(Location target, int sourceEpoch, boolean automatic) {
        public static final int NOT_BEGUN = -1;

        public boolean hasBegun() {
            return target.storedAs() != NOT_BEGUN;
        }
    }

    /**
     * A copy that clients no longer use, or never did.
     *
     * @param viewFrom the first offset that views read here, or {@link #UNUSED} if the copy only awaits its deletion
     */
    public record Leftover(Location location, long viewFrom) {
        public static final long UNUSED = Long.MAX_VALUE;

        public boolean isViewed() {
            return viewFrom != UNUSED;
        }
    }

    public Relocation {
        leftovers = List.copyOf(leftovers);
    }

    /** Returns the state of a partition that has always been in a shard. */
    public static Relocation at(int partition, int shardId) {
        return new Relocation(partition, new Location(shardId, partition), 0, 0, Optional.empty(), List.of());
    }

    /** Returns whether a move has completed. A partition that was created with an assignment has an exception without one. */
    public boolean hasMoved() {
        return home.storedAs() != partition;
    }

    /** Returns the partition's leader epoch as clients see it, given the leader epoch of its home's shard. */
    public int leaderEpoch(int shardEpoch) {
        return shardEpoch + epochOffset;
    }

    /** Returns whether a broker still has work to do. */
    public boolean isActive() {
        return move.isPresent() || !leftovers.isEmpty();
    }

    /** Returns the copy that a move is filling. */
    public Optional<Location> incoming() {
        return move.filter(Move::hasBegun).map(Move::target);
    }

    /** Returns the shard that holds the partition once any move has completed. */
    public int destination() {
        return move.map(Move::target).orElse(home).shardId();
    }

    /** Returns all copies. */
    public List<Location> locations() {
        List<Location> all = new ArrayList<>(List.of(home));
        incoming().ifPresent(all::add);
        leftovers.forEach(leftover -> all.add(leftover.location()));
        return all;
    }

    /** Returns the first offset that views read from a copy, or {@link Leftover#UNUSED}. */
    public long viewFrom(int storedAs) {
        for (Leftover leftover : leftovers) {
            if (leftover.location().storedAs() == storedAs) {
                return leftover.viewFrom();
            }
        }
        return home.storedAs() == storedAs ? viewFrom : Leftover.UNUSED;
    }

    /** Requests a move, in place of any other. */
    public Relocation movingTo(int shardId, boolean automatic) {
        return withMove(Optional.of(new Move(new Location(shardId, Move.NOT_BEGUN), -1, automatic)));
    }

    /** Starts an attempt of the move, in place of any other. */
    public Relocation begun(int storedAs, int sourceEpoch) {
        return withMove(move.map(
                now -> new Move(new Location(now.target().shardId(), storedAs), sourceEpoch, now.automatic())));
    }

    public Relocation cancelled() {
        return withMove(Optional.empty());
    }

    private Relocation withMove(Optional<Move> next) {
        List<Leftover> all = new ArrayList<>(leftovers);
        incoming().ifPresent(abandoned -> all.add(new Leftover(abandoned, Leftover.UNUSED)));
        return new Relocation(partition, home, epochOffset, viewFrom, next, all);
    }

    /** Completes the move. Views keep reading the records below the end offset where they were written. */
    public Relocation switched(int targetEpoch, long endOffset) {
        Move done = move.orElseThrow();
        List<Leftover> all = new ArrayList<>(leftovers);
        all.add(new Leftover(home, endOffset > viewFrom ? viewFrom : Leftover.UNUSED));
        int offset = Math.max(0, leaderEpoch(done.sourceEpoch()) + 1 - targetEpoch);
        return new Relocation(partition, done.target(), offset, endOffset, Optional.empty(), all);
    }

    /** Gives up the leftovers because no view covers the topic. A later view reads all records at home. */
    public Relocation withoutViews() {
        List<Leftover> unused = leftovers.stream()
                .map(leftover -> new Leftover(leftover.location(), Leftover.UNUSED))
                .toList();
        return new Relocation(partition, home, epochOffset, 0, move, unused);
    }

    /** Forgets a leftover that has no records. */
    public Relocation without(Location released) {
        List<Leftover> others = leftovers.stream()
                .filter(leftover -> !leftover.location().equals(released))
                .toList();
        return new Relocation(partition, home, epochOffset, viewFrom, move, others);
    }
}
