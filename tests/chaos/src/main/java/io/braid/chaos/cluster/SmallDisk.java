package io.braid.chaos.cluster;

import io.braid.perf.measure.Commands;
import io.braid.perf.measure.LiveDirectory;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/**
 * A node's data directory on a small tmpfs that can be filled. Falls back to an ordinary directory if mounting is not
 * allowed.
 */
final class SmallDisk implements AutoCloseable {
    private static final Duration MOUNT = Duration.ofSeconds(20);
    private static final int CHUNK = 1 << 20;

    private final Path directory;
    private final Path filler;
    final boolean mounted;

    /** @param mib the size, or 0 to skip mounting */
    SmallDisk(Path directory, int mib) {
        this.directory = directory;
        this.filler = directory.resolve("filler");
        mounted = mib > 0
                && (directory.toFile().mkdirs() || Files.isDirectory(directory))
                && succeeds("mount", "-t", "tmpfs", "-o", "size=" + mib + "m", "tmpfs", directory);
    }

    /** Writes until the disk is full. */
    void fill() throws IOException {
        byte[] chunk = new byte[CHUNK];
        try (OutputStream out = Files.newOutputStream(filler)) {
            for (int size = CHUNK; size > 0; ) {
                try {
                    out.write(chunk, 0, size);
                } catch (IOException e) {
                    size /= 2; // Fill the remaining space with smaller writes.
                }
            }
        } catch (IOException e) {
            if (!Files.exists(filler)) {
                throw e;
            }
        }
    }

    /** Frees the space that {@link #fill} used. */
    void release() throws IOException {
        Files.deleteIfExists(filler);
    }

    /** Empties the directory if it is this mount point; otherwise deletes it. */
    void clearOrRemove(Path data) throws IOException {
        if (mounted && data.equals(directory)) {
            try (var files = Files.list(directory)) {
                for (Path file : (Iterable<Path>) files::iterator) {
                    LiveDirectory.remove(file);
                }
            }
        } else {
            LiveDirectory.remove(data);
        }
    }

    @Override
    public void close() {
        if (mounted) {
            succeeds("umount", "-l", directory); // Otherwise the mount remains until the next reboot.
        }
    }

    private static boolean succeeds(Object... command) {
        try {
            return Commands.run(MOUNT, command).ok();
        } catch (IOException e) {
            return false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
