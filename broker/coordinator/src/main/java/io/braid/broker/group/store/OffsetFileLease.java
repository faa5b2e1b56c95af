package io.braid.broker.group.store;

import io.braid.log.disk.RangeReader;
import io.braid.log.state.CorruptStateException;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.util.Collection;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantLock;

/**
 * One core's exclusive access to the {@link OffsetFiles} of a partition. A new lease revokes the previous one, so a new
 * leader need not wait for a merge that an earlier core has started. After that, the old lease's writes fail and its
 * deletions do nothing. Thread-safe.
 */
public final class OffsetFileLease implements OffsetFiles {
    /** The current lease of one partition. */
    public static final class Slot {
        private final AtomicReference<OffsetFileLease> current = new AtomicReference<>();

        /** Lets a change that has passed its check complete before the next lease reads the checkpoint. */
        private final ReentrantLock changing = new ReentrantLock();

        /** Does not block. */
        public OffsetFileLease acquire(OffsetFiles files) {
            OffsetFileLease lease = new OffsetFileLease(this, files);
            current.set(lease);
            return lease;
        }
    }

    @FunctionalInterface
    private interface Change {
        void run() throws IOException;
    }

    private final Slot slot;
    private final OffsetFiles files;

    private OffsetFileLease(Slot slot, OffsetFiles files) {
        this.slot = slot;
        this.files = files;
    }

    /** Does not block. */
    public void revoke() {
        slot.current.compareAndSet(this, null);
    }

    private boolean isHeld() {
        return slot.current.get() == this;
    }

    private void requireHeld() throws IOException {
        if (!isHeld()) {
            throw new IOException("another core has taken over the files of committed offsets");
        }
    }

    @Override
    public long create(Contents contents) throws IOException {
        requireHeld();
        return files.create((id, file) -> contents.write(id, new FilterOutputStream(file) {
            @Override
            public void write(byte[] bytes, int offset, int length) throws IOException {
                requireHeld();
                file.write(bytes, offset, length);
            }
        }));
    }

    @Override
    public RangeReader open(long id) throws IOException {
        return files.open(id);
    }

    @Override
    public CorruptStateException onCorrupt(long id, String reason) {
        return files.onCorrupt(id, reason);
    }

    @Override
    public Optional<byte[]> readCheckpoint() throws IOException {
        slot.changing.lock();
        try {
            return isHeld() ? files.readCheckpoint() : Optional.empty();
        } finally {
            slot.changing.unlock();
        }
    }

    @Override
    public void writeCheckpoint(byte[] contents) throws IOException {
        ifHeld(() -> files.writeCheckpoint(contents));
        requireHeld();
    }

    @Override
    public void deleteCheckpoint() throws IOException {
        ifHeld(files::deleteCheckpoint);
    }

    @Override
    public void deleteRuns(Collection<Long> ids) throws IOException {
        ifHeld(() -> files.deleteRuns(ids));
    }

    @Override
    public void deleteRunsExcept(Set<Long> ids) throws IOException {
        ifHeld(() -> files.deleteRunsExcept(ids));
    }

    private void ifHeld(Change change) throws IOException {
        slot.changing.lock();
        try {
            if (isHeld()) {
                change.run();
            }
        } finally {
            slot.changing.unlock();
        }
    }
}
