package io.braid.log.disk;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** File system operations that survive a power failure. Stateless; all methods block. */
public final class DurableFiles {
    private DurableFiles() {}

    /** Writes a small text file atomically. */
    public static void writeAtomically(Path file, String text) throws IOException {
        writeAtomically(file, text, FileStep.NONE);
    }

    /** Like {@link #writeAtomically(Path, String)}, and reports the steps before and after the rename. */
    public static void writeAtomically(Path file, String text, FileStep step) throws IOException {
        Path temporary = file.resolveSibling(file.getFileName() + ".tmp");
        Files.write(temporary, text.getBytes(StandardCharsets.ISO_8859_1));
        force(temporary);
        step.done();
        Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        step.done();
        force(file.getParent());
    }

    /** Opens a file for writing, and creates or empties it. The caller must fsync it. */
    public static FileChannel create(Path file) throws IOException {
        return FileChannel.open(
                file, StandardOpenOption.CREATE, StandardOpenOption.TRUNCATE_EXISTING, StandardOpenOption.WRITE);
    }

    /** Writes all remaining bytes at a position, without an fsync. */
    public static void write(FileChannel file, ByteBuffer bytes, long position) throws IOException {
        for (long at = position; bytes.hasRemaining(); ) {
            at += file.write(bytes, at);
        }
    }

    /** Creates a directory and its missing parents. Also fsyncs the name of a directory that a killed process created. */
    public static void createDirectories(Path directory) throws IOException {
        Path parent = directory.toAbsolutePath().getParent();
        if (!Files.isDirectory(directory)) {
            if (!Files.isDirectory(parent)) {
                createDirectories(parent);
            }
            Files.createDirectories(directory);
        }
        // An administrator may have created it in a parent that this user cannot fsync.
        if (parent != null && Files.isReadable(parent) && Files.isWritable(parent)) {
            force(parent);
        }
    }

    /** Fsyncs a file or directory. */
    public static void force(Path path) throws IOException {
        try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }

    /** Truncates a file and fsyncs it. */
    public static void truncate(Path file, long size) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            channel.truncate(size);
            channel.force(true);
        }
    }

    /** Lists a directory. Returns an empty list if it does not exist. */
    public static List<Path> list(Path directory) throws IOException {
        List<Path> paths = new ArrayList<>();
        if (Files.isDirectory(directory)) {
            try (DirectoryStream<Path> stream = Files.newDirectoryStream(directory)) {
                stream.forEach(paths::add);
            } catch (UncheckedIOException e) {
                throw e.getCause();
            }
        }
        return paths;
    }

    /** Deletes a file or a directory tree if it exists, without following links and without an fsync. */
    public static void deleteTree(Path path) throws IOException {
        if (Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)) {
            for (Path child : list(path)) {
                deleteTree(child);
            }
        }
        Files.deleteIfExists(path);
    }

    /** Replaces bytes of an existing file in place, and fsyncs it. The buffer is not modified. */
    public static void overwrite(Path file, long position, ByteBuffer bytes) throws IOException {
        overwrite(file, Map.of(position, bytes));
    }

    /** Like {@link #overwrite(Path, long, ByteBuffer)}, for bytes at several positions. */
    public static void overwrite(Path file, Map<Long, ByteBuffer> ranges) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            for (Map.Entry<Long, ByteBuffer> range : ranges.entrySet()) {
                write(channel, range.getValue().slice(), range.getKey());
            }
            channel.force(false);
        }
    }
}
