package io.braid.broker.group;

import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import java.util.BitSet;

/**
 * The heap's summary of a group's stored offsets for 4,096 consecutive partitions of a topic: which of them exist, and
 * bounds on their values. The summary lets commits, deletions and most expiry checks run without reading the values. A
 * <em>slot</em> is a partition's index in its page. Owned by the core's thread.
 */
public final class OffsetPage extends OffsetBounds {
    public static final int SLOTS = 4096;

    /** The estimated heap usage of a page and its map entries. */
    static final int BYTES = 720;

    private final long id;
    private final int firstPartition;
    private final BitSet present = new BitSet(SLOTS);

    /** @param id unique within the store, and never reused */
    OffsetPage(long id, int firstPartition) {
        this.id = id;
        this.firstPartition = firstPartition;
    }

    public OffsetPage copy() {
        OffsetPage copy = new OffsetPage(id, firstPartition);
        copy.present.or(present);
        copy.setBounds(this);
        return copy;
    }

    void write(ByteWriter out) {
        out.writeSigned(id);
        out.writeVarint(firstPartition);
        out.writeBytes(present.toByteArray());
        writeBounds(out);
    }

    static OffsetPage read(ByteReader in) {
        OffsetPage page = new OffsetPage(in.readSigned(), in.readVarint());
        page.present.or(BitSet.valueOf(in.readBytes()));
        page.setBounds(readBounds(in));
        return page;
    }

    static int slotOf(int partition) {
        return partition & (SLOTS - 1);
    }

    long id() {
        return id;
    }

    public int partition(int slot) {
        return firstPartition + slot;
    }

    /** Returns the key of a slot's value in the {@link OffsetStore}. */
    long key(int slot) {
        return id * SLOTS + slot;
    }

    /** Returns the slots that have an offset. The set is not a copy. */
    BitSet present() {
        return present;
    }

    /** Returns a copy of {@link #present()} for a range of partitions that overlaps this page. */
    BitSet present(int fromPartition, int endPartition) {
        BitSet slots = present.get(0, endPartition - firstPartition);
        slots.clear(0, Math.max(0, fromPartition - firstPartition));
        return slots;
    }

    /** Returns the first slot from {@code slot} on that has an offset, or {@link #SLOTS}. */
    int next(int slot) {
        int found = present.nextSetBit(slot);
        return found < 0 ? SLOTS : found;
    }
}
