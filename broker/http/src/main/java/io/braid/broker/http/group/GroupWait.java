package io.braid.broker.http.group;

import com.fasterxml.jackson.databind.JsonNode;
import io.braid.broker.http.HttpLimits;
import io.braid.broker.http.Response;
import io.braid.broker.http.api.Call;
import io.braid.broker.http.api.Cluster;
import io.braid.broker.http.api.HttpError;
import io.braid.broker.http.api.Permission;
import io.braid.broker.http.api.Route;
import io.braid.image.TopicImage;
import io.braid.protocol.group.GroupTargets;
import io.braid.protocol.json.Fields;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.protocol.Errors;

/** One request that waits until a consumer group has committed beyond some records. Used by one thread at a time. */
public final class GroupWait {
    private static final int DEFAULT_WAIT_MS = 5_000;
    private static final int MAX_WAIT_MS = 30_000;

    /** The heap for a position, apart from its topic's name. */
    private static final int POSITION_BYTES = 256;

    private final Cluster cluster;
    private final Call call;
    private final GroupTargets targets;
    private long deadlineMs;

    private GroupWait(Cluster cluster, Call call) {
        this.cluster = cluster;
        this.call = call;
        this.targets = new GroupTargets(cluster.group(call, AclOperation.DESCRIBE));
    }

    public static Route route(Cluster cluster) {
        return Route.post("/v1/groups/{group}/wait", call -> new GroupWait(cluster, call).run())
                .needs(Permission.WAIT);
    }

    private CompletableFuture<Response> run() {
        return call.bodyWith("positions", "waitMs").thenCompose(body -> {
            deadlineMs = nowMs() + Call.integer(body, "waitMs", DEFAULT_WAIT_MS, 0, MAX_WAIT_MS);
            JsonNode positions = body.path("positions");
            if (!positions.isArray() || positions.size() > HttpLimits.MAX_WAIT_POSITIONS) {
                throw HttpError.invalid("positions must be an array of at most " + HttpLimits.MAX_WAIT_POSITIONS
                        + " objects with topic, partition and offset");
            }
            positions.forEach(this::add);
            return check(call.longPoll().get());
        });
    }

    private void add(JsonNode position) {
        Call.expect(position, "topic", "partition", "offset");
        JsonNode offset = position.path("offset");
        int partition = Call.integer(position, "partition", -1, 0, Integer.MAX_VALUE);
        String name = Call.string(position, "topic").orElse("");
        if (name.isEmpty()
                || partition < 0
                || !offset.isIntegralNumber()
                || !offset.canConvertToLong()
                || offset.longValue() < 0) {
            throw HttpError.invalid(
                    "invalid position " + position + "; give the topic, partition and offset of a written record");
        }
        TopicImage topic = cluster.topic(call, name).orElseThrow(() -> Cluster.missing(name));
        Cluster.checkPartition(partition, topic);
        call.memory().add(POSITION_BYTES + name.length());
        targets.add(name, topic.id(), partition, offset.longValue());
    }

    private CompletableFuture<Response> check(CompletableFuture<Void> abandoned) {
        int before = targets.size();
        if (before == 0) {
            return CompletableFuture.completedFuture(Response.json(Fields.of("passed", true)));
        }
        long sentMs = nowMs();
        return fetch(deadlineMs - sentMs).thenCompose(fetched -> {
            if (targets.size() > 0 && (nowMs() >= deadlineMs || abandoned.isDone())) {
                throw new HttpError(HttpResponseStatus.GATEWAY_TIMEOUT, "GROUP_BEHIND", targets.describeDelay());
            }
            return targets.size() < before
                    ? check(abandoned)
                    : call.client()
                            .pause(Math.max(0, sentMs + GroupTargets.RETRY_MS - nowMs()))
                            .thenCompose(waited -> check(abandoned));
        });
    }

    private long nowMs() {
        return call.client().runtime().monotonicMs();
    }

    /** Removes the targets that the group has passed. Ignores temporary errors. */
    private CompletableFuture<?> fetch(long waitMs) {
        if (cluster.image().topic(Topic.GROUP_METADATA_TOPIC_NAME).isEmpty()) {
            return CompletableFuture.completedFuture(null); // no coordinator exists before the first group
        }
        return call.client()
                .request(targets.request(waitMs), GroupTargets.VERSION_WITH_IDS, OffsetFetchResponseData.class)
                .thenAccept(targets::onResponse)
                .exceptionally(failure -> {
                    Throwable cause = Errors.maybeUnwrapException(failure);
                    if (cause instanceof HttpError error && error.isRetriable()) {
                        return null;
                    }
                    throw cause instanceof ApiException
                            ? HttpError.of(Errors.forException(cause), cause.getMessage())
                            : new CompletionException(cause);
                });
    }
}
