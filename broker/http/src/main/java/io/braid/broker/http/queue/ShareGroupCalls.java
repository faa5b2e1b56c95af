package io.braid.broker.http.queue;

import io.braid.broker.http.api.Call;
import io.braid.broker.http.api.Client;
import io.braid.broker.http.api.Cluster;
import io.braid.broker.http.api.HttpError;
import io.braid.broker.operations.GroupOperations;
import io.braid.protocol.page.GroupMembersResponse.Summary;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsResponseData;
import org.apache.kafka.common.protocol.Errors;

/** Finds and creates the share group that a request's path names, at its coordinator. Thread-safe. */
final class ShareGroupCalls {
    private static final int ALTER_VERSION = 0;

    /** The time for which busy workers rely on a lookup. A queue works without its group, which a later receive creates again. */
    private static final long KNOWN_NS = TimeUnit.MILLISECONDS.toNanos(100);

    private record Known(String group, long sinceNs) {}

    private final Cluster cluster;
    private final AtomicReferenceArray<Known> known = new AtomicReferenceArray<>(64);

    ShareGroupCalls(Cluster cluster) {
        this.cluster = cluster;
    }

    /** Returns the group, or empty if it does not exist. Rejects a group of another type. */
    CompletableFuture<Optional<Summary>> find(Call call) {
        return cluster.findGroup(call).thenApply(found -> {
            if (found.isPresent() && GroupType.parse(found.get().type()) != GroupType.SHARE) {
                throw HttpError.of(
                        Errors.INCONSISTENT_GROUP_PROTOCOL,
                        "group " + call.path("group") + " has the type "
                                + found.get().type() + "; use another id for the share group");
            }
            return found;
        });
    }

    /** Creates the group if it is missing, so that Kafka's tools can list and delete it. */
    CompletableFuture<Void> ensure(Call call) {
        String group = call.path("group");
        int slot = Math.floorMod(group.hashCode(), known.length());
        Known last = known.get(slot);
        long nowNs = call.client().runtime().nowNs();
        if (last != null && last.group().equals(group) && nowNs - last.sinceNs() < KNOWN_NS) {
            return CompletableFuture.completedFuture(null);
        }
        return find(call).thenCompose(found -> {
            if (found.isEmpty()) {
                return create(call.client(), group);
            }
            known.set(slot, new Known(group, nowNs));
            return CompletableFuture.completedFuture(null);
        });
    }

    private static CompletableFuture<Void> create(Client client, String group) {
        AlterShareGroupOffsetsRequestData request = new AlterShareGroupOffsetsRequestData().setGroupId(group);
        return new GroupOperations(client, group)
                .change(request, ALTER_VERSION, AlterShareGroupOffsetsResponseData.class)
                .thenAccept(response -> {
                    if (response.errorCode() != Errors.NON_EMPTY_GROUP.code()) { // a member has just created the group
                        HttpError.check(response.errorCode(), response.errorMessage());
                    }
                });
    }
}
