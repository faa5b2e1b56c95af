package io.braid.broker.operations;

import io.braid.protocol.page.GroupMembersRequest;
import io.braid.protocol.page.GroupMembersResponse;
import io.braid.protocol.page.GroupMembersResponse.Summary;
import io.braid.protocol.page.GroupPartitionsRequest;
import io.braid.protocol.page.GroupPartitionsResponse;
import io.braid.protocol.page.PartitionCursor;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.protocol.ApiMessage;

/** Describes and changes a group of any type. The sender must reach its coordinator. */
public record GroupOperations(RequestSender sender, String group) {
    private static final int FIND_VERSION = 4;

    /** Sends a change that may be the first for any group. The first FindCoordinator request creates the offsets topic. */
    public <R extends ApiMessage> CompletableFuture<R> change(ApiMessage request, int version, Class<R> type) {
        return sender.exchange(new FindCoordinatorRequestData().setCoordinatorKeys(List.of(group)), FIND_VERSION)
                .thenCompose(found -> sender.request(request, version, type));
    }
    /** Returns the group's type, state and member count, or empty if it does not exist. */
    public CompletableFuture<Optional<Summary>> find() {
        return members(Integer.MAX_VALUE)
                .thenApply(page -> Optional.of(page.group()))
                .exceptionallyCompose(failure -> failure.getCause() instanceof GroupIdNotFoundException
                        ? CompletableFuture.completedFuture(Optional.empty())
                        : CompletableFuture.failedFuture(failure));
    }

    /** Returns the page of members that starts at an index. */
    public CompletableFuture<GroupMembersResponse> members(int from) {
        return sender.page(new GroupMembersRequest(group, from), GroupMembersResponse.class);
    }

    public CompletableFuture<GroupPartitionsResponse> partitions(PartitionCursor from) {
        return sender.page(new GroupPartitionsRequest(group, from, false), GroupPartitionsResponse.class);
    }
}
