package io.braid.image;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * The results of recent lookups in a node's {@link TopicFile}s. It holds facts about immutable files, so all images share it, and
 * nothing is ever invalidated. A topic uses about 45 bytes plus 1.5 times its name. Thread-safe.
 */
public final class TopicCache {
    private static final int ABSENT_SHARE = 16;

    final RowRing found;
    /** The names and ids that some {@link TopicFileSet} lacks. They are separate, so that they cannot evict topics. */
    final RowRing absent;

    final Consumer<CorruptTopicFileException> onCorruption;

    private final AtomicInteger serials = new AtomicInteger();

    volatile Runnable onFileRead = () -> {};

    public TopicCache(long maxBytes) {
        this(maxBytes, corruption -> {});
    }

    /** Creates a cache whose files call {@code onCorruption} before they throw, on any thread. */
    public TopicCache(long maxBytes, Consumer<CorruptTopicFileException> onCorruption) {
        this.found = new RowRing(maxBytes - maxBytes / ABSENT_SHARE);
        this.absent = new RowRing(maxBytes / ABSENT_SHARE);
        this.onCorruption = onCorruption;
    }

    /** Sets the action that a thread runs before it looks up or lists topics in the files. */
    public void onFileRead(Runnable action) {
        onFileRead = action;
    }

    /** Returns the heap in use. */
    public long bytes() {
        return found.bytes() + absent.bytes();
    }

    /** Returns a number that identifies a file or a set of files in this cache. */
    int nextSerial() {
        return serials.incrementAndGet();
    }
}
