package io.braid.log.remote;

import io.braid.log.disk.RangeReader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;

/** Reads an archived segment from its kept blocks or through the cache; see {@link RemoteWaits}. Thread-safe. */
final class ObjectReader implements RangeReader {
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
        for (long at = position; at < end; ) {
            if (closed) {
                throw new ClosedChannelException();
            }
            int block = ObjectFormat.blockOf(at);
            int length = (int) (Math.min(end, (block + 1L) * ObjectFormat.BLOCK_BYTES) - at);
            ByteBuffer piece = target.slice(target.position(), length);
            if (object.kept().read(piece, at) || cache.read(object, piece.clear(), at)) {
                target.position(target.position() + length);
                at += length;
            } else {
                int endBlock = Math.max(ObjectFormat.blockOf(end - 1) + 1, block + ObjectFormat.REQUEST_BLOCKS);
                RemoteWaits.await(cache.load(
                        object, block, Math.min(endBlock, object.stored().blocks())));
            }
        }
        return !target.hasRemaining();
    }

    @Override
    public void close() {
        closed = true;
    }
}
