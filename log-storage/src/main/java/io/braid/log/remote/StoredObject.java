package io.braid.log.remote;

import java.nio.ByteBuffer;

/**
 * The layout of a segment in the store; see {@link ObjectFormat}.
 *
 * @param sizeBytes the size of the entire object
 * @param dataBytes the size of its blocks before compression
 * @param tailCrc the CRC32C of the index and the block table
 */
public record StoredObject(ObjectName name, long sizeBytes, long dataBytes, int indexBytes, int tailCrc) {
    public int blocks() {
        return ObjectFormat.blockOf(dataBytes - 1) + 1;
    }

    /** Returns the size of a block before compression. */
    public int blockBytes(int block) {
        return (int) Math.min(ObjectFormat.BLOCK_BYTES, dataBytes - (long) block * ObjectFormat.BLOCK_BYTES);
    }

    /** Returns the size of the index and the block table. */
    public int tailBytes() {
        return indexBytes + ObjectFormat.tableBytes(dataBytes);
    }

    long tailPosition() {
        return sizeBytes - tailBytes();
    }

    /** Returns the rows of the block table for one request from block {@code first} on, given the object's tail. */
    ByteBuffer requestRows(ByteBuffer tail, int first) {
        int count = Math.min(ObjectFormat.REQUEST_BLOCKS, blocks() - first);
        return tail.slice(indexBytes + first * ObjectFormat.ROW_BYTES, count * ObjectFormat.ROW_BYTES);
    }
}
