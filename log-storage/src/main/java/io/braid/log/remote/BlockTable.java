package io.braid.log.remote;

import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * The state of a {@link BlockCache}, which guards it with its lock. A requested block is <em>reserved</em> until its
 * first read or a timeout, and only other blocks are evicted. Reservations are limited, so readers that need more than
 * the cache holds take turns instead of evicting each other's downloads.
 */
final class BlockTable {
    private static final int MIN_SLOTS = 8;
    private static final int MAX_QUARTER = 4096;
    private static final long DEMAND_MS = 2_000;
    private static final long READ_AHEAD_MS = 10_000;
    private static final long RETRY_MS = 500;

    /** A block that is queued, downloading or cached, or whose download has just failed. */
    static final class Block {
        final RemoteObject object;
        final int number;

        /** Completes with the download; null until a reader waits for it. */
        CompletableFuture<Void> loaded;

        /** The reason for the reservation, or null if there is none. */
        Urgency urgency;

        /** The time of the request, or the start of the current timeout. */
        long sinceMs;

        private Stage stage;
        IOException failure;
        int slot = -1;

        /** The checksums of the slot's contents, set before the block counts as cached. */
        int[] crcs;

        boolean cached;
        boolean read;

        /** Whether no reader has announced the block, so that it needs no reservation after its download. */
        boolean guessed;

        /** The number of threads that are reading or writing the slot. */
        int users;

        Block(RemoteObject object, int number) {
            this.object = object;
            this.number = number;
        }
    }

    /** Blocks in the order of their arrival. */
    private static final class Stage {
        final Set<Block> blocks = new LinkedHashSet<>();

        boolean isEmpty() {
            return blocks.isEmpty();
        }

        Block oldest() {
            return blocks.iterator().next();
        }
    }

    private record Key(RemoteObject object, int number) {}

    private final Map<Key, Block> blocks = new HashMap<>();

    // A block is in no stage during its download.
    private final Stage urgentQueue = new Stage();
    private final Stage aheadQueue = new Stage();
    private final Stage demanded = new Stage();
    private final Stage readAhead = new Stage();
    private final Stage evictable = new Stage();
    private final Stage failed = new Stage();

    private final BitSet used = new BitSet();
    private final int slots;
    private int reservedNow;
    private int reservedAhead;

    BlockTable(long bytes) {
        slots = (int) Math.max(MIN_SLOTS, Math.min(Integer.MAX_VALUE, bytes / ObjectFormat.BLOCK_BYTES));
    }

    int slots() {
        return slots;
    }

    int usedSlots() {
        return used.cardinality();
    }

    Block get(RemoteObject object, int number) {
        return blocks.get(new Key(object, number));
    }

    /** Returns the number of blocks that may still be reserved, which may be negative. */
    int room(Urgency urgency) {
        int quarter = Math.min(MAX_QUARTER, slots / 4);
        return switch (urgency) {
            case NOW -> quarter - reservedNow;
            case SOON -> 2 * quarter - reservedAhead;
            case LATER -> quarter - reservedAhead;
        };
    }

    /** Queues a new block. */
    Block add(RemoteObject object, int number, Urgency urgency, long nowMs) {
        Block block = new Block(object, number);
        blocks.put(new Key(object, number), block);
        block.sinceMs = nowMs;
        reserve(block, urgency);
        move(block, urgency == Urgency.NOW ? urgentQueue : aheadQueue);
        return block;
    }

    /** Reserves an existing block for a waiting reader. */
    void demand(Block block, long nowMs) {
        reserve(block, Urgency.NOW);
        if (block.cached) {
            block.sinceMs = nowMs;
            move(block, demanded);
        } else if (block.stage == aheadQueue) {
            block.sinceMs = nowMs;
            move(block, urgentQueue);
        }
    }

    /** Removes the most urgent block and its neighbors from the queues, and returns them in ascending order. */
    List<Block> nextRequest(boolean urgentOnly) {
        Stage queue = urgentOnly || !urgentQueue.isEmpty() ? urgentQueue : aheadQueue;
        if (queue.isEmpty()) {
            return List.of();
        }
        Block first = queue.oldest();
        List<Block> request = new ArrayList<>();
        for (int i = first.number; canJoin(request, get(first.object, i)); i++) {
            request.add(get(first.object, i));
        }
        for (int i = first.number - 1; canJoin(request, get(first.object, i)); i--) {
            request.add(0, get(first.object, i));
        }
        request.forEach(block -> move(block, null));
        return request;
    }

    private boolean canJoin(List<Block> request, Block block) {
        return request.size() < ObjectFormat.REQUEST_BLOCKS
                && block != null
                && (block.stage == urgentQueue || block.stage == aheadQueue);
    }

    /** Assigns a slot. The cache exceeds its size only if no block can be evicted. */
    void allocate(Block block) {
        if (used.nextClearBit(0) >= slots) {
            Block victim = evictable.blocks.stream()
                    .filter(one -> one.users == 0)
                    .findFirst()
                    .orElse(null);
            if (victim != null) {
                remove(victim);
                block.slot = victim.slot;
                return;
            }
        }
        block.slot = used.nextClearBit(0);
        used.set(block.slot);
    }

    void free(Block block) {
        used.clear(block.slot);
        block.slot = -1;
    }

    void onCached(Block block, long nowMs) {
        block.cached = true;
        block.sinceMs = nowMs;
        if (block.guessed && block.urgency != Urgency.NOW) {
            release(block);
        } else {
            move(block, block.urgency == Urgency.NOW ? demanded : readAhead);
        }
    }

    /** Keeps the failure and the reservation for a moment, which limits the rate of retries. */
    void onFailed(Block block, IOException failure, long nowMs) {
        block.failure = failure;
        block.sinceMs = nowMs;
        move(block, failed);
    }

    /** Ends a cached block's reservation, and makes it the last to be evicted. */
    void release(Block block) {
        reserve(block, null);
        move(block, evictable);
    }

    /** Removes a block, but does not free its slot. */
    void remove(Block block) {
        blocks.remove(new Key(block.object, block.number), block);
        block.cached = false;
        reserve(block, null);
        move(block, null);
    }

    boolean contains(Block block) {
        return get(block.object, block.number) == block;
    }

    void expire(long nowMs) {
        expire(demanded, nowMs - DEMAND_MS);
        expire(readAhead, nowMs - READ_AHEAD_MS);
        expire(failed, nowMs - RETRY_MS);
    }

    private void expire(Stage stage, long limitMs) {
        while (!stage.isEmpty()) {
            Block oldest = stage.oldest();
            if (oldest.sinceMs > limitMs) {
                return;
            } else if (oldest.cached) {
                release(oldest);
            } else {
                remove(oldest);
            }
        }
    }

    private void reserve(Block block, Urgency urgency) {
        count(block.urgency, -1);
        count(urgency, 1);
        block.urgency = urgency;
    }

    private void count(Urgency urgency, int change) {
        if (urgency == Urgency.NOW) {
            reservedNow += change;
        } else if (urgency != null) {
            reservedAhead += change;
        }
    }

    private static void move(Block block, Stage stage) {
        if (block.stage != null) {
            block.stage.blocks.remove(block);
        }
        if (stage != null) {
            stage.blocks.add(block);
        }
        block.stage = stage;
    }
}
