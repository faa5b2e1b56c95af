package io.braid.protocol.network;

import io.braid.protocol.records.FileSource;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.atomic.AtomicInteger;

/** A test file that counts its references. */
final class CountedFile implements FileSource {
    private final FileChannel channel;
    private final AtomicInteger references = new AtomicInteger();

    CountedFile(Path path) throws IOException {
        channel = FileChannel.open(path, StandardOpenOption.READ);
    }

    @Override
    public FileChannel channel() {
        return channel;
    }

    @Override
    public void retain() {
        references.incrementAndGet();
    }

    @Override
    public void release() {
        references.decrementAndGet();
    }

    int references() {
        return references.get();
    }
}
