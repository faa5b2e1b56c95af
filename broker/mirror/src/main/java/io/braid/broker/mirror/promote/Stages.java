package io.braid.broker.mirror.promote;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;

/** Runs a sequence of stages, with at most one call in flight. A stage runs again until it calls {@link #next}. Pure; one thread. */
final class Stages {
    static final long NO_TIMEOUT = Long.MAX_VALUE;
    /** The delay before a stage checks an obstacle again. */
    static final long RETRY_MS = 200;
    /** The delay after a failed or expensive call, and before the topics are stopped again. */
    static final long BACKOFF_MS = 1_000;

    private final Deque<Runnable> remaining = new ArrayDeque<>();
    private Optional<Call<?>> pending = Optional.empty();
    private long nowMs;
    private long notBeforeMs = Long.MIN_VALUE;
    private long neededVersion;
    private String waitingFor = "";

    private record Call<T>(CompletableFuture<T> future, long deadlineMs, Consumer<T> done, Consumer<String> failed) {
        void finish() {
            T value;
            try {
                value = future.getNow(null);
            } catch (CompletionException | CancellationException e) {
                Throwable cause = Objects.requireNonNullElse(e.getCause(), e);
                failed.accept(Objects.requireNonNullElse(cause.getMessage(), cause.toString()));
                return;
            }
            done.accept(value);
        }
    }

    /** Abandons the remaining stages and the call in flight. */
    void replace(List<Runnable> stages) {
        pending = Optional.empty();
        remaining.clear();
        remaining.addAll(stages);
    }

    /** Inserts stages before the remaining ones. */
    void prepend(List<Runnable> stages) {
        for (int i = stages.size() - 1; i >= 0; i--) {
            remaining.addFirst(stages.get(i));
        }
    }

    /** Does all the work that is possible now. */
    void run(long imageVersion, long timeMs) {
        nowMs = timeMs;
        while (true) {
            if (pending.isPresent()) {
                Call<?> call = pending.get();
                boolean completed = call.future().isDone();
                if (!completed && nowMs < call.deadlineMs()) {
                    return;
                }
                pending = Optional.empty();
                if (completed) {
                    call.finish();
                } else {
                    call.failed().accept("the source did not respond in time");
                }
            } else if (remaining.isEmpty() || nowMs < notBeforeMs || imageVersion < neededVersion) {
                return;
            } else {
                remaining.element().run();
            }
        }
    }

    <T> void await(CompletableFuture<T> future, Consumer<T> done, Consumer<String> failed) {
        await(future, NO_TIMEOUT, done, failed);
    }

    <T> void await(CompletableFuture<T> future, long timeoutMs, Consumer<T> done, Consumer<String> failed) {
        pending = Optional.of(
                new Call<>(future, timeoutMs == NO_TIMEOUT ? Long.MAX_VALUE : nowMs + timeoutMs, done, failed));
    }

    /** Holds the stages until the image has reached a version. */
    void requireVersion(long version) {
        neededVersion = Math.max(neededVersion, version);
    }

    void retry(String obstacle, long delayMs) {
        waitingFor = obstacle;
        notBeforeMs = nowMs + delayMs;
    }

    void cancelDelay() {
        notBeforeMs = Long.MIN_VALUE;
    }

    void next() {
        remaining.remove();
    }

    void nextAfter(long delayMs) {
        notBeforeMs = nowMs + delayMs;
        next();
    }

    long nowMs() {
        return nowMs;
    }

    /** Shows an activity to the operator, unless its last failure is shown. */
    void show(String activity) {
        waitingFor = waitingFor.startsWith(activity) ? waitingFor : activity;
    }

    String waitingFor() {
        return waitingFor;
    }
}
