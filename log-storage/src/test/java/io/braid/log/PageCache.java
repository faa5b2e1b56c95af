package io.braid.log;

import io.braid.log.disk.CLibrary;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import net.openhft.posix.PosixAPI;

/** Evicts files from the page cache, unless the system lacks posix_fadvise, as macOS does. Stateless. */
final class PageCache {
    private static final int POSIX_FADV_DONTNEED = 4;

    private PageCache() {}

    /** The required functions of the C library. */
    public interface LibC {
        int posix_fadvise(int fd, long offset, long length, int advice);
    }

    /** Evicts the files under a directory from the page cache, except for mapped pages. Needs only read permission. */
    static void drop(Path directory) {
        LibC libC = CLibrary.bind(LibC.class, c -> c.posix_fadvise(-1, 0, 0, 0)).orElse(null);
        if (libC == null) {
            return;
        }
        PosixAPI posix = PosixAPI.posix();
        try (Stream<Path> below = Files.walk(directory)) {
            List<Path> files = below.filter(Files::isRegularFile).toList();
            new ProcessBuilder("sync").start().waitFor(); // dirty pages cannot be evicted
            for (Path file : files) {
                int fd = posix.open(file.toString(), 0, 0);
                libC.posix_fadvise(fd, 0, 0, POSIX_FADV_DONTNEED);
                posix.close(fd);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
