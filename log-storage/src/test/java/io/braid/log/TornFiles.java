package io.braid.log;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Random;

/** Simulates a power failure, after which each page written since the last fsync may or may not be on disk. */
final class TornFiles {
    private static final int PAGE = 4096;

    private TornFiles() {}

    /** Corrupts the bytes at or after {@code forced}. Earlier bytes are preserved, even within the same page. */
    static void tear(Path file, long forced, Random random) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            long size = channel.size();
            double lost = random.nextDouble();
            for (long page = forced / PAGE * PAGE; page < size; page += PAGE) {
                if (random.nextDouble() < lost) {
                    long from = Math.max(page, forced);
                    int length = (int) (Math.min(page + PAGE, size) - from);
                    if (length > 0) {
                        channel.write(ByteBuffer.allocate(length), from);
                    }
                }
            }
            if (random.nextInt(4) == 0) {
                channel.truncate(forced + random.nextLong(Math.max(1, size - forced)));
            }
        }
    }
}
