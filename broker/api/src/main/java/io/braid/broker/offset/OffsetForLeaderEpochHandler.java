package io.braid.broker.offset;

import io.braid.broker.access.Caller;
import io.braid.broker.handler.ApiHandler;
import io.braid.log.read.EpochEnd;
import io.braid.protocol.network.RequestContext;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles OffsetForLeaderEpoch (versions 2 to 4): returns the end offset of a leader epoch, so that clients can detect
 * log truncation (KIP-101, KIP-320). Thread-safe.
 *
 * @param confirmLeader returns whether the followers of a shard confirm that this broker still leads it
 */
public record OffsetForLeaderEpochHandler(PartitionLookup lookup, IntFunction<CompletableFuture<Boolean>> confirmLeader)
        implements ApiHandler {
    private static final Logger LOG = LoggerFactory.getLogger(OffsetForLeaderEpochHandler.class);
    private static final EpochEnd UNKNOWN = new EpochEnd(-1, -1);

    @Override
    public void handle(RequestContext ctx) {
        OffsetForLeaderEpochRequestData request = (OffsetForLeaderEpochRequestData) ctx.body();
        List<PartitionLookup.RequestedPartition<Integer>> requested = new ArrayList<>();
        for (OffsetForLeaderEpochRequestData.OffsetForLeaderTopic topic : request.topics()) {
            for (OffsetForLeaderEpochRequestData.OffsetForLeaderPartition p : topic.partitions()) {
                requested.add(new PartitionLookup.RequestedPartition<>(
                        topic.topic(), p.partition(), p.currentLeaderEpoch(), p.leaderEpoch()));
            }
        }
        lookup.snapshot(
                requested, Caller.of(ctx), AclOperation.DESCRIBE, ctx.confined(() -> confirmAndReply(ctx, requested)));
    }

    /**
     * A client with a later epoch than this leader's may have read from a successor that this broker does not know yet.
     * It resets its position if the epoch is undefined, so the followers must first confirm this leader.
     */
    private void confirmAndReply(RequestContext ctx, List<PartitionLookup.RequestedPartition<Integer>> requested) {
        List<PartitionLookup.RequestedPartition<Integer>> ahead = requested.stream()
                .filter(a -> a.error == Errors.NONE && a.snapshot.leads() && a.request > a.snapshot.leaderEpoch())
                .toList();
        Map<Integer, CompletableFuture<Boolean>> confirmed = new HashMap<>();
        ahead.forEach(a -> confirmed.computeIfAbsent(a.shardId(), confirmLeader::apply));
        Runnable reply = ctx.confined(() -> {
            ahead.stream()
                    .filter(a -> !confirmed.get(a.shardId()).join())
                    .forEach(a -> a.error = Errors.NOT_LEADER_OR_FOLLOWER);
            ctx.reply(response(requested));
        });
        if (ahead.isEmpty()) {
            reply.run();
        } else {
            // The response may read from the disk, which a shard thread must not do.
            var unused = CompletableFuture.allOf(confirmed.values().toArray(CompletableFuture<?>[]::new))
                    .thenRunAsync(reply, lookup.readers());
        }
    }

    private static OffsetForLeaderEpochResponseData response(
            List<PartitionLookup.RequestedPartition<Integer>> requested) {
        OffsetForLeaderEpochResponseData response = new OffsetForLeaderEpochResponseData();
        var found = PartitionLookup.map(requested, OffsetForLeaderEpochHandler::partition)
                .iterator();
        for (PartitionLookup.RequestedPartition<Integer> a : requested) {
            OffsetForLeaderEpochResponseData.OffsetForLeaderTopicResult topic =
                    response.topics().find(a.topic);
            if (topic == null) {
                topic = new OffsetForLeaderEpochResponseData.OffsetForLeaderTopicResult().setTopic(a.topic);
                response.topics().add(topic);
            }
            topic.partitions().add(found.next());
        }
        return response;
    }

    private static OffsetForLeaderEpochResponseData.EpochEndOffset partition(
            PartitionLookup.RequestedPartition<Integer> a) {
        EpochEnd end = UNKNOWN;
        if (a.error == Errors.NONE && !a.snapshot.leads()) {
            a.error = Errors.NOT_LEADER_OR_FOLLOWER; // The partition's new home may have a later epoch.
        } else if (a.error == Errors.NONE) {
            try {
                end = a.request < 0 ? UNKNOWN : a.snapshot.endOfEpoch(a.request).orElse(UNKNOWN);
            } catch (IOException | RuntimeException e) {
                // The client retries indefinitely and cannot consume the partition until this succeeds.
                LOG.error(
                        "event=epoch_lookup_failed topic={} partition={} epoch={}",
                        a.topic,
                        a.partition(),
                        a.request,
                        e);
                a.error = Errors.KAFKA_STORAGE_ERROR;
            }
        }
        return new OffsetForLeaderEpochResponseData.EpochEndOffset()
                .setPartition(a.partition())
                .setErrorCode(a.error.code())
                .setLeaderEpoch(end.leaderEpoch())
                .setEndOffset(end.endOffset());
    }
}
