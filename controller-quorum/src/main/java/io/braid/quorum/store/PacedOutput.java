package io.braid.quorum.store;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.WritableByteChannel;
import java.util.function.BooleanSupplier;

/**
 * Writes entire buffers to a file, and fsyncs at intervals, because one fsync of a large file would delay those of the
 * Raft log.
 *
 * @param wanted false cancels the next write
 */
record PacedOutput(FileChannel file, BooleanSupplier wanted) implements WritableByteChannel {
    private static final int FSYNC_BYTES = 16 << 20;

    @Override
    public int write(ByteBuffer bytes) throws IOException {
        if (!wanted.getAsBoolean()) {
            throw new IOException("the file is no longer needed");
        }
        int total = bytes.remaining();
        while (bytes.hasRemaining()) {
            int untilFsync = (int) (FSYNC_BYTES - file.position() % FSYNC_BYTES);
            int written = file.write(bytes.slice(bytes.position(), Math.min(bytes.remaining(), untilFsync)));
            bytes.position(bytes.position() + written);
            if (written == untilFsync) {
                file.force(false);
            }
        }
        return total;
    }

    @Override
    public boolean isOpen() {
        return file.isOpen();
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
