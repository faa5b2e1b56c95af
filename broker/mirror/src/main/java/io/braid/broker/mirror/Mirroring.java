package io.braid.broker.mirror;

import io.braid.broker.access.Authorizer;
import io.braid.broker.acl.AccessConfig;
import io.braid.broker.authentication.ScramUsers;
import io.braid.broker.component.Component;
import io.braid.broker.config.MemoryPlan;
import io.braid.broker.config.NodeConfig;
import io.braid.broker.config.TopicConfigs;
import io.braid.broker.config.TopicSettingsCache;
import io.braid.broker.config.key.ReplicationKeys;
import io.braid.broker.group.service.GroupCoordinator;
import io.braid.broker.handler.HandlerTable;
import io.braid.broker.handler.MetadataSource;
import io.braid.broker.link.MirrorActivity;
import io.braid.broker.mirror.driver.Activities;
import io.braid.broker.mirror.driver.CopyEnds;
import io.braid.broker.mirror.driver.Drivers;
import io.braid.broker.mirror.driver.LedCopies;
import io.braid.broker.mirror.driver.UnsettledCopies;
import io.braid.broker.mirror.fetch.Fetchers;
import io.braid.broker.mirror.fetch.LinkFetchLimits;
import io.braid.broker.mirror.operate.AlterMirrorHandler;
import io.braid.broker.mirror.operate.DescribeMirrorsHandler;
import io.braid.broker.mirror.operate.MirrorTopicsHandler;
import io.braid.broker.mirror.source.PermittedLogins;
import io.braid.broker.mirror.standby.BraidCatalog;
import io.braid.broker.mirror.standby.BraidChanges;
import io.braid.broker.mirror.sync.LinkSyncs;
import io.braid.broker.mirror.sync.SourceCatalog;
import io.braid.broker.mirror.sync.TopicDiscovery;
import io.braid.broker.operator.OperatorApis;
import io.braid.broker.peer.OffsetRangesRequest;
import io.braid.broker.peer.OffsetRangesResponse;
import io.braid.broker.peer.PeerHandlers;
import io.braid.broker.replication.PeerCalls;
import io.braid.broker.shard.MirrorShardAccess;
import io.braid.broker.shard.Shards;
import io.braid.broker.topic.TopicDefaults;
import io.braid.broker.view.SkippedRecords;
import io.braid.controller.PoolPolicy;
import io.braid.image.ClusterImage;
import io.braid.image.ImageChanges;
import io.braid.image.MirrorLink;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * Wires a broker's part in mirroring: the operator requests, the fetchers of the shards that it leads, and the drivers of
 * the links that it is chosen for. Starts no thread until a link exists. Thread-safe.
 */
public final class Mirroring implements Component {
    /**
     * The parts of the broker that mirroring uses.
     *
     * @param background a small pool for work that would stall an event loop
     */
    public record Node(
            NodeConfig config,
            MetadataSource metadata,
            Authorizer authorizer,
            Shards shards,
            GroupCoordinator groups,
            LinkSyncs.Queues queues,
            PeerCalls peers,
            PermittedLogins logins,
            Executor background) {
        int id() {
            return config.node().nodeId();
        }
    }

    private final Node node;
    private final LinkSyncs syncs;
    private final CopyEnds copyEnds;
    private final UnsettledCopies unsettled;
    private final Activities activities;
    private final Drivers drivers;
    private final Fetchers fetchers;

