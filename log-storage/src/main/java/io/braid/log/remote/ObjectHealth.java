package io.braid.log.remote;

import io.braid.log.store.StoreException;
import java.io.IOException;
import java.io.OutputStream;
import java.util.BitSet;

/**
 * Verifies the stored copy of an object, and remembers its damage. The object's tail counts as one more block. Thread-safe;
 * methods that throw {@link IOException} block.
 */
public final class ObjectHealth {
    private static final ObjectFormat.StoredBlockSink IGNORED = (block, bytes) -> {};

    private final ShardObjects shard;
    private final RemoteObject object;
    private volatile BitSet damage = new BitSet();

    ObjectHealth(ShardObjects shard, RemoteObject object) {
        this.shard = shard;
        this.object = object;
    }

    /** Returns whether the last check found the object missing or corrupt. */
    public boolean isDamaged() {
        return !damage.isEmpty();
    }

    public BitSet damagedBlocks() {
        return (BitSet) damage.clone();
    }

    public BitSet dataBlocks() {
        BitSet blocks = new BitSet();
        blocks.set(0, tail());
        return blocks;
    }

    private int tail() {
        return object.stored().blocks();
    }

    public void onMissing() {
        BitSet all = dataBlocks();
        all.set(tail());
        damage = all;
    }

    void onUploaded() {
        damage = new BitSet();
    }

    void onFailedRead(StoreException failure) {
        if (failure.concernsOneObject() && !isDamaged()) {
            shard.suspects().add(object.stored().name());
        }
    }

    /** Throws unless the store has intact copies of these blocks, which the caller is about to delete elsewhere. */
    public void requireStored(BitSet blocks) throws IOException {
        if (blocks.isEmpty()) {
            return;
        }
        shard.remote().store().requireOwnership();
        if (isDamaged()) {
            throw ObjectFormat.damaged(object.key(), "other copies of its records stay until it is repaired");
        }
        object.download(blocks, IGNORED);
    }

    /** Downloads the blocks that the replica keeps, and updates the damage if one is missing or corrupt. */
    public void verifyKeptBlocks() throws IOException {
        if (!StoreException.succeeds(() -> object.download(object.keptBlocks(), IGNORED))) {
            verify();
        }
    }

    /** Downloads the entire object and updates its damage, unless a block that was corrupt before still is. */
    public void verify() throws IOException {
        try {
            int known = damage.nextSetBit(0);
            if (known >= 0 && damage.cardinality() <= tail() && !isIntact(known, known + 1)) {
                return;
            }
            BitSet found = findDamage();
            if (!found.isEmpty() && !found.get(tail()) && !object.hasIntactIndex()) {
                object.downloadIndex(); // The local checksums were wrong.
                found = findDamage();
            }
            damage = found;
        } catch (StoreException e) {
            if (e.kind() != StoreException.Kind.MISSING) {
                throw e;
            }
            onMissing();
        }
    }

    /** Reads the blocks of a failed request again one by one, which also rules out corruption in transit. */
    private BitSet findDamage() throws IOException {
        BitSet found = new BitSet();
        for (int first = 0; first <= tail(); ) {
            int end = first == tail() ? first + 1 : Math.min(tail(), first + ObjectFormat.REQUEST_BLOCKS);
            if (!isIntact(first, end)) {
                for (int block = first; block < end; block++) {
                    found.set(block, !isIntact(block, block + 1));
                }
            }
            first = end;
        }
        return found;
    }

    private boolean isIntact(int first, int end) throws IOException {
        try {
            if (first == tail()) {
                ObjectFormat.downloadTail(
                        shard.remote().store(), object.key(), object.stored(), OutputStream.nullOutputStream());
            } else {
                object.download(first, end, IGNORED);
            }
            return true;
        } catch (StoreException e) {
            if (e.kind() != StoreException.Kind.DAMAGED) {
                throw e;
            }
            return false;
        }
    }
}
