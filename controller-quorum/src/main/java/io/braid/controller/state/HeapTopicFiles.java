package io.braid.controller.state;

import io.braid.image.TopicCache;
import io.braid.image.TopicFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;

/** Receives topic files into the heap, for callers without a disk. Owned by one thread. */
public final class HeapTopicFiles implements TopicFileAccess {
    private static final int CACHE_BYTES = 16 << 10;

    private final TopicCache cache;
    private ByteBuffer contents;

    /** Uses a new cache, so the files must not join others in an image. */
    public HeapTopicFiles() {
        this(new TopicCache(CACHE_BYTES));
    }

    public HeapTopicFiles(TopicCache cache) {
        this.cache = cache;
    }

    @Override
    public TopicFile open(String name) throws IOException {
        throw new IOException("the snapshot lacks the topic file " + name);
    }

    @Override
    public Optional<TopicFile> receive(String name, int size, int offset, byte[] piece) {
        if (offset == 0) {
            contents = ByteBuffer.allocate(size);
        }
        if (contents.put(piece).hasRemaining()) {
            return Optional.empty();
        }
        TopicFile file = new TopicFile(name, contents.flip(), cache);
        file.verify();
        return Optional.of(file);
    }
}
