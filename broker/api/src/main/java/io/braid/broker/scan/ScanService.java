package io.braid.broker.scan;

import io.braid.broker.access.Authorizer;
import io.braid.broker.access.Caller;
import io.braid.broker.fetch.FetchBudget;
import io.braid.broker.fetch.FetchLimits;
import io.braid.broker.handler.MetadataSource;
import io.braid.broker.handler.ReadQuota;
import io.braid.broker.handler.ResponseBudget;
import io.braid.broker.handler.TrafficListener;
import io.braid.broker.pattern.ScanPattern;
import io.braid.broker.shard.ShardAccess;
import io.braid.broker.shard.read.CommittedLog;
import io.braid.broker.shard.read.ShardSnapshots;
import io.braid.broker.shard.retention.ExpiryKeys;
import io.braid.broker.view.SkippedRecords;
import io.braid.image.TopicImage;
import io.braid.image.config.TopicScope;
import io.braid.protocol.network.RequestContext;
import io.braid.protocol.scan.RangeSet;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.ResourceType;

/**
 * The components that the scans of all connections share. Thread-safe.
 *
 * @param readers runs reads that may block on disk
 * @param budget limits unsent records, together with those of ordinary fetches
 * @param quotas returns the quota of the client that sent a request
 */
public record ScanService(
        ShardAccess shards,
        MetadataSource metadata,
        Authorizer authorizer,
        Executor readers,
        FetchLimits limits,
        FetchBudget budget,
        ResponseBudget responses,
        Function<RequestContext, ReadQuota> quotas,
        TrafficListener traffic,
        ExpiryKeys expiryKeys,
        SkippedRecords skipped) {

    /** Passes a shard's committed log to a function on the shard thread. Fails unless this broker is its settled leader. */
    <T> CompletableFuture<T> capture(int shardId, BiFunction<ShardSnapshots, CommittedLog, T> read) {
        CompletableFuture<T> result = new CompletableFuture<>();
        shards.read(
                shardId,
                (shard, removal) -> shard.committedLog(Long.MAX_VALUE, null)
                        .ifPresent(log -> result.complete(read.apply(shard, log))),
                () -> result.completeExceptionally(Errors.NOT_LEADER_OR_FOLLOWER.exception()));
        return result;
    }

    /** Returns the reason why a client cannot scan partitions of a topic, or NONE. */
    Errors check(Caller caller, Optional<TopicImage> found, RangeSet partitions) {
        if (found.isEmpty()) {
            return Errors.UNKNOWN_TOPIC_ID;
        }
        TopicImage topic = found.get();
        if (!authorizer.allowsOnTopic(caller, AclOperation.READ, topic.name())) {
            return Errors.TOPIC_AUTHORIZATION_FAILED;
        }
        if (!topic.storesUserRecords()) {
            return Errors.UNSUPPORTED_FOR_MESSAGE_FORMAT;
        }
        if (metadata.image().erasures().blocksReads(topic)) {
            return Errors.OFFSET_NOT_AVAILABLE;
        }
        // The client may know of partitions that this broker's metadata lacks, and must not skip their batches.
        return partitions.end() > topic.partitionCount() ? Errors.UNKNOWN_TOPIC_OR_PARTITION : Errors.NONE;
    }

    /** Returns the reason why a client cannot scan a pattern, or NONE. A scan that skipped a topic could never return to it. */
    Errors check(Caller caller, Optional<ScanPattern> pattern) {
        if (pattern.isEmpty()) {
            return Errors.UNSUPPORTED_FOR_MESSAGE_FORMAT;
        }
        String prefix = pattern.get().prefix();
        if (!authorizer.allowsOnPrefix(caller, AclOperation.READ, ResourceType.TOPIC, prefix)) {
            return Errors.TOPIC_AUTHORIZATION_FAILED;
        }
        return metadata.image().erasures().blocksReadsIn(TopicScope.prefix(prefix))
                ? Errors.OFFSET_NOT_AVAILABLE
                : Errors.NONE;
    }
}
