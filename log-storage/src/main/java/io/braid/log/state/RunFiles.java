package io.braid.log.state;

import io.braid.log.disk.CachedPages;
import io.braid.log.disk.DurableFiles;
import io.braid.log.disk.RangeReader;
import io.braid.log.disk.SegmentStore;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.random.RandomGenerator;
import java.util.regex.Pattern;

/** Stores runs in a directory, in files that are named by a prefix and a random id. Thread-safe; blocks. */
public record RunFiles(
        Path directory,
        String prefix,
        RandomGenerator random,
        BiConsumer<Path, String> onCorrupt,
        CachedReads cachedReads)
        implements RunStore {
    private static final int BUFFER_BYTES = 64 << 10;
    private static final Pattern ID = Pattern.compile("[0-9a-f]{16}");

    /** Opens a file for reads that never wait for the disk. */
    public interface CachedReads {
        CachedPages open(Path file) throws IOException;
    }

    /**
     * Creates a store.
     *
     * @param onCorrupt receives each corrupt file and the reason, on the thread that read it
     */
    public RunFiles(Path directory, String prefix, RandomGenerator random, BiConsumer<Path, String> onCorrupt) {
        this(directory, prefix, random, onCorrupt, file -> CachedPages.NONE);
    }

    /** Returns an equal store that supports {@link #openCached}. */
    public RunFiles withCachedReads(CachedReads reads) {
        return new RunFiles(directory, prefix, random, onCorrupt, reads);
    }

    public Path file(long id) {
        return directory.resolve(prefix + HexFormat.of().toHexDigits(id));
    }

    @Override
    public long create(Contents contents) throws IOException {
        long id = random.nextLong();
        FileChannel channel = FileChannel.open(file(id), StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
        try (channel) {
            OutputStream out = new BufferedOutputStream(Channels.newOutputStream(channel), BUFFER_BYTES);
            contents.write(id, out);
            out.flush();
            channel.force(true);
            DurableFiles.force(directory);
            return id;
        } catch (IOException | RuntimeException e) {
            Files.deleteIfExists(file(id));
            throw e;
        }
    }

    @Override
    public RangeReader open(long id) throws IOException {
        return SegmentStore.LOCAL.open(file(id));
    }

    @Override
    public CachedPages openCached(long id) throws IOException {
        return cachedReads.open(file(id));
    }

    @Override
    public CorruptStateException onCorrupt(long id, String reason) {
        onCorrupt.accept(file(id), reason);
        return new CorruptStateException(file(id) + " " + reason);
    }

    /** Returns the ids of the runs in the directory. */
    public List<Long> ids() throws IOException {
        List<Long> ids = new ArrayList<>();
        for (Path path : DurableFiles.list(directory)) {
            String name = path.getFileName().toString();
            String id = name.startsWith(prefix) ? name.substring(prefix.length()) : "";
            if (ID.matcher(id).matches()) {
                ids.add(HexFormat.fromHexDigitsToLong(id));
            }
        }
        return ids;
    }

    /** Deletes all other runs. No run may be created concurrently. */
    public void keepOnly(Set<Long> ids) throws IOException {
        for (long id : ids()) {
            if (!ids.contains(id)) {
                Files.deleteIfExists(file(id));
            }
        }
    }
}
