package io.braid.broker.quota;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.access.Caller;
import io.braid.broker.handler.HandlerTable;
import io.braid.broker.handler.ReadQuota;
import io.braid.broker.handler.RespondingHandler;
import io.braid.image.ClusterImage;
import io.braid.image.MetadataRecord;
import io.braid.image.config.ConfigResourceType;
import io.braid.image.config.Configs;
import io.braid.protocol.Principal;
import io.braid.protocol.network.ConnectionState;
import io.braid.protocol.network.ReplySink;
import io.braid.protocol.network.RequestContext;
import io.netty.channel.embedded.EmbeddedChannel;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.CreateTopicsResponseData.CreatableTopicResult;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Quota arithmetic with an injected clock. Every user has the quota that a test sets. */
class ClientThrottleTest {
    private static final int REQUEST_MEMORY = 10_000_000;

    private final EmbeddedChannel loop = new EmbeddedChannel();
    private final List<RequestContext> served = new ArrayList<>();
    private long nowMs;
    private long handlingMs;
    private long version;
    private final QuotaAccounts accounts =
            new QuotaAccounts(() -> nowMs * 1_000_000, (holder, quota, amount, rate, waitMs) -> {});
    private final HolderQuotas holders = new HolderQuotas(
            accounts, new HolderQuotas.Budget("topics", 1_000), new HolderQuotas.Budget("bytes", 1_000_000));
    private final ClientThrottle throttle = new ClientThrottle(
            HandlerTable.builder()
                    .kafka(ApiKeys.PRODUCE, this::produce)
                    .kafka(ApiKeys.HEARTBEAT, this::heartbeat)
                    .kafka(ApiKeys.CREATE_TOPICS, new Creations())
                    .build(HandlerTable.Guard.NONE),
            () -> ClusterImage.EMPTY,
            (caller, operation, type, name) -> true,
            accounts,
            REQUEST_MEMORY);

    @BeforeEach
    void freezeTime() {
        loop.freezeTime();
    }

    @Test
    void throttleTimeAndMuteCoverEntireDebt() {
        quota("producer_byte_rate", 1_000);
        Client client = new Client("alice");
        client.produce(101_000);

        assertThat(((ProduceResponseData) client.response).throttleTimeMs()).isEqualTo(100_000);
        advance(99_900);
        assertThat(client.isMuted()).isTrue();
        advance(200);
        assertThat(client.isMuted()).isFalse();
    }

    @Test
    void tokenHolderGetsAQuarterOfItsIssuersProduceRate() {
        quota("producer_byte_rate", 4_000);
        assertThat(holder("first").tryWrite(3_000)).isEmpty();

        var excess = holder("first").tryWrite(1).orElseThrow();
        assertThat(excess.message()).contains("25% of its issuer's producer_byte_rate");
        assertThat(excess.waitMs()).isEqualTo(2_000);
        assertThat(holder("second").tryWrite(1)).isEmpty();
        advance(2_001);
        assertThat(holder("first").tryWrite(1)).isEmpty();
    }

    @Test
    void tokenHolderGetsAQuarterOfItsIssuersMutationRate() {
        quota("controller_mutation_rate", 4);
        for (int i = 0; i < 12; i++) { // the burst of 11 s, and the request that exceeds it
            assertThat(holder("first").tryChangeTopic()).isEmpty();
        }

        var excess = holder("first").tryChangeTopic().orElseThrow();
        assertThat(excess.message()).contains("25% of its issuer's controller_mutation_rate");
        assertThat(excess.waitMs()).isEqualTo(1_000);
        assertThat(holder("second").tryChangeTopic()).isEmpty();
        advance(1_001);
        assertThat(holder("first").tryChangeTopic()).isEmpty();
    }

    private HolderQuotas.Holder holder(String name) {
        return holders.of("issuer", "http", name);
    }

    @Test
    void newConnectionsWithoutAcksGetNoMoreThanTheQuota() {
        quota("producer_byte_rate", 10_000);
        for (int i = 0; i < 20; i++) {
            new Client("alice").send(new ProduceRequestData().setAcks((short) 0), 9, 100_000);
        }

        assertThat(served).hasSize(2);
        new Client("bob").produce(100);
        assertThat(served).hasSize(3);
        advance(100_000);
        assertThat(served).hasSize(3 + 10);
    }