    /** @param fetchBytes the direct memory for the fetch responses of all links */
    public Mirroring(Node node, long fetchBytes, SkippedRecords skipped) {
        this.node = node;
        TopicSettingsCache settings =
                new TopicSettingsCache(new TopicConfigs(node.config().values()), node.id());
        MirrorShardAccess shards = new MirrorShardAccess(node.shards());
        fetchers = new Fetchers(new Fetchers.Node(
                node.id(),
                node.metadata(),
                shards,
                settings,
                BraidChanges::open,
                node.logins(),
                LinkFetchLimits.of(fetchBytes),
                skipped));
        copyEnds = new CopyEnds(node.id(), node.metadata(), new LedCopies(shards), node.peers());
        syncs = syncs(node, copyEnds, settings);
        unsettled = new UnsettledCopies(node.id(), node.metadata(), fetchers, shards, node.peers());
        activities = new Activities(node.id(), node.metadata(), node.peers(), this::activity);
        SourceCatalog.Factory catalogs =
                (link, source, admin) -> new BraidCatalog(node.metadata().runtime(), link, source, admin);
        drivers = new Drivers(new Drivers.Node(
                node.id(),
                node.metadata(),
                link -> syncs.start(link, catalogs, node.logins()),
                node.logins(),
                copyEnds,
                unsettled,
                node.config().values().get(ReplicationKeys.PROMOTION_QUIET_MS),
                activities));
    }

    private static LinkSyncs syncs(Node node, CopyEnds copyEnds, TopicSettingsCache settings) {
        NodeConfig config = node.config();
        AccessConfig access = AccessConfig.of(config.values());
        return new LinkSyncs(
                new LinkSyncs.Node(
                        node.id(),
                        node.metadata(),
                        node.shards(),
                        node.groups(),
                        node.queues(),
                        node.peers(),
                        node.background(),
                        MemoryPlan.schemaQuota(config.values(), ""),
                        config.values().get(ReplicationKeys.ERASE_DELAY_MS),
                        (image, link) -> Drivers.driverOf(link, image)),
                new TopicDiscovery(
                        node.id(),
                        new TopicConfigs(config.values()),
                        TopicDefaults.of(config),
                        new PoolPolicy(
                                config.quorum().shardsPerPool(), config.quorum().minBrokersForPool()),
                        node.metadata().runtime()::randomUuid),
                new LinkSyncs.Access(
                        access.enabled(),
                        access.allowsWithoutAcl(),
                        user -> ScramUsers.exists(node.metadata().image(), user)),
                copyEnds::readByIds,
                settings);
    }

    @Override
    public void addTo(HandlerTable.Builder table) {
        table.vendor(
                OperatorApis.api(OperatorApis.DESCRIBE_MIRRORS),
                new DescribeMirrorsHandler(node.metadata(), node.authorizer(), activities, node.background()));
        table.vendor(
                OperatorApis.api(OperatorApis.ALTER_MIRROR),
                new AlterMirrorHandler(node.metadata(), node.background(), node.logins()));
        table.vendor(
                OperatorApis.api(OperatorApis.MIRROR_TOPICS),
                new MirrorTopicsHandler(node.metadata(), node.authorizer(), node.background()));
    }

    @Override
    public void addTo(PeerHandlers handlers) {
        syncs.addTo(handlers);
        copyEnds.addTo(handlers);
        unsettled.addTo(handlers);
        activities.addTo(handlers);
    }

    @Override
    public void onImage(ClusterImage image, Optional<ImageChanges> changes) {
        fetchers.onImage(image);
        drivers.onImage(image);
    }

    /** Queries the leaders of any partitions of this cluster. Blocks. */
    public List<OffsetRangesResponse.Range> ranges(List<OffsetRangesRequest.Partition> partitions) {
        return syncs.ranges(partitions);
    }

    /** Returns the state of this broker's fetcher for a link. */
    public MirrorActivity progress(MirrorLink link) {
        return fetchers.progress(link);
    }

    /** Returns whether this broker drives a link, and some topics, group offsets or late records stay at the source. */
    public boolean syncFails(MirrorLink link) {
        return !drivers.activity(link).errors().isEmpty();
    }

    /** Returns this broker's part of a link's status. */
    private CompletableFuture<MirrorActivity> activity(MirrorLink link, int maxPartitions) {
        return CompletableFuture.completedFuture(link.finished() ? MirrorActivity.IDLE : fetchers.progress(link))
                .thenApply(progress -> progress.plus(drivers.activity(link), maxPartitions));
    }

    @Override
    public void close() {
        drivers.close();
        fetchers.close();
    }
}
