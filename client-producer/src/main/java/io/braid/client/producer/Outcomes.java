package io.braid.client.producer;

import java.util.List;
import java.util.Objects;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Invokes the callbacks of completed batches. Runs on the event loop.
 *
 * @param scope is notified of failures
 * @param afterwards runs after the callbacks, to check pending flushes
 */
record Outcomes(ProducerMetrics metrics, BatchScope scope, Runnable afterwards) {
    private static final Logger log = LoggerFactory.getLogger(Outcomes.class);

    static RuntimeException closed() {
        return new IllegalStateException("the producer was closed before the record was acknowledged");
    }

    void complete(List<CompletedBatch> finished) {
        if (finished.isEmpty()) {
            return;
        }
        for (CompletedBatch one : finished) {
            metrics.onFinished(one);
            complete(one);
        }
        finished.stream()
                .map(CompletedBatch::failure)
                .filter(Objects::nonNull)
                .findFirst()
                .ifPresent(scope::onFailure);
        afterwards.run();
    }

    private static void complete(CompletedBatch one) {
        Batch batch = one.batch();
        for (int i = 0; i < batch.count; i++) {
            if (!(batch.listener(i) instanceof SendCallback callback)) {
                continue;
            }
            try {
                if (one.failure() == null) {
                    callback.onCompletion(metadata(one, i), null);
                } else {
                    callback.onCompletion(null, one.failure());
                }
            } catch (RuntimeException e) { // one failing callback must not prevent the others from running
                log.error("callback failed topic={}", batch.partition.topic.name, e);
            }
        }
    }

    private static RecordMetadata metadata(CompletedBatch one, int index) {
        Batch batch = one.batch();
        long offset = one.baseOffset() < 0 ? RecordMetadata.UNKNOWN_OFFSET : one.baseOffset() + index;
        long timestamp = one.logAppendTimeMs() >= 0 ? one.logAppendTimeMs() : batch.timestamp(index);
        return new RecordMetadata(batch.partition.topic.name, batch.partition.partition, offset, timestamp);
    }
}
