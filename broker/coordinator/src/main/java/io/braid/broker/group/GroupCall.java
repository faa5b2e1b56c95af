package io.braid.broker.group;

import io.braid.broker.coordinator.Reply;
import io.braid.broker.coordinator.ReplyingRequest;
import java.util.Objects;
import java.util.function.Function;

/**
 * A client request for one group. Used once.
 *
 * @param <Q> the request type
 * @param <R> the response type
 */
public abstract class GroupCall<Q, R> implements GroupRequest, ReplyingRequest<R> {
    private final String groupId;
    private final Q request;
    private final Reply<R> reply;

    public GroupCall(String groupId, Q request, Reply<R> reply) {
        this.groupId = Objects.requireNonNull(groupId);
        this.request = Objects.requireNonNull(request);
        this.reply = Objects.requireNonNull(reply);
    }

    /** Creates a request whose response is the result of one decision. */
    public static <R> GroupRequest of(String groupId, Function<DecisionContext, R> decision, Reply<R> reply) {
        return new GroupCall<>(groupId, decision, reply) {
            @Override
            public void decide(DecisionContext context) {
                context.respond(reply, decision.apply(context));
            }
        };
    }

    @Override
    public final String groupId() {
        return groupId;
    }

    public final Q request() {
        return request;
    }

    @Override
    public final Reply<R> reply() {
        return reply;
    }
}
