package io.braid.broker.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.handler.HandlerTable;
import io.braid.broker.handler.ResponseBudget;
import io.braid.protocol.Principal;
import io.braid.protocol.network.ConnectionState;
import io.braid.protocol.network.ReplySink;
import io.braid.protocol.network.RequestContext;
import io.braid.protocol.network.RequestHandler;
import io.braid.protocol.runtime.NodeRuntime;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.junit.jupiter.api.Test;

class ListingQueueTest {
    private final List<RequestContext> started = new ArrayList<>();
    private final RequestHandler queue = new ResponseLimits(
                    NodeRuntime.SYSTEM,
                    ResponseBudget.UNLIMITED,
                    HandlerTable.builder().build(HandlerTable.Guard.NONE))
            .before(ListingQueue.before(started::add));

    @Test
    void eachResponseOrFailureStartsOneWaitingListing() {
        for (int i = 0; i < ListingQueue.MAX_RUNNING + 2; i++) {
            queue.handle(listGroups());
        }
        assertThat(started).hasSize(ListingQueue.MAX_RUNNING);
        started.get(0).reply(new ListGroupsResponseData());
        assertThat(started).hasSize(ListingQueue.MAX_RUNNING + 1);
        started.get(1).close("failed");
        assertThat(started).hasSize(ListingQueue.MAX_RUNNING + 2);
        started.get(2).reply(new ListGroupsResponseData());
        queue.handle(listGroups());
        assertThat(started).hasSize(ListingQueue.MAX_RUNNING + 3);
    }

    private static RequestContext listGroups() {
        ConnectionState connection = new ConnectionState(
                NodeRuntime.SYSTEM,
                1,
                "PLAINTEXT",
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 1),
                Principal.ANONYMOUS);
        return new RequestContext(
                connection, ApiKeys.LIST_GROUPS.id, (short) 0, "test", new ListGroupsRequestData(), new ReplySink() {
                    @Override
                    public void reply(RequestContext request, ApiMessage response) {}

                    @Override
                    public void replyNothing(RequestContext request) {}

                    @Override
                    public void close(RequestContext request, String reason) {}
                });
    }
}