    @Test
    void heldRequestsKeepTheirOrderAndAreServedWhenTheQuotaIsRaisedOrRemoved() {
        for (int raised : new int[] {100_000_000, 0}) {
            served.clear();
            quota("producer_byte_rate", 1_000);
            Client first = new Client("user" + raised);
            first.produce(1_000_000);
            Client second = new Client("user" + raised);
            RequestContext produce = second.produce(1_000);
            RequestContext heartbeat = second.send(new HeartbeatRequestData(), 4, 10);
            advance(5_000);
            assertThat(served).hasSize(1);

            quota("producer_byte_rate", raised);
            advance(1_500);

            assertThat(served).endsWith(produce, heartbeat);
            assertThat(first.isMuted() || second.isMuted()).isFalse();
        }
    }

    @Test
    void droppedRequestsAreRefunded() {
        quota("producer_byte_rate", 1_000);
        new Client("alice").produce(101_000);
        Client disconnected = new Client("alice");
        disconnected.produce(500_000);
        disconnected.state.markClosed();
        Client timedOut = new Client("alice");
        timedOut.produce(500_000);

        advance(101_000);
        Client later = new Client("alice");
        later.produce(1_000);

        assertThat(served).hasSize(2);
        assertThat(timedOut.closed).contains("waited for more than 30000 ms");
        assertThat(((ProduceResponseData) later.response).throttleTimeMs()).isZero();
    }

    @Test
    void oneUserCannotFillTheMemoryForHeldRequests() {
        quota("producer_byte_rate", 1_000);
        List<Client> clients = List.of(new Client("mallory"), new Client("alice"));
        for (Client client : clients) {
            for (int i = 0; i < 3; i++) {
                client.produce(1_000_000);
            }
            assertThat(client.closed).isEmpty();
        }

        Client tooMany = new Client("mallory");
        tooMany.produce(1_000_000);

        assertThat(tooMany.closed).contains("2500000 bytes");
    }

    @Test
    void requestTimeIsLimitedAcrossConnectionsButNotBeforeAuthentication() {
        quota("request_percentage", 1);
        handlingMs = 1_000;
        Client first = new Client("alice");
        first.send(new HeartbeatRequestData(), 4, 10);
        assertThat(((HeartbeatResponseData) first.response).throttleTimeMs()).isBetween(99_000, 99_001);

        handlingMs = 0;
        new Client("alice").send(new HeartbeatRequestData(), 4, 10);
        advance(88_000);
        assertThat(served).hasSize(1);
        Client loggingIn = new Client("alice");
        loggingIn.state.awaitLogin();
        loggingIn.send(new HeartbeatRequestData(), 4, 10);
        assertThat(served).hasSize(2);
        advance(2_000);
        assertThat(served).hasSize(3);
    }

    @Test
    void mutationsMayBurstForElevenSecondsAndFailedOnesAreFree() {
        quota("controller_mutation_rate", 5);
        Client client = new Client("alice");
        assertThat(client.create("exists", Integer.MAX_VALUE)).isEqualTo(Errors.TOPIC_ALREADY_EXISTS);
        assertThat(client.create("a", 55)).isEqualTo(Errors.NONE);
        assertThat(client.create("b", 500)).isEqualTo(Errors.NONE);

        assertThat(client.create("c", 1)).isEqualTo(Errors.THROTTLING_QUOTA_EXCEEDED);
        assertThat(((CreateTopicsResponseData) client.response).throttleTimeMs())
                .isEqualTo(100_000);
        advance(100_000);
        assertThat(client.create("c", 1)).isEqualTo(Errors.NONE);
    }

    @Test
    void topicsCreatedOnBehalfOfAClientShareItsMutationQuota() {
        quota("controller_mutation_rate", 5);
        Client client = new Client("alice");
        assertThat(createFor(client, "exists", 1000)).isEqualTo(Errors.TOPIC_ALREADY_EXISTS);
        assertThat(createFor(client, "a", 555)).isEqualTo(Errors.NONE);

        assertThat(createFor(client, "b", 1)).isEqualTo(Errors.THROTTLING_QUOTA_EXCEEDED);
        assertThat(client.create("b", 1)).isEqualTo(Errors.THROTTLING_QUOTA_EXCEEDED);
        assertThat(createFor(new Client("bob"), "b", 1)).isEqualTo(Errors.NONE);
        advance(100_000);
        assertThat(createFor(client, "c", 1)).isEqualTo(Errors.NONE);
    }

