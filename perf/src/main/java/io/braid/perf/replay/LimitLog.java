package io.braid.perf.replay;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;

/** One partition of the {@link LimitServer}: a temporary file and the position of each batch. Thread-safe. */
final class LimitLog implements Closeable {
    /** A range of the file. */
    record Range(long position, int bytes) {}

    private final FileChannel file;
    // Both arrays have an entry for each batch, and one for the end of the log.
    private long[] offsets = new long[16];
    private long[] positions = new long[16];
    private int batches;

    LimitLog(Path directory) throws IOException {
        file = FileChannel.open(
                Files.createTempFile(directory, "braid-limit-", ".log"),
                StandardOpenOption.READ,
                StandardOpenOption.WRITE,
                StandardOpenOption.DELETE_ON_CLOSE);
    }

    /** Appends a batch without validating it, and returns its base offset. */
    synchronized long append(ByteBuffer batch) throws IOException {
        if (batches + 1 == offsets.length) {
            offsets = Arrays.copyOf(offsets, 2 * offsets.length);
            positions = Arrays.copyOf(positions, offsets.length);
        }
        offsets[batches + 1] = offsets[batches] + batch.getInt(DefaultRecordBatch.RECORDS_COUNT_OFFSET);
        positions[batches + 1] = positions[batches] + batch.remaining();
        batch.putLong(0, offsets[batches]);
        while (batch.hasRemaining()) {
            file.write(batch);
        }
        return offsets[batches++];
    }

    synchronized long endOffset() {
        return offsets[batches];
    }

    /** Returns the batches from an offset on that fit in the size, but at least one unless the log ends there. */
    synchronized Range find(long offset, int maxBytes) {
        int first = floor(offsets, offset);
        int end = Math.max(Math.min(first + 1, batches), floor(positions, positions[first] + maxBytes));
        return new Range(positions[first], (int) (positions[end] - positions[first]));
    }

    /** Sends a range with sendfile. */
    void transfer(Range range, SocketChannel socket) throws IOException {
        for (long sent = 0; sent < range.bytes(); ) {
            sent += file.transferTo(range.position() + sent, range.bytes() - sent, socket);
        }
    }

    private int floor(long[] values, long value) {
        int index = Arrays.binarySearch(values, 0, batches + 1, value);
        return index >= 0 ? index : -index - 2;
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
