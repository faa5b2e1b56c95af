package io.braid.log.remote;

import io.braid.log.disk.RangeReader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.util.BitSet;
import java.util.concurrent.CompletableFuture;

/**
 * Reads an archived segment from its kept blocks or through the cache; see {@link RemoteWaits}. Ranges are given as
 * positions in the segment, with an exclusive end. Thread-safe.
 */
public final class ObjectReader implements RangeReader {
    /** The maximum read-ahead of a thread that waits, such as a merge. */
    private static final int WAITING_BLOCKS = 4 * ObjectFormat.REQUEST_BLOCKS;

    /** A merge reads many objects in turn, so each gets only 1/n of the cache. */
    private static final int MERGE_SHARE = 64;

    /** A scan that needs at most 1/n of the cache does not wait for its turn. */
    private static final int SMALL_SCAN = 32;

    private final RemoteObject object;
    private final BlockCache cache;
    private volatile boolean closed;

    ObjectReader(RemoteObject object, BlockCache cache) {
        this.object = object;
        this.cache = cache;
    }

    @Override
    public long size() {
        return object.stored().dataBytes();
    }

    @Override
    public boolean read(ByteBuffer target, long position) throws IOException {
        long end = Math.min(size(), position + target.remaining());
        if (endBlock(end) - ObjectFormat.blockOf(position) > 1) {
            require(position, end, end); // reading only a part would end the reservation of that part
        }
        for (long at = position; at < end; ) {
            if (closed) {
                throw new ClosedChannelException();
            }
            int length = (int) Math.min(end - at, ObjectFormat.BLOCK_BYTES - at % ObjectFormat.BLOCK_BYTES);
            ByteBuffer piece = target.slice(target.position(), length);
            if (object.kept().read(piece, at) || cache.read(object, piece.clear(), at)) {
                target.position(target.position() + length);
                at += length;
            } else {
                checkKept(at);
                require(at, end, end);
            }
        }
        return !target.hasRemaining();
    }

    /** Switches to the store if a kept block is unreadable although its file has not been replaced. */
    private void checkKept(long position) throws IOException {
        KeptBlocks kept = object.kept();
        int block = ObjectFormat.blockOf(position);
        long last = (long) block * ObjectFormat.BLOCK_BYTES + object.stored().blockBytes(block) - 1;
        if (kept.has(block) && !kept.read(ByteBuffer.allocate(1), last) && kept == object.kept()) {
            object.discardCopy();
            if (!object.needsNewCopy()) {
                throw new IOException(
                        "the local copy of object " + object.stored().name() + " is truncated");
            }
        }
    }

    /**
     * Makes a range available, or throws as {@link #read} would.
     *
     * @param wantedEnd the end of the bytes that a download should include if the cache has room
     */
    public void require(long position, long end, long wantedEnd) throws IOException {
        int first = ObjectFormat.blockOf(position);
        if (RemoteWaits.isAllowed()) {
            cache.forgetFailures(object, first, endBlock(end)); // background jobs have their own backoff
        }
        while (availableEnd(position, end) < end) {
            CompletableFuture<Void> loaded;
            try {
                synchronized (cache) { // queues all blocks before another thread can start a request
                    int missing = cache.firstUnavailable(object, first, endBlock(end));
                    boolean unannounced = cache.isAbsent(object, missing);
                    loaded = cache.demand(object, first, endBlock(end));
                    if (unannounced
                            && !cache.isAbsent(object, missing)
                            && cache.prefetch(object, first, endBlock(wantedEnd), Urgency.SOON)) {
                        cache.extend(object, missing, endBlock(wantedEnd), maxExtension());
                    }
                }
            } finally {
                cache.dispatch();
            }
            RemoteWaits.await(loaded);
        }
    }

    /** Returns the position up to which a range can be read without a download. */
    public long availableEnd(long position, long end) {
        int block = cache.firstUnavailable(object, ObjectFormat.blockOf(position), endBlock(end));
        return block == endBlock(end) ? end : Math.max(position, (long) block * ObjectFormat.BLOCK_BYTES);
    }

    /** Returns whether the block that holds the end of a range is kept, or has been read since its download. */
    public boolean wasRead(long end) {
        return isKept(end - 1, end) || cache.wasRead(object, endBlock(end) - 1);
    }

    /** Returns whether the replica keeps a range on its disk, regardless of the cache. */
    public boolean isKept(long position, long end) {
        KeptBlocks kept = object.kept();
        int block = ObjectFormat.blockOf(position);
        while (block < endBlock(end) && kept.has(block)) {
            block++;
        }
        return block >= endBlock(end);
    }

    /** Returns whether a part of a range is neither on the local disk nor requested. */
    public boolean isAbsent(long position, long end) {
        int block = ObjectFormat.blockOf(position);
        while (block < endBlock(end) && !cache.isAbsent(object, block)) {
            block++;
        }
        return block < endBlock(end);
    }

    /** Starts downloading a range, and returns false if the cache has no room for all of it. */
    public boolean prefetch(long position, long end, Urgency urgency) {
        boolean complete = cache.prefetch(object, ObjectFormat.blockOf(position), endBlock(end), urgency);
        cache.dispatch();
        return complete;
    }

    /** Returns the maximum number of blocks for {@link #scan}. */
    public int maxScanBlocks() {
        return cache.slots() / 2;
    }

    /** Starts downloading the blocks that a scan in append order needs, once the cache has room for that scan. */
    public void scan(BitSet blocks) throws IOException {
        int count = blocks.cardinality();
        while (count > cache.slots() / SMALL_SCAN && !cache.admitScan(object, count)) {
            RemoteWaits.await(cache.delay());
        }
        prefetch(blocks, Urgency.SOON);
    }

    /** Starts downloading as many of the blocks as the cache has room for. */
    public void prefetch(BitSet blocks, Urgency urgency) {
        int first = blocks.nextSetBit(0);
        while (first >= 0 && cache.prefetch(object, first, blocks.nextClearBit(first), urgency)) {
            first = blocks.nextSetBit(blocks.nextClearBit(first));
        }
        cache.dispatch();
    }

    /** Reports the progress of a scan, which keeps or ends its claim on the cache. */
    public void onScanned(boolean finished) {
        if (finished) {
            cache.endScan(object);
        } else {
            cache.admitScan(object, 0);
        }
    }

    private int maxExtension() {
        return RemoteWaits.isAllowed()
                ? Math.min(WAITING_BLOCKS, cache.slots() / MERGE_SHARE + 1)
                : ObjectFormat.REQUEST_BLOCKS;
    }

    private int endBlock(long end) {
        return ObjectFormat.blockOf(Math.min(end, size()) - 1) + 1;
    }

    @Override
    public void close() {
        closed = true;
    }
}
