package io.braid.broker.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.handler.HandlerTable;
import io.braid.broker.handler.MetadataSource;
import io.braid.broker.peer.ClientLink;
import io.braid.broker.peer.ClientNotice;
import io.braid.broker.peer.ClientRequest;
import io.braid.broker.peer.ClientResponse;
import io.braid.broker.peer.ClientResponse.Outcome;
import io.braid.broker.peer.RemoteClient;
import io.braid.controller.Command;
import io.braid.controller.CommandResult;
import io.braid.image.ClusterImage;
import io.braid.protocol.Principal;
import io.braid.protocol.message.VendorMessage;
import io.braid.protocol.network.ConnectionState;
import io.braid.protocol.network.InFlightBytes;
import io.braid.protocol.network.ReplySink;
import io.braid.protocol.network.RequestContext;
import io.braid.protocol.runtime.NodeRuntime;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.junit.jupiter.api.Test;

class RemoteClientsTest {
    private static final int HERE = 2;
    private static final InetSocketAddress ADDRESS = new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);

    private final MovingCluster cluster = new MovingCluster();
    private final CompletableFuture<Boolean> updates = new CompletableFuture<>();
    private final InFlightBytes memory = new InFlightBytes(1000);
    private final List<String> served = new ArrayList<>();
    private final List<ClientResponse> responses = new ArrayList<>();
    private final RemoteClients clients = new RemoteClients(
            HERE,
            new Metadata(),
            HandlerTable.builder().build(HandlerTable.Guard.NONE),
            request -> served.add(((HeartbeatRequestData) request.body()).memberId()),
            memory,
            client -> {});

    private final class Metadata implements MetadataSource {
        @Override
        public ClusterImage image() {
            return cluster.map().image();
        }

        @Override
        public CompletableFuture<Boolean> awaitImage(Predicate<ClusterImage> condition, long maxMs) {
            return updates;
        }

        @Override
        public NodeRuntime runtime() {
            return NodeRuntime.SYSTEM;
        }

        @Override
        public CompletableFuture<CommandResult> submit(Command command) {
            throw new UnsupportedOperationException();
        }
    }

    private final class Responses implements ReplySink {
        @Override
        public void reply(RequestContext request, ApiMessage response) {
            responses.add((ClientResponse) response);
        }

        @Override
        public void replyNothing(RequestContext request) {}

        @Override
        public void close(RequestContext request, String reason) {
            throw new AssertionError(reason);
        }
    }

    private static ConnectionState connection(long id) {
        return new ConnectionState(NodeRuntime.SYSTEM, id, "inter.broker", ADDRESS, Principal.ANONYMOUS);
    }

    private void receive(ConnectionState connection, VendorMessage message) {
        clients.handle(
                new RequestContext(connection, message.apiKey(), (short) 0, "gateway", message, new Responses()));
    }

    private void heartbeat(ConnectionState connection, String member, int coordinator, long metadataVersion) {
        HeartbeatRequestData request = new HeartbeatRequestData()
                .setGroupId(MovingCluster.idAt(coordinator))
                .setMemberId(member);
        RemoteClient client = new RemoteClient(7, "GATE", Principal.ANONYMOUS, ADDRESS, "client");
        receive(connection, new ClientRequest(client, metadataVersion, (short) 4, request));
    }

    @Test
    void requestWithNewerMetadataWaitsAndKeepsItsOrder() {
        ConnectionState gateway = connection(1);
        long newer = cluster.map().image().version() + 1;
        heartbeat(gateway, "a", HERE, newer); // this broker already serves it
        heartbeat(gateway, "b", 3, newer);
        heartbeat(gateway, "c", HERE, newer);
        assertThat(served).containsExactly("a");

        updates.complete(true);
        assertThat(served).containsExactly("a", "b", "c");
    }

    @Test
    void leftoverRequestsAreNotServedAfterNewConnection() {
        ConnectionState first = connection(1);
        ConnectionState second = connection(2);
        receive(first, new ClientLink(1, 4, 10, 1));
        heartbeat(first, "a", HERE, 0);
        receive(second, new ClientLink(1, 4, 10, 2));
        heartbeat(second, "b", HERE, 0);
        heartbeat(first, "late", HERE, 0);
        ConnectionState older = connection(3);
        receive(older, new ClientLink(1, 4, 9, 8));
        heartbeat(older, "later", HERE, 0);

        assertThat(served).containsExactly("a", "b");
        assertThat(responses).extracting(ClientResponse::outcome).containsExactly(Outcome.BUSY, Outcome.BUSY);
    }

    @Test
    void noRequestOvertakesOneRejectedForMemory() {
        ConnectionState gateway = connection(1);
        assertThat(memory.tryHold(1000)).isTrue();
        heartbeat(gateway, "a", HERE, 0);
        memory.releaseHold(1000);
        heartbeat(gateway, "b", HERE, 0);
        receive(
                gateway,
                new ClientNotice(7, ClientNotice.Type.RESUME, responses.get(0).rejection()));
        heartbeat(gateway, "c", HERE, 0); // sent before the gateway saw the second rejection
        assertThat(served).isEmpty();

        receive(
                gateway,
                new ClientNotice(7, ClientNotice.Type.RESUME, responses.get(2).rejection()));
        heartbeat(gateway, "a", HERE, 0);
        heartbeat(gateway, "b", HERE, 0);
        assertThat(served).containsExactly("a", "b");
    }
}
