package io.braid.broker.group;

import io.braid.broker.coordinator.Reply;
import java.util.Objects;
import org.apache.kafka.common.protocol.Errors;

/**
 * A client request for one group. Used once.
 *
 * @param <Q> the request type
 * @param <R> the response type
 */
abstract class GroupCall<Q, R> implements GroupRequest {
    private final String groupId;
    private final Q request;
    private final Reply<R> reply;

    GroupCall(String groupId, Q request, Reply<R> reply) {
        this.groupId = Objects.requireNonNull(groupId);
        this.request = Objects.requireNonNull(request);
        this.reply = Objects.requireNonNull(reply);
    }

    @Override
    public final String groupId() {
        return groupId;
    }

    final Q request() {
        return request;
    }

    final Reply<R> reply() {
        return reply;
    }

    @Override
    public final void reject(Errors error) {
        reply.fail(error);
    }
}
