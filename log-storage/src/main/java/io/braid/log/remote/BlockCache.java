package io.braid.log.remote;

import io.braid.log.disk.LocalFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.StandardOpenOption;
import java.util.BitSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/**
 * A node's recently downloaded blocks, in the slots of one file. It evicts the least recently used block, and starts
 * empty. Thread-safe; no method waits for the store.
 */
public final class BlockCache implements AutoCloseable {
    private static final int MIN_SLOTS = 64;

    private final RemoteStorage remote;
    private final int slots;
    private final Map<Key, Slot> cached = new LinkedHashMap<>(16, 0.75f, true);
    private final Map<Key, CompletableFuture<Void>> loading = new LinkedHashMap<>();
    private final BitSet used = new BitSet();
    private FileChannel file;
    private boolean closed;
    private long hits;
    private long misses;

    private record Key(RemoteObject object, int block) {}

    private static final class Slot {
        final int number;
        int readers;

        Slot(int number) {
            this.number = number;
        }

        long position() {
            return (long) number * ObjectFormat.BLOCK_BYTES;
        }
    }

    BlockCache(RemoteStorage remote, long bytes) {
        this.remote = remote;
        this.slots = Math.max(MIN_SLOTS, ObjectFormat.blockOf(bytes));
    }

    public synchronized long sizeBytes() {
        return (long) cached.size() * ObjectFormat.BLOCK_BYTES;
    }

    public synchronized long hits() {
        return hits;
    }

    public synchronized long misses() {
        return misses;
    }

    /** Fills {@code target} from one block, and returns false if that block is not cached. */
    boolean read(RemoteObject object, ByteBuffer target, long position) throws IOException {
        Slot slot;
        synchronized (this) {
            slot = cached.get(new Key(object, ObjectFormat.blockOf(position)));
            if (slot == null) {
                misses++;
                return false;
            }
            hits++;
            slot.readers++;
        }
        try {
            return LocalFile.read(file(), target, slot.position() + position % ObjectFormat.BLOCK_BYTES);
        } finally {
            synchronized (this) {
                slot.readers--;
            }
        }
    }

    /** Starts downloading the missing blocks of a range, and returns the download that the first block waits for. */
    synchronized CompletableFuture<Void> load(RemoteObject object, int first, int end) {
        for (int from = first; from < end && loading.size() < slots / 4; ) {
            int to = from;
            while (to < end && to - from < ObjectFormat.REQUEST_BLOCKS && isMissing(new Key(object, to))) {
                to++;
            }
            if (to > from) {
                start(object, from, to);
            }
            from = Math.max(to, from + 1);
        }
        Key key = new Key(object, first);
        if (cached.containsKey(key) || loading.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        return loading.containsKey(key)
                ? loading.get(key)
                : loading.values().iterator().next().exceptionally(other -> null);
    }

    private boolean isMissing(Key key) {
        return !cached.containsKey(key)
                && !loading.containsKey(key)
                && !key.object().kept().has(key.block());
    }

    private void start(RemoteObject object, int first, int end) {
        CompletableFuture<Void> download = remote.request(() -> {
            try {
                object.download(first, end, (block, data) -> add(new Key(object, block), data));
            } finally {
                synchronized (this) {
                    IntStream.range(first, end).forEach(block -> loading.remove(new Key(object, block)));
                }
            }
        });
        IntStream.range(first, end).forEach(block -> loading.put(new Key(object, block), download));
    }

    private void add(Key key, ByteBuffer data) throws IOException {
        Slot slot = allocate();
        boolean written = false;
        try {
            ObjectFormat.write(file(), data, slot.position());
            written = true;
        } finally {
            synchronized (this) {
                used.set(slot.number, written);
                if (written) {
                    cached.put(key, slot);
                }
            }
        }
    }

    private synchronized Slot allocate() {
        Iterator<Slot> oldest = cached.values().iterator();
        while (used.nextClearBit(0) >= slots && oldest.hasNext()) {
            Slot slot = oldest.next();
            if (slot.readers == 0) {
                oldest.remove();
                used.clear(slot.number);
            }
        }
        Slot slot = new Slot(used.nextClearBit(0));
        used.set(slot.number);
        return slot;
    }

    /** Overwrites the blocks of an object that has left the archive, because they may hold deleted records. */
    void erase(RemoteObject object) throws IOException {
        ByteBuffer zeros = ByteBuffer.allocate(ObjectFormat.BLOCK_BYTES);
        for (int block = 0; block < object.stored().blocks(); block++) {
            synchronized (this) {
                Key key = new Key(object, block);
                Slot slot = cached.get(key);
                if (slot != null && slot.readers == 0) {
                    cached.remove(key);
                    used.clear(slot.number);
                    ObjectFormat.write(file(), zeros.clear(), slot.position());
                }
            }
        }
    }

    /** Returns the file, and reopens it if an interrupt has closed it. */
    private synchronized FileChannel file() throws IOException {
        if (closed) {
            throw new ClosedChannelException();
        }
        if (file == null || !file.isOpen()) {
            file = FileChannel.open(
                    remote.scratchFile("cache"),
                    StandardOpenOption.CREATE,
                    StandardOpenOption.READ,
                    StandardOpenOption.WRITE);
        }
        return file;
    }

    @Override
    public synchronized void close() throws IOException {
        closed = true;
        if (file != null) {
            file.close();
        }
    }
}
