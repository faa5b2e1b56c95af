package io.braid.broker.http.group;

import io.braid.broker.http.HttpLimits;
import io.braid.broker.http.api.Client;
import io.braid.broker.http.api.HttpError;
import io.braid.protocol.page.GroupPartitionsRequest;
import io.braid.protocol.page.GroupPartitionsResponse;
import io.braid.protocol.page.GroupPartitionsResponse.Partition;
import io.braid.protocol.page.PageApis;
import io.braid.protocol.page.PartitionCursor;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.Errors;

/** Sums a group's lag over the pages of its coordinator, within a time limit. Immutable. */
final class LagSum {
    private static final int LIMIT_SECONDS = 20;

    private final Client client;
    private final String group;
    private final boolean recent;
    private final long deadlineNs;

    /** @param recent whether to accept the coordinator's periodic measurements; such a caller polls, and gets less time */
    LagSum(Client client, String group, boolean recent) {
        this.client = client;
        this.group = group;
        this.recent = recent;
        this.deadlineNs =
                System.nanoTime() + TimeUnit.SECONDS.toNanos(recent ? HttpLimits.MAX_LOOKUP_SECONDS : LIMIT_SECONDS);
    }

    /** Sums the lag in all topics that the caller may describe. */
    CompletableFuture<GroupLag> total() {
        return total(PartitionCursor.START);
    }

    private CompletableFuture<GroupLag> total(PartitionCursor from) {
        return sum(from).thenCompose(page -> proceed(page.lag(), page.next().isStart(), () -> total(page.next())));
    }

    /** Sums the lag in a topic. Returns empty if the group has neither offsets nor assignments in it. */
    CompletableFuture<Optional<GroupLag>> inTopic(String topic) {
        PartitionCursor start = new PartitionCursor(topic, 0);
        return partitions(client, group, start).thenCompose(page -> {
            if (page.error() == Errors.GROUP_ID_NOT_FOUND || page.error() == Errors.GROUP_AUTHORIZATION_FAILED) {
                return CompletableFuture.completedFuture(Optional.empty());
            }
            return checked(page).next().topic().equals(topic)
                    ? restOfTopic(start).thenApply(Optional::of)
                    : CompletableFuture.completedFuture(lagIn(page, topic).map(lag -> new GroupLag(lag, true)));
        });
    }

    private CompletableFuture<GroupLag> restOfTopic(PartitionCursor from) {
        return sum(from).thenCompose(page -> {
            boolean ended = page.next().equals(PartitionCursor.after(from.topic()));
            if (ended || page.next().topic().equals(from.topic())) {
                return proceed(page.lag(), ended, () -> restOfTopic(page.next()));
            }
            return page.lag() == 0 ? CompletableFuture.completedFuture(new GroupLag(0, true)) : endOfTopic(from);
        });
    }

    /** Lists the last partitions of a topic, because the sum of their page may include the next topics. */
    private CompletableFuture<GroupLag> endOfTopic(PartitionCursor from) {
        return partitions(client, group, from)
                .thenApply(LagSum::checked)
                .thenCompose(page -> proceed(
                        lagIn(page, from.topic()).orElse(0L),
                        !page.next().topic().equals(from.topic()),
                        () -> endOfTopic(page.next())));
    }

    private CompletableFuture<GroupLag> proceed(
            long lag, boolean complete, Supplier<CompletableFuture<GroupLag>> rest) {
        return complete || System.nanoTime() - deadlineNs >= 0
                ? CompletableFuture.completedFuture(new GroupLag(lag, complete))
                : rest.get().thenApply(more -> more.plus(lag));
    }

    private static Optional<Long> lagIn(GroupPartitionsResponse page, String topic) {
        return page.topics().stream()
                .filter(one -> one.name().equals(topic))
                .map(one -> one.partitions().stream().mapToLong(Partition::lag).sum())
                .findFirst();
    }

    private CompletableFuture<GroupPartitionsResponse> sum(PartitionCursor from) {
        return send(client, GroupPartitionsRequest.sum(group, from, recent)).thenApply(LagSum::checked);
    }

    static GroupPartitionsResponse checked(GroupPartitionsResponse page) {
        HttpError.check(page.error().code(), "");
        return page;
    }

    static CompletableFuture<GroupPartitionsResponse> partitions(Client client, String group, PartitionCursor from) {
        return send(client, new GroupPartitionsRequest(group, from, false));
    }

    private static CompletableFuture<GroupPartitionsResponse> send(Client client, GroupPartitionsRequest request) {
        return client.request(request, PageApis.VERSION, GroupPartitionsResponse.class);
    }
}
