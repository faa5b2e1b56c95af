package io.braid.broker.produce;

import io.braid.broker.access.Caller;
import io.braid.broker.handler.ApiHandler;
import io.braid.broker.handler.PartitionLeaderHints;
import io.braid.broker.handler.ResponseMemory;
import io.braid.broker.peer.DeadLetterRequest;
import io.braid.protocol.AppendCondition;
import io.braid.protocol.MetadataVersionTag;
import io.braid.protocol.TaggedValues;
import io.braid.protocol.keys.KeyCondition;
import io.braid.protocol.keys.KeyRequirement;
import io.braid.protocol.network.RequestContext;
import io.braid.protocol.records.CommandId;
import io.braid.protocol.stream.LeaderEpochTag;
import io.netty.util.concurrent.EventExecutor;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.Errors;

/**
 * Adapts Produce requests to {@link Appends}. Supports versions 3 to 13; versions 0 to 2 are advertised but rejected
 * (KAFKA-18659).
 *
 * <p>Thread-safe. The batches are slices of the request's frame, which is retained until the response.
 */
public final class ProduceHandler implements ApiHandler {
    private static final short ACKS_ALL = -1;
    private static final short FIRST_VERSION_WITH_BATCHES = 3;
    private static final short FIRST_VERSION_WITH_ZSTD = 7;
    private static final short FIRST_FLEXIBLE_VERSION = 9;
    private static final short FIRST_VERSION_WITH_HINTS = 10;
    /** From this version, a write adds its partition to the transaction (KIP-890). */
    private static final short FIRST_VERSION_WITHOUT_ANNOUNCEMENT = 12;

    private static final short FIRST_VERSION_WITH_IDS = 13;

    private final Appends appends;

    public ProduceHandler(Appends appends) {
        this.appends = appends;
    }

    @Override
    public void handle(RequestContext ctx) {
        AppendCall call = new Call(this, ctx, Caller.of(ctx), options(ctx));
        ProduceQueue queue = ctx.connection().get(ProduceQueue.class).orElse(null);
        if (queue != null && queue.isBusy()) {
            queue.add(ctx.confined(() -> appends.start(call)));
        } else {
            appends.start(call);
        }
    }

    private static AppendCall.Options options(RequestContext ctx) {
        ProduceRequestData request = (ProduceRequestData) ctx.body();
        Errors error = Errors.NONE;
        if (ctx.apiVersion() < FIRST_VERSION_WITH_BATCHES) {
            error = Errors.UNSUPPORTED_VERSION;
        } else if (request.acks() < ACKS_ALL || request.acks() > 1) {
            error = Errors.INVALID_REQUIRED_ACKS;
        }
        DeadLetterRequest letters =
                ctx.connection().get(DeadLetterRequest.class).orElse(null);
        return new AppendCall.Options(
                error,
                request.acks() == ACKS_ALL,
                request.timeoutMs(),
                request.transactionalId(),
                ctx.apiVersion() >= FIRST_VERSION_WITH_ZSTD,
                ctx.apiVersion() < FIRST_VERSION_WITHOUT_ANNOUNCEMENT,
                letters == null ? DeadLetterRequest.NO_COPIES : letters.copiedVersion());
    }

    private record Call(ProduceHandler handler, RequestContext ctx, Caller caller, Options options)
            implements AppendCall {
        @Override
        public EventExecutor loop() {
            return ctx.connection().eventLoop();
        }

        @Override
        public long receivedNs() {
            return ctx.receivedNs();
        }

        @Override
        public int sizeBytes() {
            return ctx.sizeBytes();
        }

        @Override
        public List<TopicProduce> topics() {
            ProduceRequestData request = (ProduceRequestData) ctx.body();
            List<TopicProduce> topics = new ArrayList<>(request.topicData().size());
            for (ProduceRequestData.TopicProduceData sent : request.topicData()) {
                List<PartitionProduce> partitions =
                        new ArrayList<>(sent.partitionData().size());
                for (ProduceRequestData.PartitionProduceData data : sent.partitionData()) {
                    partitions.add(new PartitionProduce(data, ctx.isForwarded()));
                }
                topics.add(
                        ctx.apiVersion() >= FIRST_VERSION_WITH_IDS
                                ? TopicProduce.withId(sent.topicId(), partitions)
                                : TopicProduce.withName(sent.name(), partitions));
            }
            return topics;
        }

        @Override
        public ProduceQueue queue() {
            return ProduceQueue.of(ctx.connection());
        }

        @Override
        public ResponseMemory memory() {
            return ResponseMemory.attach(ctx, handler.appends.responses());
        }

        @Override
        public void complete(List<TopicProduce> topics) {
            handler.respond(ctx, topics);
        }

        @Override
        public void fail(Throwable cause) {
            ctx.fail(cause);
        }

        @Override
        public String toString() {
            return ctx.connection().toString();
        }
    }

