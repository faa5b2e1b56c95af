package io.braid.protocol.keys;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.apache.kafka.common.protocol.Errors;

/**
 * Runs one read or listing, and carries out the decisions of its {@link LeaderRounds}. The Java consumer and the HTTP API differ only
 * in their {@link Transport}. Owned by the transport's event loop.
 */
public final class KeyReader<T> {
    /** The way to the brokers. All calls are made, and all futures and tasks must complete, on one event loop. */
    public interface Transport {
        /** Returns the likely leaders, or {@link KeyApis#ANY_BROKER}. Called again for each retry. Never empty. Without keys, the read needs all shards. */
        List<Integer> guessLeaders(List<byte[]> keys);

        /**
         * Sends a request to its {@link ReadKeysRequest#broker}. A failure of the future ends the read, so a lost request
         * must complete it with {@link #lost}.
         */
        CompletableFuture<ReadKeysResponse> send(ReadKeysRequest request);

        void schedule(long delayMs, Runnable task);

        /** Returns a monotonic time. */
        long nowMs();
    }

    private final LeaderRounds<T> read;
    private final Transport transport;
    private final long deadlineMs;
    private final CompletableFuture<T> result = new CompletableFuture<>();
    private KeyReadException lastFailure;

    private KeyReader(LeaderRounds<T> read, Transport transport, long timeoutMs) {
        this.read = read;
        this.transport = transport;
        this.deadlineMs = transport.nowMs() + timeoutMs;
    }

    /**
     * Starts a read. The future is already complete if the transport responded synchronously. It fails with a {@link
     * KeyReadException}, whose error is retriable after a timeout. Cancelling it stops the retries.
     *
     * @param timeoutMs the time after which no further request is sent
     * @param patient whether to wait for a quota and for an index that is being built, instead of failing
     */
    public static CompletableFuture<KeyResult> read(
            KeyQuery query, Transport transport, long timeoutMs, boolean patient) {
        return new KeyReader<>(new KeyRead(query, patient), transport, timeoutMs).start();
    }

    /** Like {@link #read}, for a page of keys. */
    public static CompletableFuture<KeyList> list(
            KeyListQuery query, Transport transport, long timeoutMs, boolean patient) {
        return new KeyReader<>(new KeyListRead(query, patient), transport, timeoutMs).start();
    }

    private CompletableFuture<T> start() {
        run(this::askLikelyLeaders);
        return result;
    }

    /** Returns the response for a request that did not reach its broker, or whose response was lost. */
    public static ReadKeysResponse lost(String reason) {
        return new ReadKeysResponse(Errors.NETWORK_EXCEPTION, reason, -1, 0);
    }

    private void askLikelyLeaders() {
        ask(transport.guessLeaders(read.nextKeys()));
    }

    private void ask(List<Integer> brokers) {
        List<ReadKeysResponse> responses = new ArrayList<>(brokers.size());
        for (int broker : brokers) {
            var unused = transport.send(read.request(broker)).whenComplete((response, failure) -> {
                if (failure != null) {
                    result.completeExceptionally(failure instanceof CompletionException ? failure.getCause() : failure);
                    return;
                }
                responses.add(response);
                if (responses.size() == brokers.size()) {
                    run(() -> take(read.onResponses(responses)));
                }
            });
        }
    }

    private void take(LeaderRounds.Step step) {
        long leftMs = deadlineMs - transport.nowMs();
        if (step instanceof LeaderRounds.Done) {
            result.complete(read.result());
        } else if (step instanceof LeaderRounds.Failed failed) {
            result.completeExceptionally(failed.cause());
        } else if (step instanceof LeaderRounds.Retry retry) {
            lastFailure = retry.cause();
            if (leftMs <= 0) {
                take(read.onTimeout(lastFailure));
            } else {
                transport.schedule(Math.min(retry.delayMs(), leftMs), () -> run(this::askLikelyLeaders));
            }
        } else if (leftMs <= 0) {
            take(read.onTimeout(
                    lastFailure != null
                            ? lastFailure
                            : new KeyReadException(Errors.REQUEST_TIMED_OUT, "the read by key timed out")));
        } else {
            // A task keeps the stack flat, and lets the event loop serve others between synchronous rounds.
            transport.schedule(0, () -> run(() -> ask(((LeaderRounds.Ask) step).brokers())));
        }
    }

    private void run(Runnable action) {
        try {
            if (!result.isDone()) {
                action.run();
            }
        } catch (RuntimeException e) {
            result.completeExceptionally(e);
        }
    }
}