    private Errors createFor(Client client, String topic, int partitions) {
        CreateTopicsRequestData request = new CreateTopicsRequestData();
        request.topics().add(new CreatableTopic().setName(topic).setNumPartitions(partitions));
        return Errors.forCode(new MeteredTopicCreation(new Creations(), accounts)
                .create(Caller.of(client.request(request, 7, 100)), request)
                .join()
                .topics()
                .find(topic)
                .errorCode());
    }

    @Test
    void consumersGetTheirRateHoweverOftenTheyReconnect() {
        quota("consumer_byte_rate", 100_000);
        long read = 0;
        for (; nowMs < 40_000; nowMs += 10) {
            ReadQuota quota = accounts.readQuota(new Client("alice").request(new FetchRequestData(), 12, 100));
            int bytes = quota.allowedBytes();
            quota.charge(bytes);
            read += bytes;
        }
        assertThat(read).isBetween(4_000_000L, 4_300_000L);
    }

    // ---- fixture

    /** Sets the default quota of users; 0 removes it. */
    private void quota(String key, int rate) {
        MetadataRecord changed = new MetadataRecord.ConfigsChanged(
                ConfigResourceType.QUOTAS_AND_FEATURES.id(), "user=<default>", Configs.of(Map.of(key, rate + ".0")));
        accounts.onImage(
                ClusterImage.EMPTY.apply(++version, rate == 0 ? List.of() : List.of(changed)), Optional.empty());
    }

    private void advance(long ms) {
        for (long end = nowMs + ms; nowMs < end; ) {
            nowMs += 100;
            loop.advanceTimeBy(100, TimeUnit.MILLISECONDS);
            loop.runPendingTasks();
        }
    }

    private void produce(RequestContext request) {
        served.add(request);
        if (((ProduceRequestData) request.body()).acks() == 0) {
            request.replyNothing();
        } else {
            request.reply(new ProduceResponseData());
        }
    }

    private void heartbeat(RequestContext request) {
        served.add(request);
        nowMs += handlingMs;
        request.reply(new HeartbeatResponseData());
    }

    private static final class Creations
            implements RespondingHandler<CreateTopicsRequestData, CreateTopicsResponseData> {
        @Override
        public CompletableFuture<CreateTopicsResponseData> respond(
                Caller caller, short version, CreateTopicsRequestData request) {
            boolean exists = request.topics().find("exists") != null;
            return CompletableFuture.completedFuture(
                    failure(version, request, exists ? Errors.TOPIC_ALREADY_EXISTS : Errors.NONE));
        }

        @Override
        public CreateTopicsResponseData failure(short version, CreateTopicsRequestData request, Errors error) {
            CreateTopicsResponseData response = new CreateTopicsResponseData();
            request.topics()
                    .forEach(topic -> response.topics()
                            .add(new CreatableTopicResult()
                                    .setName(topic.name())
                                    .setErrorCode(error.code())));
            return response;
        }
    }

    private final class Client implements ReplySink {
        final ConnectionState state;
        ApiMessage response;
        String closed = "";
        private long mutedUntilMs;

        Client(String user) {
            InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);
            state = new ConnectionState(1, "PLAINTEXT", address, new Principal("User", user), loop.eventLoop());
        }

        RequestContext request(ApiMessage body, int apiVersion, int bytes) {
            return new RequestContext(state, body.apiKey(), (short) apiVersion, "app", body, bytes, this);
        }

        RequestContext send(ApiMessage body, int apiVersion, int bytes) {
            RequestContext request = request(body, apiVersion, bytes);
            throttle.handle(request);
            return request;
        }

        RequestContext produce(int bytes) {
            return send(new ProduceRequestData().setAcks((short) 1), 9, bytes);
        }

        Errors create(String topic, int partitions) {
            CreateTopicsRequestData request = new CreateTopicsRequestData();
            request.topics().add(new CreatableTopic().setName(topic).setNumPartitions(partitions));
            send(request, 7, 10);
            return Errors.forCode(
                    ((CreateTopicsResponseData) response).topics().find(topic).errorCode());
        }

        boolean isMuted() {
            return nowMs < mutedUntilMs;
        }

        @Override
        public void mute(int ms) {
            mutedUntilMs = Math.max(mutedUntilMs, nowMs + ms);
        }

        @Override
        public void reply(RequestContext request, ApiMessage reply) {
            response = reply;
            mute(request.muteMs());
        }

        @Override
        public void replyNothing(RequestContext request) {
            mute(request.muteMs());
        }

        @Override
        public void close(RequestContext request, String reason) {
            closed = reason;
        }
    }
}