    private void respond(RequestContext ctx, List<TopicProduce> topics) {
        if (TopicProduce.anyPartition(topics, p -> p.error() == Errors.NETWORK_EXCEPTION)) {
            // Given an error response, clients would ask this isolated broker for the new leader, which it does not
            // know.
            ctx.close("this broker is cut off from the cluster");
            return;
        }
        if (((ProduceRequestData) ctx.body()).acks() == 0) {
            completeWithoutAcks(ctx, topics);
            return;
        }
        ProduceResponseData response = new ProduceResponseData();
        for (TopicProduce topic : topics) {
            ProduceResponseData.TopicProduceResponse responded = new ProduceResponseData.TopicProduceResponse();
            if (topic.isNamedById()) {
                responded.setTopicId(topic.id());
            } else {
                responded.setName(topic.name());
            }
            for (PartitionProduce p : topic.partitions()) {
                responded.partitionResponses().add(partition(ctx, response, topic.id(), p));
            }
            response.responses().add(responded);
        }
        if (ctx.apiVersion() >= FIRST_FLEXIBLE_VERSION) {
            MetadataVersionTag.add(response, appends.image().version());
        }
        ctx.reply(response);
    }

    /** Sends no response. As in Kafka, an error closes the connection so that the producer notices. */
    private static void completeWithoutAcks(RequestContext ctx, List<TopicProduce> topics) {
        for (TopicProduce topic : topics) {
            for (PartitionProduce p : topic.partitions()) {
                if (p.error() != Errors.NONE) {
                    ctx.close("produce with acks=0 failed: topic=" + topic.name() + " partition=" + p.partition()
                            + " error=" + p.error());
                    return;
                }
            }
        }
        ctx.replyNothing();
    }

    private ProduceResponseData.PartitionProduceResponse partition(
            RequestContext ctx, ProduceResponseData response, Uuid topicId, PartitionProduce p) {
        ProduceResponseData.PartitionProduceResponse reply = new ProduceResponseData.PartitionProduceResponse()
                .setIndex(p.partition())
                .setErrorCode(p.error().code())
                .setBaseOffset(-1)
                .setLogAppendTimeMs(-1)
                .setLogStartOffset(p.logStartOffset());
        if (p.error() == Errors.NONE) {
            reply.setBaseOffset(p.append().baseOffset())
                    .setLogAppendTimeMs(p.append().logAppendTimeMs());
            if (ctx.apiVersion() >= FIRST_FLEXIBLE_VERSION) {
                p.originalTimestampMs().ifPresent(ms -> TaggedValues.addLong(reply, CommandId.ORIGINAL_TAG, ms));
            }
        } else {
            reply.setErrorMessage(p.message());
            if (p.actualEnd() >= 0 && ctx.apiVersion() >= AppendCondition.FIRST_VERSION) {
                AppendCondition.addEndOffset(reply, p.actualEnd());
                if (p.storedDigest() >= 0) {
                    TaggedValues.addInt(reply, CommandId.DIGEST_TAG, p.storedDigest());
                }
            }
            for (CheckedBatch.BadRecord bad : p.badRecords()) {
                reply.recordErrors()
                        .add(new ProduceResponseData.BatchIndexAndErrorMessage()
                                .setBatchIndex(bad.index())
                                .setBatchIndexErrorMessage(bad.message()));
            }
        }
        if (p.streamStatus() != null && ctx.apiVersion() >= FIRST_FLEXIBLE_VERSION) {
            p.streamStatus().addTo(reply);
        }
        p.version().ifPresent(version -> KeyCondition.addVersion(reply, version));
        KeyRequirement.addUnmet(reply, p.unmet());
        int epoch = p.reportedEpoch(appends.image());
        if (epoch >= 0) {
            LeaderEpochTag.add(reply, epoch);
        }
        if (ctx.apiVersion() >= FIRST_VERSION_WITH_HINTS && PartitionLeaderHints.isStale(p.error())) {
            PartitionLeaderHints.of(appends.image(), topicId, p.partition(), ctx)
                    .ifPresent(hint -> {
                        reply.currentLeader().setLeaderId(hint.leaderId()).setLeaderEpoch(hint.leaderEpoch());
                        if (response.nodeEndpoints().find(hint.leaderId()) == null) {
                            response.nodeEndpoints()
                                    .add(new ProduceResponseData.NodeEndpoint()
                                            .setNodeId(hint.leaderId())
                                            .setHost(hint.host())
                                            .setPort(hint.port())
                                            .setRack(hint.rack()));
                        }
                    });
        }
        return reply;
    }
}
