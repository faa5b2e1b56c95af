package io.braid.cli.produce;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.Optional;

/**
 * Splits a byte stream into lines at each {@code \n}, without decoding, dropping or adding any other byte. Bytes after
 * the last {@code \n} form a final line, so a trailing newline makes no difference. Confined to one thread.
 */
final class LineReader {

    private static final int CHUNK_BYTES = 1 << 16;

    private final InputStream in;
    private final int maxLineBytes;
    private final byte[] chunk = new byte[CHUNK_BYTES];
    private int position;
    private int limit;
    private boolean atEnd;

    LineReader(InputStream in, int maxLineBytes) {
        this.in = in;
        this.maxLineBytes = maxLineBytes;
    }

    /**
     * Blocks for the next line and returns it without its {@code \n}, or returns empty at the end of the stream.
     *
     * @throws IOException if the stream fails or a line exceeds the limit
     */
    Optional<byte[]> next() throws IOException {
        ByteArrayOutputStream line = null;
        while (true) {
            if (position == limit && !fill()) {
                return line == null ? Optional.empty() : Optional.of(line.toByteArray());
            }
            int end = position;
            while (end < limit && chunk[end] != '\n') {
                end++;
            }
            if (line == null && end < limit && end - position <= maxLineBytes) {
                int start = position;
                position = end + 1;
                return Optional.of(Arrays.copyOfRange(chunk, start, end));
            }
            line = line == null ? new ByteArrayOutputStream(Math.max(end - position, 32)) : line;
            line.write(chunk, position, end - position);
            if (line.size() > maxLineBytes) {
                throw new IOException("a line is longer than " + maxLineBytes + " bytes");
            }
            position = end;
            if (end < limit) {
                position++;
                return Optional.of(line.toByteArray());
            }
        }
    }

    private boolean fill() throws IOException {
        if (atEnd) {
            return false;
        }
        position = 0;
        limit = Math.max(0, in.read(chunk));
        atEnd = limit == 0;
        return !atEnd;
    }
}
