package io.braid.broker.fetch;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** Wakes a waiting fetch when a download from the object store ends. Owned by the connection's event loop. */
final class DownloadWatch {
    /** Downloads start in the order of the requests, so the first ones are enough. */
    private static final int MAX_WATCHED = 64;

    private final Set<CompletableFuture<Void>> watched = new HashSet<>();

    /** Null once the round has ended, so that a stalled download does not retain the session. */
    private volatile FetchSession session;

    DownloadWatch(FetchSession session) {
        this.session = session;
    }

    void watch(List<FetchPartition> partitions) {
        watched.removeIf(CompletableFuture::isDone);
        for (FetchPartition p : partitions) {
            if (p.download() != null && watched.size() < MAX_WATCHED && watched.add(p.download())) {
                var unused = p.download().whenComplete((done, failure) -> wake());
            }
        }
    }

    private void wake() {
        FetchSession waiting = session;
        if (waiting != null) {
            waiting.signal(null, Integer.MAX_VALUE);
        }
    }

    void close() {
        session = null;
        watched.clear();
    }
}
