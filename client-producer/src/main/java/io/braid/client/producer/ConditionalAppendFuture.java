package io.braid.client.producer;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * The future returned by {@link Producer#sendIfEndIs(long, List)} for records that are appended atomically. Completed
 * on the event loop.
 */
final class ConditionalAppendFuture extends CompletableFuture<List<RecordMetadata>> implements SendCallback {
    private final int count;
    // Written by one thread, because the records share a batch.
    private final List<RecordMetadata> written = new ArrayList<>();

    ConditionalAppendFuture(int count) {
        this.count = count;
    }

    /** Called for each record, in order. */
    @Override
    public void onCompletion(RecordMetadata metadata, Exception failure) {
        if (failure != null) {
            completeExceptionally(failure);
            return;
        }
        written.add(metadata);
        if (written.size() == count) {
            complete(List.copyOf(written));
        }
    }
}
