package io.braid.broker.operations;

import io.braid.protocol.page.GroupPartitionsRequest;
import io.braid.protocol.page.GroupPartitionsResponse;
import io.braid.protocol.page.GroupPartitionsResponse.Partition;
import io.braid.protocol.page.PageApis;
import io.braid.protocol.page.PartitionCursor;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/**
 * Sums a group's lag over the pages of its coordinator.
 *
 * @param recent whether to accept the coordinator's periodic measurements
 * @param expired returns true once no further page may be requested
 */
public record LagSum(GroupOperations group, boolean recent, BooleanSupplier expired) {

    /** Sums the lag in all topics that the caller may describe. */
    public CompletableFuture<GroupLag> total() {
        return total(PartitionCursor.START);
    }

    /** Sums the lag from a partition on. */
    public CompletableFuture<GroupLag> total(PartitionCursor from) {
        return sum(from)
                .thenCompose(page -> proceed(GroupLag.of(page), page.next().isStart(), () -> total(page.next())));
    }

    /** Sums the lag in a topic. Returns empty if the group has neither offsets nor assignments in it. */
    public CompletableFuture<Optional<GroupLag>> inTopic(String topic) {
        PartitionCursor start = new PartitionCursor(topic, 0);
        ApiMessage request = new GroupPartitionsRequest(group.group(), start, false);
        return group.sender()
                .request(request, PageApis.VERSION, GroupPartitionsResponse.class)
                .thenCompose(page -> {
                    if (page.error() == Errors.GROUP_ID_NOT_FOUND
                            || page.error() == Errors.GROUP_AUTHORIZATION_FAILED) {
                        return CompletableFuture.completedFuture(Optional.empty());
                    }
                    page.error().maybeThrow();
                    return page.next().topic().equals(topic)
                            ? restOfTopic(start).thenApply(Optional::of)
                            : CompletableFuture.completedFuture(lagIn(page, topic));
                });
    }

    private CompletableFuture<GroupLag> restOfTopic(PartitionCursor from) {
        return sum(from).thenCompose(page -> {
            boolean ended = page.next().equals(PartitionCursor.after(from.topic()));
            if (ended || page.next().topic().equals(from.topic())) {
                return proceed(GroupLag.of(page), ended, () -> restOfTopic(page.next()));
            }
            return page.lag() == 0 && page.isLagComplete()
                    ? CompletableFuture.completedFuture(new GroupLag(0, true))
                    : endOfTopic(from);
        });
    }

    /** Lists the last partitions of a topic, because the sum of their page may include the next topics. */
    private CompletableFuture<GroupLag> endOfTopic(PartitionCursor from) {
        return group.partitions(from)
                .thenCompose(page -> proceed(
                        lagIn(page, from.topic()).orElse(new GroupLag(0, true)),
                        !page.next().topic().equals(from.topic()),
                        () -> endOfTopic(page.next())));
    }

    private CompletableFuture<GroupLag> proceed(
            GroupLag lag, boolean last, Supplier<CompletableFuture<GroupLag>> rest) {
        return last || expired.getAsBoolean()
                ? CompletableFuture.completedFuture(new GroupLag(lag.records(), last && lag.complete()))
                : rest.get().thenApply(more -> more.plus(lag));
    }

    private static Optional<GroupLag> lagIn(GroupPartitionsResponse page, String topic) {
        return page.topics().stream()
                .filter(one -> one.name().equals(topic))
                .map(one -> new GroupLag(
                        one.partitions().stream().mapToLong(Partition::lag).sum(), one.isLagComplete()))
                .findFirst();
    }

    private CompletableFuture<GroupPartitionsResponse> sum(PartitionCursor from) {
        return group.sender()
                .page(GroupPartitionsRequest.sum(group.group(), from, recent), GroupPartitionsResponse.class);
    }
}
