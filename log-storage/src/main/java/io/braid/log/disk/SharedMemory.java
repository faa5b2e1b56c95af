package io.braid.log.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * Named regions of a machine's memory, which outlive a process and do not depend on any volume. A region is either
 * current or missing: it never returns to earlier contents. Thread-safe.
 */
public interface SharedMemory {
    /** The memory of a machine that has no such regions. */
    SharedMemory NONE = new SharedMemory() {
        @Override
        public Optional<ByteBuffer> read(String name) {
            return Optional.empty();
        }

        @Override
        public ByteBuffer extend(String name, long size, int bytes) throws IOException {
            throw new IOException("the machine has no tmpfs for shared memory");
        }

        @Override
        public void delete(String name) {}
    };

    /** Returns a copy of a region, or empty if it is missing or unreadable. */
    Optional<ByteBuffer> read(String name);

    /**
     * Appends zeros to a region, and returns a buffer that writes to them.
     *
     * @param size the region's current size, or 0 to create it
     */
    ByteBuffer extend(String name, long size, int bytes) throws IOException;

    /** Deletes a region if it exists. Its buffers remain writable. */
    void delete(String name) throws IOException;
}
