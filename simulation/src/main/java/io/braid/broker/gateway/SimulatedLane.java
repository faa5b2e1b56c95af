package io.braid.broker.gateway;

import io.braid.image.ClusterImage;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;

/**
 * Runs the package-private {@link RequestPipeline} for the produce requests of one client connection, called a lane.
 * Takes the place of {@link GatewayClient}.
 */
public final class SimulatedLane {
    private static final short VERSION = 13;
    private static final long HOLD_MS = 1_500;
    private static final ProduceRouting ROUTING = new ProduceRouting();

    private final Host host;
    private final RequestPipeline<Request> lane = new RequestPipeline<>(new Shell(), HOLD_MS);
    private final ReturnedBatches returned = new ReturnedBatches();
    private boolean awaitsChange;

    /** The broker that acts as the gateway. */
    public interface Host {
        int brokerId();

        ClusterImage image();

        long nowMs();

        /** Runs a task after a short delay. */
        void soon(Runnable task);
    }

    /** A produce request with one batch. */
    public interface Request {
        Uuid topicId();

        int partition();

        ByteBuffer batch();

        /** Sends the request to a broker, and calls one of the two callbacks. */
        void forward(int broker, BiConsumer<Errors, Long> onResponse, Runnable onLost);

        void respond(Errors error, long baseOffset);
    }

    public SimulatedLane(Host host) {
        this.host = host;
    }

    public void submit(Request request) {
        ProduceRequestData body = body(request);
        returned.onRequest(body);
        lane.onRequest(new ForwardedRequest<>(
                request, ROUTING, VERSION, body, request.batch().remaining(), host.nowMs()));
    }

    /** Called when the client's connection has closed. */
    public void close() {
        lane.onClosed();
    }

    private static ProduceRequestData body(Request request) {
        ProduceRequestData body = new ProduceRequestData().setAcks((short) -1);
        body.topicData()
                .add(new ProduceRequestData.TopicProduceData()
                        .setTopicId(request.topicId())
                        .setPartitionData(List.of(new ProduceRequestData.PartitionProduceData()
                                .setIndex(request.partition())
                                .setRecords(MemoryRecords.readableRecords(
                                        request.batch().duplicate())))));
        return body;
    }

    private static ApiMessage response(Request request, Errors error, long baseOffset) {
        PartitionProduceResponse result = new PartitionProduceResponse()
                .setIndex(request.partition())
                .setErrorCode(error.code())
                .setBaseOffset(baseOffset);
        return ROUTING.response(0, List.of(new RoutedItem<>("", request.topicId(), request.partition(), result)));
    }

    private final class Shell implements RequestPipeline.Shell<Request> {
        @Override
        public ClusterMap map() {
            return new ClusterMap(host.image(), host.brokerId());
        }

        @Override
        public void send(ForwardedRequest<Request> passage, int broker, ApiMessage part) {
            if (passage.stage == ForwardedRequest.Stage.RETRYING && returned.precede((ProduceRequestData) part)) {
                lane.onResponse(passage, part, Optional.of(ROUTING.allFailed(part, ROUTING.lost())), host.nowMs());
                return;
            }
            Request request = passage.request();
            request.forward(
                    broker,
                    (error, offset) ->
                            lane.onResponse(passage, part, Optional.of(response(request, error, offset)), host.nowMs()),
                    () -> lane.onLost(passage, part, host.nowMs()));
        }

        @Override
        public void respond(Request request, Optional<ApiMessage> reply) {
            reply.map(ProduceResponseData.class::cast).ifPresent(response -> {
                returned.onResponse(body(request), response);
                PartitionProduceResponse result =
                        ROUTING.responseItems(response).get(0).data();
                request.respond(Errors.forCode(result.errorCode()), result.baseOffset());
            });
        }

        @Override
        public void awaitChange() {
            if (!awaitsChange) {
                awaitsChange = true;
                host.soon(() -> {
                    awaitsChange = false;
                    lane.onChange(host.nowMs());
                });
            }
        }

        @Override
        public boolean hold(long bytes) {
            return true;
        }

        @Override
        public void release(long bytes) {}
    }
}
