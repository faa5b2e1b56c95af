package io.braid.broker.archive.point;

import io.braid.log.remote.ObjectFormat;
import io.braid.log.remote.StoredObject;
import io.braid.log.store.DirectoryStore;
import io.braid.log.store.ObjectStore;
import io.braid.log.store.StoreException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.ReadableByteChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/** An archived object on its way to another store or prefix, in a local file. Owned by one thread; blocks. */
public record ObjectCopy(Path scratch, String key, StoredObject object) implements ObjectStore.Content, AutoCloseable {
    private static final int RANGE_BYTES = 8 << 20;

    /** Lists the sizes of the objects under a prefix. */
    public static Map<String, Long> sizes(ObjectStore store, String prefix) throws StoreException {
        Map<String, Long> sizes = new HashMap<>();
        store.list(prefix, object -> sizes.put(object.key(), object.size()));
        return sizes;
    }

    public void download(ObjectStore source) throws IOException {
        Files.createDirectories(file().getParent());
        ByteBuffer range = ByteBuffer.allocate((int) Math.min(RANGE_BYTES, size()));
        try (OutputStream out = Files.newOutputStream(file())) {
            for (long at = 0; at < size(); at += range.limit()) {
                source.read(key, at, range.clear().limit((int) Math.min(RANGE_BYTES, size() - at)));
                out.write(range.array(), 0, range.limit());
            }
        }
    }

    public void verify() throws IOException {
        ObjectFormat.verify(new DirectoryStore(scratch), key, object);
    }

    private Path file() {
        return scratch.resolve(key);
    }

    @Override
    public long size() {
        return object.sizeBytes();
    }

    @Override
    public InputStream open() throws IOException {
        return Files.newInputStream(file());
    }

    @Override
    public ReadableByteChannel channel() throws IOException {
        return FileChannel.open(file());
    }

    @Override
    public void close() throws IOException {
        Files.deleteIfExists(file());
    }
}
