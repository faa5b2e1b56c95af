package io.braid.broker.gateway;

import io.braid.broker.gateway.Served.Result;
import io.braid.broker.peer.ClientNotice;
import io.braid.broker.peer.ClientNotice.News;
import io.braid.broker.peer.ClientRequest;
import io.braid.broker.peer.RemoteClient;
import io.braid.protocol.network.ConnectionState;
import io.braid.protocol.network.ReplySink;
import io.braid.protocol.network.RequestContext;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/**
 * One client of a gateway. Dispatches its requests to this broker or forwards them to others. Owned by its connection's
 * event loop.
 */
final class GatewayClient implements Lane.Shell<GatewayClient.Asked> {
    /** The backoff before retrying a broker whose metadata lags, if the map does not change first. */
    static final long RETRY_MS = 50;

    private final Gateway gateway;
    private final ConnectionState connection;
    private final PeerLinks links;
    private final Lane<Asked> lane;
    private final GatewayFetches fetches;
    private final QuotaBackpressure backpressure;
    private final ReturnedBatches returned = new ReturnedBatches();
    /** The other brokers that hold state for this client. */
    private final Set<Integer> known = new HashSet<>();
    /** The brokers that reject all requests until the gateway acknowledges their last rejection, with its number. */
    private final Map<Integer, Long> refusals = new HashMap<>();

    private boolean awaitsChange;

    GatewayClient(Gateway gateway, ConnectionState connection, PeerLinks links) {
        this.gateway = gateway;
        this.connection = connection;
        this.links = links;
        this.lane = new Lane<>(this, gateway.settings().holdMs());
        this.backpressure = new QuotaBackpressure(connection);
        this.fetches = new GatewayFetches(this, gateway.settings().sessionHeap(), connection.principal());
        connection.onClose(() -> {
            lane.onClosed();
            fetches.onClosed();
            known.forEach(broker -> links.tell(broker, new ClientNotice(connection.id(), News.GONE)));
        });
    }

    /** A client request and whether it has been completed. */
    static final class Asked {
        final RequestContext context;
        /**
         * True for Produce with acks=0. It is forwarded with acks=1, because the response shows whether a retry is
         * needed.
         */
        final boolean silent;

        boolean ended;

        Asked(RequestContext context) {
            this.context = context;
            this.silent = context.body() instanceof ProduceRequestData produce && produce.acks() == 0;
            if (silent) {
                ((ProduceRequestData) context.body()).setAcks((short) 1);
            }
        }
    }

    void fetch(RequestContext context) {
        fetches.onRequest(context);
    }

    void pass(RequestContext context, Routing routing) {
        if (context.body() instanceof ProduceRequestData produce) {
            returned.onRequest(produce);
        }
        lane.onRequest(new Passage<>(
                new Asked(context), routing, context.apiVersion(), context.body(), context.sizeBytes(), nowMs()));
    }

    // ---- forwarding

    /**
     * Sends part of a client's request to a broker. The callback runs on the event loop, possibly before this method
     * returns.
     *
     * @param part must stay valid until the callback runs
     * @param wanted checked once the broker is connected; the part is not sent if it returns false
     */
    void ask(int broker, RequestContext original, ApiMessage part, BooleanSupplier wanted, Consumer<Served> served) {
        if (broker == gateway.brokerId()) {
            gateway.entrance()
                    .handle(RequestContext.within(
                            original,
                            connection,
                            original.apiKey(),
                            original.apiVersion(),
                            original.clientId(),
                            part,
                            part == original.body() ? original.sizeBytes() : recordBytes(part),
                            new Here(served)));
            return;
        }
        if (!gateway.mayPassOn()) {
            served.accept(Served.without(Result.UNSENT));
            return;
        }
        known.add(broker);
        Long refusal = refusals.remove(broker);
        if (refusal != null) { // the sender has seen the rejection, so requests from now on are in order
            links.tell(broker, new ClientNotice(connection.id(), News.GOES_ON, refusal));
        }
        RemoteClient client = new RemoteClient(
                connection.id(),
                connection.listener(),
                connection.principal(),
                connection.remoteAddress(),
                original.clientId());
        long mapVersion = gateway.map().image().version();
        ClientRequest request = new ClientRequest(client, mapVersion, original.apiVersion(), part);
        links.send(broker, request, wanted, (response, failure) -> {
            if (failure == null) {
                Served answer = Served.of(response);
                if (answer.refusal() > 0) {
                    refusals.merge(broker, answer.refusal(), Math::max);
                }
                served.accept(answer);
            } else {
                served.accept(
                        Served.without(failure instanceof PeerLinks.NotSentException ? Result.UNSENT : Result.LOST));
            }
        });
    }

