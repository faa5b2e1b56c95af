package io.braid.broker.queue.core;

import io.braid.broker.coordinator.DeferredResponse;
import io.braid.broker.coordinator.Reply;
import io.braid.broker.coordinator.ReplyingRequest;
import java.util.function.Function;

/**
 * An operation on a shard's queues. Its result is sent once the changes are committed.
 *
 * @param <T> the result type
 */
public record QueueRequest<T>(Function<QueueCore, T> operation, Reply<T> reply) implements ReplyingRequest<T> {
    /** Returns no key, because the caller selects the shard. */
    @Override
    public String key() {
        return "";
    }

    DeferredResponse<T> runOn(QueueCore core) {
        return DeferredResponse.of(reply, operation.apply(core));
    }
}
