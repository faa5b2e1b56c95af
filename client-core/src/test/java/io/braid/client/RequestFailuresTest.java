package io.braid.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.braid.client.network.Backoff;
import io.braid.client.network.EventLoops;
import io.braid.client.network.SaslLogin;
import io.braid.client.routing.BrokerNode;
import io.braid.protocol.ApiCatalog;
import io.braid.protocol.keys.KeyQuery;
import io.braid.protocol.network.NetworkListener;
import io.braid.protocol.network.ProtocolServer;
import io.braid.protocol.network.RequestContext;
import io.braid.protocol.network.ServerConfig;
import io.braid.protocol.runtime.NodeRuntime;
import io.netty.channel.EventLoopGroup;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.message.SaslHandshakeResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs a client against one broker, whose responses to FindCoordinator and SASL requests the test scripts. */
@Timeout(60)
class RequestFailuresTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final ApiCatalog CATALOG = ApiCatalog.builder()
            .kafka(ApiKeys.API_VERSIONS)
            .kafka(ApiKeys.METADATA)
            .kafka(ApiKeys.FIND_COORDINATOR)
            .kafka(ApiKeys.SASL_HANDSHAKE)
            .kafka(ApiKeys.SASL_AUTHENTICATE)
            .build();

    private final EventLoopGroup group = NodeRuntime.SYSTEM.eventLoops("fake-broker", 1);
    private final BlockingQueue<RequestContext> lookups = new LinkedBlockingQueue<>();
    private final ProtocolServer server;
    private volatile Errors handshakeError = Errors.ILLEGAL_SASL_STATE;
    private ClusterClient client;

    RequestFailuresTest() throws IOException {
        server = ProtocolServer.bind(
                ServerConfig.of("PLAINTEXT", "127.0.0.1", 0), CATALOG, group, this::handle, NetworkListener.NONE);
    }

    @AfterEach
    void stop() {
        client.close();
        server.close(Duration.ZERO);
        group.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
    }

    @Test
    void requestIsRetriedUntilAPermanentError() throws InterruptedException {
        client = ClusterClient.open(config().build());
        var result = findCoordinator();

        respond(Errors.COORDINATOR_NOT_AVAILABLE);
        lookups.take().close("scripted");
        lookups.take().reply(new FindCoordinatorResponseData());
        respond(Errors.GROUP_AUTHORIZATION_FAILED);

        assertThat(result)
                .failsWithin(TIMEOUT)
                .withThrowableThat()
                .withMessageContainingAll("GroupAuthorizationException", "group=workers");
    }

    @Test
    void readByKeyNamesTheReleaseThatItNeeds() {
        client = ClusterClient.open(config().build());

        assertThat(KeyReads.read(client, KeyQuery.latest("orders", List.of(new byte[0])), TIMEOUT))
                .failsWithin(TIMEOUT)
                .withThrowableThat()
                .withCauseInstanceOf(UnsupportedVersionException.class)
                .withMessageContaining("need Braid 0.5.0");
    }

    @Test
    void silentBrokerCausesATimeout() {
        client = ClusterClient.open(
                config().requestTimeout(Duration.ofMillis(300)).build());

        assertThat(findCoordinator())
                .failsWithin(TIMEOUT)
                .withThrowableThat()
                .withCauseInstanceOf(TimeoutException.class)
                .withMessageContaining("no broker reported the coordinator");
    }

    @Test
    void closingFailsWaitingRequestsAlthoughTheEventLoopStops() throws InterruptedException {
        List<CompletableFuture<?>> results = new ArrayList<>();
        try (EventLoops loops = EventLoops.own()) {
            client = ClusterClient.open(config().eventLoops(loops).build());
            results.add(client.askBroker(99, "anything", link -> BrokerRequests.all(link, TIMEOUT)));
            results.add(findCoordinator());
            lookups.take();

            client.close();
        }
        results.add(findCoordinator());

        results.forEach(result -> assertThat(result)
                .failsWithin(TIMEOUT)
                .withThrowableThat()
                .withMessageContaining("the client is closed"));
    }

    @ParameterizedTest
    @CsvSource({
        "ILLEGAL_SASL_STATE, does not use SASL",
        "UNSUPPORTED_SASL_MECHANISM, [SCRAM-SHA-512]",
        "NONE, wrong password"
    })
    void rejectedAuthenticationFailsRequestsWithItsReason(Errors handshake, String reason) {
        handshakeError = handshake;
        client = ClusterClient.open(
                config().sasl(SaslLogin.plain("user", "password")).build());

        assertThat(findCoordinator())
                .failsWithin(TIMEOUT)
                .withThrowableThat()
                .withCauseInstanceOf(AuthenticationException.class)
                .withMessageContaining(reason);
    }

    @Test
    void coordinatorIsLookedUpAgainAfterItMovesUntilAccessIsDenied() throws InterruptedException {
        client = ClusterClient.open(config().build());
        CompletableFuture<KafkaException> fatal = new CompletableFuture<>();
        Backoff backoff = new Backoff(Duration.ofMillis(1), Duration.ofMillis(10), () -> 0.5);
        Coordinator coordinator =
                new Coordinator(client, Coordinator.Kind.GROUP, "workers", backoff, () -> {}, fatal::complete);
        var owner = client.eventLoop()
                .scheduleWithFixedDelay(() -> coordinator.link(System.nanoTime()), 0, 5, TimeUnit.MILLISECONDS);
        try {
            respond(Errors.COORDINATOR_LOAD_IN_PROGRESS);
            respond(Errors.NONE);
            await().until(() -> client.eventLoop()
                    .submit(() -> coordinator.connected(false))
                    .get());
            assertThat(fatal).isNotDone();

            client.eventLoop().execute(coordinator::moved);
            respond(Errors.GROUP_AUTHORIZATION_FAILED);

            assertThat(Errors.forException(fatal.join())).isEqualTo(Errors.GROUP_AUTHORIZATION_FAILED);
        } finally {
            owner.cancel(false);
        }
    }

    private ClientConfig.Builder config() {
        return ClientConfig.builder("127.0.0.1:" + server.localAddress().getPort());
    }

    private CompletableFuture<BrokerNode> findCoordinator() {
        return client.ask(
                "the coordinator",
                link -> BrokerRequests.coordinator(
                        link, Coordinator.Kind.GROUP, "workers", client.config().requestTimeout()));
    }

    private void respond(Errors error) throws InterruptedException {
        var found = new FindCoordinatorResponseData.Coordinator()
                .setErrorCode(error.code())
                .setHost("127.0.0.1")
                .setPort(server.localAddress().getPort());
        lookups.take().reply(new FindCoordinatorResponseData().setCoordinators(List.of(found)));
    }

    private void handle(RequestContext request) {
        switch (ApiKeys.forId(request.apiKey())) {
            case API_VERSIONS -> request.reply(CATALOG.apiVersionsResponse());
            case METADATA -> {
                MetadataResponseData response = new MetadataResponseData();
                response.brokers()
                        .add(new MetadataResponseData.MetadataResponseBroker()
                                .setHost("127.0.0.1")
                                .setPort(server.localAddress().getPort()));
                request.reply(response);
            }
            case SASL_HANDSHAKE ->
                request.reply(new SaslHandshakeResponseData()
                        .setErrorCode(handshakeError.code())
                        .setMechanisms(List.of("SCRAM-SHA-512")));
            case SASL_AUTHENTICATE ->
                request.reply(new SaslAuthenticateResponseData()
                        .setErrorCode(Errors.SASL_AUTHENTICATION_FAILED.code())
                        .setErrorMessage("wrong password"));
            default -> lookups.add(request);
        }
    }
}
