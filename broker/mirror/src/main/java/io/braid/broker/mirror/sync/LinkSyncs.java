package io.braid.broker.mirror.sync;

import io.braid.broker.config.TopicSettingsCache;
import io.braid.broker.group.service.GroupCoordinator;
import io.braid.broker.handler.MetadataSource;
import io.braid.broker.mirror.source.PermittedLogins;
import io.braid.broker.peer.OffsetRangesRequest;
import io.braid.broker.peer.OffsetRangesResponse;
import io.braid.broker.peer.PeerHandlers;
import io.braid.broker.replication.PeerCalls;
import io.braid.broker.shard.Shards;
import io.braid.controller.SchemaQuota;
import io.braid.image.ClusterImage;
import io.braid.image.MirrorLink;
import io.braid.protocol.runtime.NodeRuntime;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import java.util.function.ToIntBiFunction;

/** A broker's part in synchronization: it serves other drivers, and starts the links that it drives. Thread-safe. */
public record LinkSyncs(
        Node node, TopicDiscovery discovery, Access access, CopyContents.Ends ends, TopicSettingsCache settings) {
    /** This cluster's queues. */
    @FunctionalInterface
    public interface Queues {
        /** Returns the start offsets of a share group. Fails if a shard is unavailable. */
        CompletableFuture<Map<OffsetRangesRequest.Partition, Long>> startOffsets(String groupId);
    }

    /**
     * The dependencies that the node provides.
     *
     * @param background reads the state of partitions that are not cached
     * @param drivers returns the id of the broker that drives a link
     */
    public record Node(
            int nodeId,
            MetadataSource metadata,
            Shards shards,
            GroupCoordinator groups,
            Queues queues,
            PeerCalls peers,
            Executor background,
            SchemaQuota schemaQuota,
            long eraseDelayMs,
            ToIntBiFunction<ClusterImage, MirrorLink> drivers) {
        NodeRuntime runtime() {
            return metadata.runtime();
        }
    }

    /**
     * This cluster's access control.
     *
     * @param enforced whether the cluster has an authorizer
     * @param allowsWithoutAcl {@code allow.everyone.if.no.acl.found}
     * @param hasUser tests whether a SCRAM user exists
     */
    public record Access(boolean enforced, boolean allowsWithoutAcl, Predicate<String> hasUser) {}

    public void addTo(PeerHandlers handlers) {
        new ClusterOffsets(node).addTo(handlers);
    }

    /** Queries the leaders of any partitions of this cluster. Blocks. */
    public List<OffsetRangesResponse.Range> ranges(List<OffsetRangesRequest.Partition> partitions) {
        return new ClusterOffsets(node).ranges(partitions);
    }

    /** Starts the synchronization of a link that this broker drives. */
    public LinkSync start(MirrorLink link, SourceCatalog.Factory catalogs, PermittedLogins logins) {
        LocalLink local = new LocalLink(link.id(), node.metadata());
        return LinkSync.start(node.runtime(), link.name(), new SyncRounds(local, this, catalogs, logins));
    }
}
