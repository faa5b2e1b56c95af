package io.braid.quorum.store;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.DELETE_ON_CLOSE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import io.braid.controller.state.TopicFileAccess;
import io.braid.image.ClusterImage;
import io.braid.image.CorruptTopicFileException;
import io.braid.image.TopicCache;
import io.braid.image.TopicFile;
import io.braid.image.TopicRewrite;
import io.braid.log.disk.DurableFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Collection;
import java.util.HexFormat;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;

/**
 * A directory of topic files. A file's name is random and identifies its contents on every node. A file stays readable
 * through its mapping after its deletion, so readers need no reference counts. Stateless; methods block.
 */
public final class TopicDirectory implements TopicFileAccess {
    private static final String PREFIX = "topics-";
    private static final String UNFINISHED = ".tmp";

    /** The space left for the Raft log, which stops its member if a write fails. */
    private static final long MIN_FREE_BYTES = 2 << 20;

    private final TopicStore store;
    private final Path path;

    public TopicDirectory(TopicStore store, Path path) {
        this.store = store;
        this.path = path;
    }

    /** Writes the file of a flush or merge, which is not yet durable. Fails soon after {@code wanted} turns false. */
    TopicFile write(TopicRewrite rewrite, BooleanSupplier wanted) throws IOException {
        RandomGenerator random = store.runtime().random();
        String name = PREFIX
                + HexFormat.of().toHexDigits(random.nextLong())
                + HexFormat.of().toHexDigits(random.nextLong());
        prepare(rewrite.estimatedBytes());
        try (FileChannel out = FileChannel.open(path.resolve(name), CREATE_NEW, WRITE);
                FileChannel scratch = FileChannel.open(unfinished(name), CREATE_NEW, READ, WRITE, DELETE_ON_CLOSE)) {
            rewrite.writeTo(new PacedOutput(out, wanted), scratch);
            return open(name);
        } catch (IOException | RuntimeException e) {
            delete(path.resolve(name));
            throw e;
        }
    }

    @Override
    public TopicFile open(String name) throws IOException {
        return new TopicFile(name, read(path.resolve(name), false), store.cache());
    }

    @Override
    public Optional<TopicFile> receive(String name, int size, int offset, byte[] piece) throws IOException {
        if (offset == 0) {
            prepare(size);
        }
        try (FileChannel out = FileChannel.open(unfinished(name), CREATE, WRITE)) {
            new PacedOutput(out.position(offset), () -> true).write(ByteBuffer.wrap(piece));
        }
        if (offset + piece.length < size) {
            return Optional.empty();
        }
        ByteBuffer contents = read(unfinished(name), true);
        Files.move(unfinished(name), path.resolve(name), StandardCopyOption.ATOMIC_MOVE);
        return Optional.of(new TopicFile(name, contents, store.cache()));
    }

    /** Durably adds the files of an image: as hard links to the working files if possible, and otherwise as copies. */
    void persist(ClusterImage image) throws IOException {
        for (TopicFile file : TopicStore.files(image)) {
            if (!Files.exists(path.resolve(file.name()))) {
                persist(file, unfinished(file.name()));
            }
        }
        DurableFiles.force(path);
    }

    private void persist(TopicFile file, Path unfinished) throws IOException {
        Files.deleteIfExists(unfinished);
        try {
            if (!store.link(file.name(), unfinished)) {
                prepare(file.contents().limit());
                try (FileChannel out = FileChannel.open(unfinished, CREATE_NEW, WRITE)) {
                    new PacedOutput(out, () -> true).write(file.contents().duplicate());
                }
            }
            DurableFiles.force(unfinished);
            Files.move(unfinished, path.resolve(file.name()), StandardCopyOption.ATOMIC_MOVE);
        } finally {
            delete(unfinished);
        }
    }

    /** Deletes all other topic files, including unfinished ones. Only logs a failure. */
    public void retain(Collection<TopicFile> files) {
        retainNames(files.stream().map(TopicFile::name).toList());
    }

    public void retainNames(Collection<String> names) {
        try {
            for (Path file : DurableFiles.list(path)) {
                String name = file.getFileName().toString();
                if (name.startsWith(PREFIX) && !names.contains(name)) {
                    delete(file);
                }
            }
        } catch (IOException e) {
            store.onFailed("delete", e);
        }
    }

    /** Checks every page of the topic files in a directory. */
    public static void verify(Path directory) throws IOException {
        for (Path file : DurableFiles.list(directory)) {
            String name = file.getFileName().toString();
            if (name.startsWith(PREFIX) && !name.contains(".")) {
                read(file, true);
            }
        }
    }

    /** Maps a file and checks its footer or all pages. No image uses it yet, so corruption does not stop the node. */
    private static ByteBuffer read(Path file, boolean allPages) throws IOException {
        ByteBuffer contents;
        try (FileChannel channel = FileChannel.open(file, READ)) {
            contents = channel.map(FileChannel.MapMode.READ_ONLY, 0, channel.size());
        } catch (UnsupportedOperationException e) {
            contents = ByteBuffer.wrap(Files.readAllBytes(file));
        } catch (NoSuchFileException e) {
            throw new IOException("topic file " + file + " is missing", e);
        }
        try {
            TopicFile checked = new TopicFile(file.toString(), contents.duplicate(), new TopicCache(0));
            if (allPages) {
                checked.verify();
            }
        } catch (CorruptTopicFileException e) {
            throw new IOException(e.getMessage(), e);
        }
        return contents;
    }

    private void prepare(long bytes) throws IOException {
        Files.createDirectories(path);
        long free = store.freeBytes();
        if (free < bytes + MIN_FREE_BYTES) {
            throw new IOException("a topic file needs " + (bytes + MIN_FREE_BYTES) + " bytes, but " + free
                    + " are free in " + path + "; free disk space");
        }
    }

    private Path unfinished(String name) {
        return path.resolve(name + UNFINISHED);
    }

    private void delete(Path target) {
        try {
            DurableFiles.deleteTree(target);
        } catch (IOException e) {
            store.onFailed("delete", e);
        }
    }

    /** Deletes the directory. */
    @Override
    public void close() {
        delete(path);
    }
}
