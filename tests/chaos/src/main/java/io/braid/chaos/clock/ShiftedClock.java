package io.braid.chaos.clock;

import java.io.IOException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;

/** The wall clock of a node: the machine's clock plus an offset that the chaos tool stores in a mapped file. Thread-safe. */
public final class ShiftedClock {
    private static final VarHandle OFFSET = MethodHandles.byteBufferViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

    private static volatile ByteBuffer offsetFile;

    private ShiftedClock() {}

    /** Replaces {@link System#currentTimeMillis}. */
    public static long currentTimeMillis() {
        return System.currentTimeMillis() + offsetMs();
    }

    /** Replaces {@link Instant#now()}. */
    public static Instant now() {
        return Instant.now().plusMillis(offsetMs());
    }

    /** Reads the offset from this file from now on. */
    static void follow(Path file) throws IOException {
        offsetFile = map(file);
    }

    /** Maps an offset file. A new file holds the offset 0. */
    static ByteBuffer map(Path file) throws IOException {
        try (FileChannel channel =
                FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            return channel.map(FileChannel.MapMode.READ_WRITE, 0, Long.BYTES);
        }
    }

    static void store(ByteBuffer mapped, long offsetMs) {
        OFFSET.setVolatile(mapped, 0, offsetMs);
    }

    private static long offsetMs() {
        return (long) OFFSET.getVolatile(offsetFile, 0);
    }
}
