package io.braid.quorum.store;

import io.braid.image.ClusterImage;
import io.braid.image.TopicFile;
import io.braid.image.TopicRewrite;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * Moves the topics of one sequence of images into files, and merges those in the background. After a failed write, the
 * topics stay where they are until a retry succeeds. The caller serializes all calls except {@link #flushFailure}.
 *
 * <p>Files are written in a working directory that a start empties; a snapshot hard-links and fsyncs them. A deleted
 * file stays readable, and keeps its disk space, until the garbage collector unmaps it.
 */
public final class TopicRewriter {
    private static final long FLUSH_RETRY_MS = 1_000;
    private static final long MERGE_RETRY_MS = 10_000;

    private static final class Merge {
        final TopicRewrite rewrite;
        volatile boolean wanted = true;
        volatile boolean ended;

        /** Null after a failure. */
        volatile TopicFile result;

        Merge(TopicRewrite rewrite) {
            this.rewrite = rewrite;
        }
    }

    private final TopicStore store;
    private final TopicDirectory directory;
    private final Runnable wakeUp;
    private List<TopicFile> files = List.of();

    /** Null unless a merge is running or waits for its adoption. */
    private Merge merge;

    private boolean closed;
    private volatile boolean flushPaused;
    private volatile Optional<String> flushFailure = Optional.empty();

    /** @param wakeUp called on the background thread when {@link #rewrite} has work without a new image */
    public TopicRewriter(TopicStore store, Runnable wakeUp) {
        this.store = store;
        this.directory = store.newDirectory();
        this.wakeUp = wakeUp;
    }

    /**
     * Returns an equal image, which may use other files. Blocks during a flush.
     *
     * @param image the previous result or its descendant, unless {@link #reset} was called since
     */
    public ClusterImage rewrite(ClusterImage image) {
        if (closed) {
            return image;
        }
        ClusterImage next = flush(adoptMerge(image));
        if (merge == null) {
            if (!files.equals(TopicStore.files(next))) {
                retain(next);
            }
            TopicRewrite.merge(next).map(Merge::new).ifPresent(started -> {
                merge = started;
                store.later(() -> run(started), 0);
            });
        }
        return next;
    }

    /** Prepares for an image from a snapshot: cancels the merge, and deletes the files that {@code kept} does not use. */
    public void reset(ClusterImage kept) {
        cancelMerge();
        retain(kept);
    }

    /** Returns the working directory. Call {@link #reset} before it receives files, and {@link #rewrite} only afterward. */
    public TopicDirectory directory() {
        return directory;
    }

    /** Returns the reason why new topics accumulate on the heap, if they do. */
    public Optional<String> flushFailure() {
        return flushFailure;
    }

    public void close() {
        closed = true;
        cancelMerge();
    }

    private ClusterImage flush(ClusterImage image) {
        ClusterImage next = image;
        try {
            while (!flushPaused) {
                Optional<TopicRewrite> flush = TopicRewrite.flush(next, store.flushTopics());
                if (flush.isEmpty()) {
                    flushFailure = Optional.empty();
                    break;
                }
                next = flush.get().applyTo(next, directory.write(flush.get(), () -> true));
            }
        } catch (IOException e) {
            store.onFailed("flush", e);
            flushFailure = Optional.of(String.valueOf(e.getMessage()));
            flushPaused = true;
            store.later(
                    () -> {
                        flushPaused = false;
                        wakeUp.run();
                    },
                    FLUSH_RETRY_MS);
        }
        return next;
    }

    private void run(Merge running) {
        long pauseMs = 0;
        try {
            running.result = directory.write(running.rewrite, () -> running.wanted);
        } catch (IOException | RuntimeException e) {
            pauseMs = MERGE_RETRY_MS;
            if (running.wanted) {
                store.onFailed("merge", e);
            }
        }
        store.later(
                () -> {
                    running.ended = true;
                    wakeUp.run();
                },
                pauseMs);
    }

    private ClusterImage adoptMerge(ClusterImage image) {
        if (merge == null || !merge.ended) {
            return image;
        }
        Merge ended = merge;
        merge = null;
        return ended.result == null ? image : ended.rewrite.applyTo(image, ended.result);
    }

    private void cancelMerge() {
        if (merge != null) {
            merge.wanted = false;
            merge = null;
        }
    }

    private void retain(ClusterImage image) {
        List<TopicFile> used = TopicStore.files(image);
        files.stream()
                .filter(file -> !used.contains(file))
                .forEach(file -> store.onReleased(file.contents().limit()));
        files = used;
        directory.retain(used);
    }
}
