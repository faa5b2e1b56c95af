package io.braid.cli.groups;

import io.braid.broker.operations.GroupLag;
import io.braid.broker.operations.GroupOperations;
import io.braid.broker.operations.LagSum;
import io.braid.broker.operations.RequestSender;
import io.braid.cli.connection.ClientOptions;
import io.braid.cli.connection.DetailRequests;
import io.braid.cli.connection.LinkSender;
import io.braid.cli.console.CliException;
import io.braid.cli.console.Console;
import io.braid.client.BrokerRequests;
import io.braid.client.Coordinator;
import io.braid.client.network.BrokerLink;
import io.braid.client.routing.BrokerNode;
import io.braid.protocol.page.GroupsPageResponse.Group;
import io.braid.protocol.page.PageApis;
import io.braid.protocol.page.PageResponse;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/**
 * Adds the total lag to the groups of a listing, and passes them on in the same order. The coordinators sum the lag, so
 * memory use depends neither on the number of groups nor on their partitions. Confined to one thread; methods block.
 */
final class GroupLags implements AutoCloseable {

    /** The number of groups in flight. Each costs its coordinator up to one page of partitions. */
    private static final int MAX_IN_FLIGHT = 8;

    /** The time after which a group's remaining pages are not requested. */
    private static final Duration GROUP_TIMEOUT = Duration.ofSeconds(30);

    private record Pending(Group group, CompletableFuture<Long> lag) {}

    private final DetailRequests requests;
    private final BiConsumer<Group, Optional<Long>> each;
    private final Queue<Pending> inFlight = new ArrayDeque<>();

    /** @param each receives each group with its lag, which is empty if it is unknown */
    GroupLags(Console console, ClientOptions options, BiConsumer<Group, Optional<Long>> each) {
        this.requests = new DetailRequests(console, options);
        this.each = each;
    }

    void add(Group group) {
        if (GroupCatalog.isShare(group.type())) { // only the shard leaders know its backlog
            flush();
            each.accept(group, Optional.empty());
            return;
        }
        if (inFlight.size() == MAX_IN_FLIGHT) {
            passOn();
        }
        long deadlineNs = System.nanoTime() + GROUP_TIMEOUT.toNanos();
        RequestSender coordinator = (request, version) -> send(group.id(), request, deadlineNs);
        LagSum sum = new LagSum(new GroupOperations(coordinator, group.id()), false, () -> false);
        inFlight.add(new Pending(group, sum.total().thenApply(GroupLags::requireComplete)));
    }

    private static long requireComplete(GroupLag lag) {
        if (!lag.complete()) {
            throw CliException.failed("a partition's leader did not respond; run 'braid groups describe'");
        }
        return lag.records();
    }

    /** Passes on the remaining groups. */
    void flush() {
        while (!inFlight.isEmpty()) {
            passOn();
        }
    }

    private void passOn() {
        Pending next = inFlight.remove();
        each.accept(next.group(), requests.await(next.lag(), "the lag of some groups is unknown"));
    }

    /** Requests a page, and follows the coordinator if it moves. */
    private CompletableFuture<ApiMessage> send(String group, ApiMessage request, long deadlineNs) {
        if (System.nanoTime() - deadlineNs >= 0) {
            return CompletableFuture.failedFuture(CliException.failed("summing group " + group + " takes more than "
                    + GROUP_TIMEOUT.toSeconds() + " s; run 'braid groups describe', which has no time limit"));
        }
        return requests.send(DetailRequests.ANY_BROKER, "a coordinator", link -> coordinator(link, group))
                .thenCompose(coordinator -> requests.send(coordinator.id(), "the lag", link -> page(link, request)))
                .thenCompose(page -> page.error() == Errors.NOT_COORDINATOR
                        ? send(group, request, deadlineNs)
                        : CompletableFuture.completedFuture(page));
    }

    private static CompletableFuture<BrokerNode> coordinator(BrokerLink link, String group) {
        requirePages(link);
        return BrokerRequests.coordinator(link, Coordinator.Kind.GROUP, group, DetailRequests.TIMEOUT);
    }

    private static CompletableFuture<PageResponse> page(BrokerLink link, ApiMessage request) {
        requirePages(link);
        return new LinkSender(link, DetailRequests.TIMEOUT).request(request, PageApis.VERSION, PageResponse.class);
    }

    private static void requirePages(BrokerLink link) {
        if (!link.versions().speaks(PageApis.GROUP_PARTITIONS)) {
            throw new ApiException("broker " + link.node().id() + " cannot sum lag; run 'braid groups describe'");
        }
    }

    @Override
    public void close() {
        requests.close();
    }
}
