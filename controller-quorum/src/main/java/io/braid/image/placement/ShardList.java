package io.braid.image.placement;

import java.util.Arrays;
import java.util.Objects;
import java.util.function.Consumer;

/**
 * The shards of one pool, by index. Immutable and chunked: a list derived through an {@link Edit} shares all unchanged
 * chunks, so a change copies two arrays of a few hundred references regardless of the shard count.
 */
public final class ShardList {
    private static final int BITS = 8;
    private static final int CHUNK_SIZE = 1 << BITS;

    public static final ShardList EMPTY = new ShardList(new ShardImage[0][], 0);

    /** Each chunk holds {@link #CHUNK_SIZE} shards, except the last, which is trimmed to size. */
    private final ShardImage[][] pieces;

    private final int size;

    private ShardList(ShardImage[][] pieces, int size) {
        this.pieces = pieces;
        this.size = size;
    }

    public int size() {
        return size;
    }

    public ShardImage get(int index) {
        Objects.checkIndex(index, size);
        return pieces[index >>> BITS][index & (CHUNK_SIZE - 1)];
    }

    public Edit edit() {
        return new Edit(this);
    }

    /**
     * Visits the shards that are new or changed since an earlier list. If this list derives from that one, the cost is
     * proportional to the changes.
     */
    @SuppressWarnings("ReferenceEquality") // shared chunks need no comparison
    public void changesSince(ShardList before, Consumer<ShardImage> action) {
        for (int at = 0; at < pieces.length; at++) {
            ShardImage[] now = pieces[at];
            ShardImage[] old = at < before.pieces.length ? before.pieces[at] : new ShardImage[0];
            for (int i = 0; now != old && i < now.length; i++) {
                if (i >= old.length || (now[i] != old[i] && !now[i].equals(old[i]))) {
                    action.accept(now[i]);
                }
            }
        }
    }

    @Override
    public boolean equals(Object other) {
        return this == other
                || (other instanceof ShardList that && size == that.size && Arrays.deepEquals(pieces, that.pieces));
    }

    @Override
    public int hashCode() {
        return size;
    }

    /**
     * A mutable edit of a list, which copies each chunk on its first write. Owned by one thread; unusable after
     * {@link #done}.
     */
    public static final class Edit {
        private final ShardList from;
        private ShardImage[][] pieces;
        private boolean[] mine = {};
        private int size;

        private Edit(ShardList from) {
            this.from = from;
            this.pieces = from.pieces;
            this.size = from.size;
        }

        public int size() {
            return size;
        }

        /** Replaces the shard at this index, or appends one. */
        public void put(int index, ShardImage shard) {
            Objects.checkIndex(index, size + 1);
            int at = index >>> BITS;
            own(at);
            int place = index & (CHUNK_SIZE - 1);
            if (place == pieces[at].length) {
                pieces[at] = Arrays.copyOf(pieces[at], Math.min(CHUNK_SIZE, Math.max(4, 2 * place)));
            }
            pieces[at][place] = shard;
            size = Math.max(size, index + 1);
        }

        private void own(int at) {
            if (mine.length == 0) {
                pieces = pieces.clone();
            }
            if (at == pieces.length) {
                pieces = Arrays.copyOf(pieces, at + 1);
                pieces[at] = new ShardImage[0];
            }
            if (at >= mine.length) {
                mine = Arrays.copyOf(mine, Math.max(pieces.length, at + 1));
            }
            if (!mine[at]) {
                pieces[at] = pieces[at].clone();
                mine[at] = true;
            }
        }

        public ShardList done() {
            if (mine.length == 0) {
                return from;
            }
            int last = pieces.length - 1;
            pieces[last] = Arrays.copyOf(pieces[last], size - last * CHUNK_SIZE);
            return new ShardList(pieces, size);
        }
    }
}
