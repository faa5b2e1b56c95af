package io.braid.broker.queue.admin;

import io.braid.broker.access.Caller;
import io.braid.broker.handler.RespondingHandler;
import io.braid.broker.operator.ListQueuesRequest;
import io.braid.broker.operator.ListQueuesResponse;
import io.braid.broker.share.NamedTotals;
import io.braid.protocol.runtime.NodeClock;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.protocol.Errors;

/** Handles ListQueues, which returns the groups that the caller may describe. */
record ListQueuesHandler(QueueOperations node) implements RespondingHandler<ListQueuesRequest, ListQueuesResponse> {
    /** The time after which a page ends early. */
    private static final long PAGE_NS = TimeUnit.SECONDS.toNanos(4);

    @Override
    public CompletableFuture<ListQueuesResponse> respond(Caller caller, short version, ListQueuesRequest request) {
        boolean continues = !request.after().isEmpty() && request.after().compareTo(request.prefix()) >= 0;
        return new Listing(node.access(caller), request).from(continues ? request.after() + '\0' : request.prefix());
    }

    @Override
    public ListQueuesResponse failure(short version, ListQueuesRequest request, Errors error) {
        return new ListQueuesResponse(error, error.message());
    }

    /** Fills one page, one group at a time. The cursor never names a hidden group. Used by one thread at a time. */
    private final class Listing {
        private final QueueAccess access;
        private final ListQueuesRequest request;
        private final NodeClock clock = node.metadata().runtime();
        private final long startNs = clock.nowNs();
        private final List<NamedTotals> groups = new ArrayList<>();
        private final Set<Integer> failedShards = new HashSet<>();
        private String incomplete = "";

        Listing(QueueAccess access, ListQueuesRequest request) {
            this.access = access;
            this.request = request;
        }

        CompletableFuture<ListQueuesResponse> from(String first) {
            return node.queues()
                    .groups(first)
                    .thenComposeAsync(
                            found -> {
                                failedShards.addAll(found.failedShards().keySet());
                                List<String> ids = valueOf(found).stream()
                                        .filter(id -> id.startsWith(request.prefix()))
                                        .toList();
                                return add(
                                        ids.stream()
                                                .filter(access::describesGroup)
                                                .iterator(),
                                        ids.size() < ClusterQueues.GROUPS_PER_PAGE
                                                ? Optional.empty()
                                                : Optional.of(ids.get(ids.size() - 1) + '\0'));
                            },
                            node.background());
        }

        /** @param more the id at which to continue after {@code ids} */
        private CompletableFuture<ListQueuesResponse> add(Iterator<String> ids, Optional<String> more) {
            if (!ids.hasNext()) {
                return more.map(this::from).orElseGet(() -> page(""));
            }
            if (groups.size() == request.limit() || (!groups.isEmpty() && clock.nowNs() - startNs > PAGE_NS)) {
                return page(groups.get(groups.size() - 1).name());
            }
            String id = ids.next();
            return node.queues()
                    .describeExcept(id, failedShards)
                    .thenComposeAsync(
                            described -> {
                                groups.add(new NamedTotals(id, access.totals(valueOf(described))));
                                return add(ids, more);
                            },
                            node.background());
        }

        private <T> T valueOf(ClusterQueues.Result<T> result) {
            incomplete = incomplete.isEmpty() ? result.failure() : incomplete;
            return result.value();
        }

        private CompletableFuture<ListQueuesResponse> page(String next) {
            return CompletableFuture.completedFuture(new ListQueuesResponse(groups, next, incomplete));
        }
    }
}