    /** Returns the size of a part for quota accounting. */
    private static int recordBytes(ApiMessage part) {
        int bytes = 0;
        if (part instanceof ProduceRequestData produce) {
            for (ProduceRequestData.TopicProduceData topic : produce.topicData()) {
                for (ProduceRequestData.PartitionProduceData partition : topic.partitionData()) {
                    bytes += partition.records() == null
                            ? 0
                            : partition.records().sizeInBytes();
                }
            }
        }
        return bytes;
    }

    /** Tells a broker to complete this client's waiting fetch with the available data. */
    void endFetchWait(int broker) {
        if (broker == gateway.brokerId()) {
            gateway.endFetchWait(connection);
        } else {
            links.tell(broker, new ClientNotice(connection.id(), News.WAITS_NO_LONGER));
        }
    }

    /** Moves a local response from any thread to the event loop. */
    private final class Here implements ReplySink {
        private final Consumer<Served> served;

        Here(Consumer<Served> served) {
            this.served = served;
        }

        @Override
        public void reply(RequestContext request, ApiMessage response) {
            finish(Served.answered(response, request.muteMs()));
        }

        @Override
        public void replyNothing(RequestContext request) {
            finish(Served.without(Result.SILENT));
        }

        @Override
        public void close(RequestContext request, String reason) {
            finish(Served.closed(reason));
        }

        private void finish(Served result) {
            if (connection.eventLoop().inEventLoop()) {
                served.accept(result);
            } else {
                connection.eventLoop().execute(() -> served.accept(result));
            }
        }
    }

    // ---- Lane.Shell

    @Override
    public ClusterMap map() {
        return gateway.map();
    }

    @Override
    public void send(Passage<Asked> forwarded, int broker, ApiMessage part) {
        if (forwarded.stage == Passage.Stage.REPEATED
                && forwarded.routing() instanceof ProduceRouting routing
                && returned.precede((ProduceRequestData) part)) {
            lane.onAnswer(forwarded, part, Optional.of(routing.allFailed(part, routing.lost())), nowMs());
            return;
        }
        Asked pending = forwarded.request();
        if (part instanceof ProduceRequestData) {
            backpressure.onSent(pending.context);
        }
        ask(broker, pending.context, part, () -> lane.mayLeave(forwarded), served -> {
            if (part instanceof ProduceRequestData) {
                backpressure.onServed(served.muteMs());
            }
            if (served.muteMs() > pending.context.muteMs()) {
                pending.context.muteAfterAnswer(served.muteMs());
            }
            switch (served.result()) {
                case UNSENT -> lane.onUnsent(forwarded, part, nowMs());
                case LOST -> lane.onLost(forwarded, part, nowMs());
                case CLOSED -> {
                    if (part instanceof ProduceRequestData && broker != gateway.brokerId()) {
                        lane.onLost(
                                forwarded, part,
                                nowMs()); // that broker is cut off from the cluster, but this one is not
                        return;
                    }
                    if (!pending.ended) {
                        pending.ended = true;
                        pending.context.close(served.reason());
                    }
                    lane.onAnswer(forwarded, part, Optional.empty(), nowMs());
                }
                default -> lane.onAnswer(forwarded, part, served.answer(), nowMs());
            }
        });
    }

    @Override
    public void answer(Asked request, Optional<ApiMessage> answer) {
        if (request.ended) {
            return;
        }
        request.ended = true;
        if (answer.isEmpty()) {
            request.context.replyNothing();
        } else if (request.silent) {
            endSilently(request.context, (ProduceResponseData) answer.get());
        } else {
            if (answer.get() instanceof ProduceResponseData response) {
                returned.onResponse((ProduceRequestData) request.context.body(), response);
            }
            request.context.reply(answer.get());
        }
    }

    /** As without a gateway, an error closes the connection so that the producer notices. */
    private static void endSilently(RequestContext context, ProduceResponseData answer) {
        Optional<Errors> error = answer.responses().stream()
                .flatMap(topic -> topic.partitionResponses().stream())
                .map(partition -> Errors.forCode(partition.errorCode()))
                .filter(found -> found != Errors.NONE)
                .findFirst();
        if (error.isPresent()) {
            context.close("produce with acks=0 failed: error=" + error.get());
        } else {
            context.replyNothing();
        }
    }

    @Override
    public void awaitChange() {
        if (!awaitsChange) {
            awaitsChange = true;
            onChange(RETRY_MS, () -> {
                awaitsChange = false;
                lane.onChange(nowMs());
            });
        }
    }

    /** Runs the action on the event loop when the map changes, or after {@code maxMs}. */
    void onChange(long maxMs, Runnable action) {
        long seen = gateway.map().image().version();
        var unused = gateway.metadata()
                .awaitImage(image -> image.version() > seen, maxMs)
                .thenRun(() -> connection.eventLoop().execute(action));
    }

    @Override
    public boolean hold(long bytes) {
        return gateway.held().add(bytes);
    }

    @Override
    public void release(long bytes) {
        gateway.held().remove(bytes);
    }

    static long nowMs() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }
}
