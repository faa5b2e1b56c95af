package io.braid.broker.writer;

import io.braid.image.ClusterImage;
import io.braid.image.TopicImage;
import io.netty.util.concurrent.EventExecutor;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * Looks up topics in the topic files for one event loop. The lookups of one pass share a task, because waking a reader thread costs
 * several times as much as a lookup. Owned by that loop.
 */
final class TopicLookups {
    /** Lets several readers share a large pass, in case the files are not in the page cache. */
    private static final int MAX_PER_TASK = 64;

    private record Lookup(ClusterImage image, String name, CompletableFuture<Optional<TopicImage>> result) {
        /** Blocks, and returns the step that completes the result. */
        Runnable read() {
            try {
                Optional<TopicImage> topic = image.topic(name);
                return () -> result.complete(topic);
            } catch (RuntimeException e) {
                return () -> result.completeExceptionally(e);
            }
        }
    }

    private final EventExecutor loop;
    private final Executor readers;

    /** The lookups of the next task, or null. */
    private List<Lookup> open;

    TopicLookups(EventExecutor loop, Executor readers) {
        this.loop = loop;
        this.readers = readers;
    }

    CompletableFuture<Optional<TopicImage>> add(ClusterImage image, String name) {
        if (open == null || open.size() == MAX_PER_TASK) {
            List<Lookup> lookups = new ArrayList<>();
            loop.execute(() -> start(lookups));
            open = lookups;
        }
        Lookup lookup = new Lookup(image, name, new CompletableFuture<>());
        open.add(lookup);
        return lookup.result();
    }

    private void start(List<Lookup> lookups) {
        open = null;
        var unused = CompletableFuture.completedFuture(lookups)
                .thenApplyAsync(all -> all.stream().map(Lookup::read).toList(), readers)
                .whenCompleteAsync(
                        (steps, failure) -> {
                            if (failure == null) {
                                steps.forEach(Runnable::run);
                            } else {
                                lookups.forEach(lookup -> lookup.result().completeExceptionally(failure));
                            }
                        },
                        loop);
    }
}
