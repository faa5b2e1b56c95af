package io.braid.broker.queue.core;

import io.braid.broker.coordinator.CoordinatorRequest;
import io.braid.broker.coordinator.DeferredResponse;
import io.braid.broker.coordinator.Reply;
import java.util.function.Function;
import org.apache.kafka.common.protocol.Errors;

/**
 * An operation on a shard's queues. Its result is sent once the changes are committed.
 *
 * @param <T> the result type
 */
public record QueueRequest<T>(Function<QueueCore, T> operation, Reply<T> reply) implements CoordinatorRequest {
    /** Returns no key, because the caller selects the shard. */
    @Override
    public String key() {
        return "";
    }

    @Override
    public void reject(Errors error) {
        reply.fail(error);
    }

    DeferredResponse<T> runOn(QueueCore core) {
        return DeferredResponse.of(reply, operation.apply(core));
    }
}
