package io.braid.broker.fetch;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.access.Authorizer;
import io.braid.broker.handler.MetadataSource;
import io.braid.broker.handler.ReadQuota;
import io.braid.broker.handler.TrafficListener;
import io.braid.controller.Command;
import io.braid.controller.CommandResult;
import io.braid.image.ClusterImage;
import io.braid.protocol.Principal;
import io.braid.protocol.network.ConnectionState;
import io.braid.protocol.network.ReplySink;
import io.braid.protocol.network.RequestContext;
import io.braid.protocol.network.SharedBudget;
import io.braid.protocol.runtime.NodeRuntime;
import io.netty.channel.embedded.EmbeddedChannel;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FetchHandlerTest {
    private static final short NAMES = 12;

    private final ConnectionState connection = new ConnectionState(
            NodeRuntime.SYSTEM,
            1,
            "PLAINTEXT",
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 1),
            Principal.ANONYMOUS);
    /** No topic exists, so the handler never accesses a shard. */
    private final FetchHandler handler = new FetchHandler(
            1,
            false,
            null,
            new NoTopics(),
            () -> true,
            Runnable::run,
            new FetchLimits(1 << 20, new SharedBudget("slots", 10, false), SharedBudget.UNLIMITED, 1000, 1 << 20),
            new Unheard(),
            Authorizer.ALLOW_ALL,
            fetch -> ReadQuota.NONE);

    /**
     * Otherwise the session would hold a partition twice, and the client would wait for the copy that is never
     * reported.
     */
    @ParameterizedTest
    @CsvSource({"12, 13", "13, 12"})
    void sessionRejectsSwitchBetweenTopicIdsAndNames(short version, short other) {
        FetchResponseData first = fetch(version, 0, 0);
        assertThat(Errors.forCode(first.errorCode())).isEqualTo(Errors.NONE);
        int session = first.sessionId();

        FetchResponseData rejected = fetch(other, session, 1);
        assertThat(Errors.forCode(rejected.errorCode())).isEqualTo(Errors.FETCH_SESSION_TOPIC_ID_ERROR);
        assertThat(rejected.responses()).isEmpty();

        FetchResponseData again = fetch(other, session, 0);
        assertThat(Errors.forCode(again.errorCode())).isEqualTo(Errors.NONE);
        assertThat(Errors.forCode(fetch(other, again.sessionId(), 1).errorCode()))
                .isEqualTo(Errors.NONE);
        assertThat(handler.sessions()).isEqualTo(1);
    }

    @Test
    void fetchThatArrivesDuringTheResponseToThePreviousOneIsServedOnce() {
        ConnectionState client = new ConnectionState(
                2, "HTTP", connection.remoteAddress(), Principal.ANONYMOUS, new EmbeddedChannel().eventLoop());
        FetchRequestData waits =
                new FetchRequestData().setSessionEpoch(0).setMinBytes(1).setMaxWaitMs(1000);
        Reply sendsNextFetch = new Reply() {
            @Override
            public void reply(RequestContext request, ApiMessage response) {
                handler.handle(new RequestContext(client, ApiKeys.FETCH.id, NAMES, "test", waits, new Reply()));
            }
        };

        handler.handle(
                new RequestContext(client, ApiKeys.FETCH.id, NAMES, "test", new FetchRequestData(), sendsNextFetch));

        assertThat(handler.waiting()).isEqualTo(1);
    }

    @Test
    void fetchThatArrivesAfterItsConnectionHasClosedHoldsNothing() {
        fetch(NAMES, 0, 0);
        connection.markClosed();

        assertThat(fetch(NAMES, 0, 0).sessionId()).isEqualTo(FetchSession.NO_SESSION);
        assertThat(handler.sessions()).isZero();
    }

    @Test
    void fetchThatArrivesWhileItsConnectionIsClosingHoldsNothing() {
        ConnectionState client = new ConnectionState(
                2, "GATEWAY", connection.remoteAddress(), Principal.ANONYMOUS, new EmbeddedChannel().eventLoop());
        FetchRequestData waits =
                new FetchRequestData().setSessionEpoch(0).setMinBytes(1).setMaxWaitMs(1000);
        Reply sendsNextFetch = new Reply() {
            @Override
            public void reply(RequestContext request, ApiMessage response) {
                handler.handle(new RequestContext(client, ApiKeys.FETCH.id, NAMES, "test", waits, new Reply()));
            }
        };
        handler.handle(new RequestContext(client, ApiKeys.FETCH.id, NAMES, "test", waits, sendsNextFetch));
        assertThat(handler.sessions()).isOne();

        client.markClosed();

        assertThat(handler.waiting()).isZero();
        assertThat(handler.sessions()).isZero();
    }

    private FetchResponseData fetch(short version, int session, int epoch) {
        FetchRequestData.FetchTopic topic = new FetchRequestData.FetchTopic()
                .setPartitions(List.of(new FetchRequestData.FetchPartition().setPartition(3)));
        if (version <= NAMES) {
            topic.setTopic("t");
        } else {
            topic.setTopicId(new Uuid(1, 1));
        }
        FetchRequestData request = new FetchRequestData()
                .setSessionId(session)
                .setSessionEpoch(epoch)
                .setMinBytes(1)
                .setMaxBytes(1 << 20)
                .setTopics(List.of(topic));
        Reply reply = new Reply();
        handler.handle(new RequestContext(connection, ApiKeys.FETCH.id, version, "test", request, reply));
        return (FetchResponseData) reply.response;
    }

    private static class Reply implements ReplySink {
        ApiMessage response;

        @Override
        public void reply(RequestContext request, ApiMessage reply) {
            response = reply;
        }

        @Override
        public void replyNothing(RequestContext request) {
            throw new AssertionError("a fetch always has a response");
        }

        @Override
        public void close(RequestContext request, String reason) {
            throw new AssertionError(reason);
        }
    }

    private static final class NoTopics implements MetadataSource {
        @Override
        public ClusterImage image() {
            return ClusterImage.EMPTY;
        }

        @Override
        public NodeRuntime runtime() {
            return NodeRuntime.SYSTEM;
        }

        @Override
        public CompletableFuture<CommandResult> submit(Command command) {
            throw new AssertionError("a fetch submits no command");
        }
    }

    private static final class Unheard implements TrafficListener {
        @Override
        public void produced(Uuid topicId, int partition, int shardId, long bytes) {}

        @Override
        public void fetched(Uuid topicId, int partition, int shardId, long bytes) {}

        @Override
        public void rejected(ApiKeys api, Errors error) {}
    }
}
