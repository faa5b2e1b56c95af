package io.braid.log.remote;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;

/** Reports that a read needs archived bytes that are being downloaded. The caller repeats the read later. */
public final class NotCachedException extends IOException {
    private static final long serialVersionUID = 1;

    private final transient CompletableFuture<Void> loaded;

    public NotCachedException(CompletableFuture<Void> loaded) {
        super("the records are being downloaded from the object store");
        this.loaded = loaded;
    }

    /** Returns a future that completes when the read is worth repeating. That read reports any failure. */
    public CompletableFuture<Void> loaded() {
        return loaded;
    }

    /** Omits the stack trace, because one fetch may miss for thousands of partitions. */
    @Override
    public synchronized Throwable fillInStackTrace() {
        return this;
    }
}
