package io.braid.client.producer;

import java.util.concurrent.CompletableFuture;

/** The future returned by {@link Producer#send(ProducerRecord)}. Completed on the event loop. */
final class SendFuture extends CompletableFuture<RecordMetadata> implements SendCallback {
    @Override
    public void onCompletion(RecordMetadata metadata, Exception failure) {
        if (failure == null) {
            complete(metadata);
        } else {
            completeExceptionally(failure);
        }
    }
}
