package io.braid.broker;

import io.braid.broker.acl.AccessConfig;
import io.braid.broker.component.Component;
import io.braid.broker.config.QueueSettingsCache;
import io.braid.broker.config.TopicSettings;
import io.braid.broker.config.key.ShareGroupKeys;
import io.braid.broker.coordinator.CoordinatorLog;
import io.braid.broker.coordinator.ThreadTimer;
import io.braid.broker.fetch.FetchHandler;
import io.braid.broker.handler.HandlerTable;
import io.braid.broker.handler.MetadataSource;
import io.braid.broker.handler.Scheduler;
import io.braid.broker.peer.PeerHandlers;
import io.braid.broker.produce.ProduceHandler;
import io.braid.broker.queue.QueueService;
import io.braid.broker.queue.admin.ClusterQueues;
import io.braid.broker.queue.admin.QueueCensus;
import io.braid.broker.queue.admin.QueueOperations;
import io.braid.broker.queue.deadletter.DeadLetterAccess;
import io.braid.broker.queue.deadletter.DeadLetterPolicy;
import io.braid.broker.queue.deadletter.DeadLetterProducer;
import io.braid.broker.queue.offsets.ShareOffsetHandlers;
import io.braid.broker.queue.read.QueueRetention;
import io.braid.broker.queue.session.ShareFetchHandler;
import io.braid.broker.queue.session.ShareLimits;
import io.braid.broker.queue.session.ShareServices;
import io.braid.broker.quota.DelegatedWrites;
import io.braid.broker.resource.ClientMemory;
import io.braid.broker.share.QueueStateTopic;
import io.braid.image.ClusterImage;
import io.braid.image.ImageChanges;
import io.braid.image.RetentionPause;
import io.braid.image.TopicImage;
import io.braid.protocol.network.SharedBudget;
import java.util.Optional;

/** Wires the components of queues: delivery, share sessions, dead letters and administration. Thread-safe after construction. */
final class QueueRole implements Component {
    private final BrokerContext node;
    private final CoordinatorRole coordinators;
    private final DeadLetterProducer deadLetters;
    private final QueueService service;
    private final ClusterQueues cluster;
    private final ShareFetchHandler shares;

    QueueRole(BrokerContext node, DataRole data, CoordinatorRole coordinators) {
        this.node = node;
        this.coordinators = coordinators;
        MetadataSource metadata = node.metadata();
        QueueStateTopic stateTopic = coordinators.queueState();
        FetchHandler fetch = data.fetch(); // Share fetches use its limits, budgets and caches.
        deadLetters = new DeadLetterProducer(
                node.id(),
                metadata,
                new DeadLetterPolicy(node.config(), metadata),
                new DeadLetterAccess(
                        metadata::image,
                        AccessConfig.of(node.values()).enabled(),
                        node.authorizer(),
                        new DelegatedWrites(data.quotas())),
                coordinators.producerIds(),
                node.peers(),
                new ProduceHandler(data.appends().forDeadLetters()));
        QueueSettingsCache settings = new QueueSettingsCache(node.values());
        service = new QueueService(new QueueService.Node(
                node.id(),
                metadata::image,
                this::stateLog,
                node.shards(),
                fetch.topicNames(),
                node.pools().coldReads(),
                new ThreadTimer(node.runtime(), "braid-queues"),
                coordinators.memory(),
                settings::of,
                this::retention,
                deadLetters,
                node.metrics().queues(),
                node.metrics().queues()));
        data.holdRecordsFor(service::holds);
        cluster = new ClusterQueues(node.id(), metadata, node.peers(), service);
        SharedBudget slots = new SharedBudget(
                ShareGroupKeys.MAX_SHARE_SESSIONS.name(),
                node.values().get(ShareGroupKeys.MAX_SHARE_SESSIONS),
                ClientMemory.isPerUser(node.config()));
        ShareServices services = new ShareServices(
                service,
                stateTopic.subscriptions()::ensure,
                metadata::image,
                group -> settings.of(metadata.image(), group).lockDurationMs(),
                node.authorizer(),
                data.quotas()::readQuota,
                node.metrics().traffic(),
                new ShareLimits(slots, fetch.limits(), fetch.budget()));
        shares = new ShareFetchHandler(services, () -> {
            var unused = stateTopic.ensure();
        });
    }

    private CoordinatorLog stateLog(TopicImage topic, int partition) {
        return node.coordinatorLog(topic, partition, node::stateDurability);
    }

    private QueueRetention retention(TopicImage topic) {
        TopicSettings settings = node.settings(topic);
        return settings.delete() && !RetentionPause.covers(node.metadata().image(), topic)
                ? new QueueRetention(
                        settings.retentionMs(),
                        settings.retentionBytes(),
                        settings.compact(),
                        !settings.retentionChosen())
                : new QueueRetention(-1, -1, settings.compact(), false);
    }

    @Override
    public void addTo(HandlerTable.Builder table) {
        shares.addTo(table);
        new QueueOperations(
                        node.metadata(),
                        node.authorizer(),
                        cluster,
                        node.pools().background())
                .addTo(table);
        new ShareOffsetHandlers(
                        coordinators.groups(),
                        cluster,
                        coordinators.queueState(),
                        node.metadata(),
                        node.authorizer(),
                        node.pools().background())
                .addTo(table);
    }

    @Override
    public void addTo(PeerHandlers peerHandlers) {
        deadLetters.addTo(peerHandlers);
        cluster.addTo(peerHandlers);
    }

    @Override
    public void monitor(Scheduler scheduler) {
        node.metrics().queues().watchSessions(shares::sessions);
        new QueueCensus(node.id(), node.metadata(), service, node.pools().background())
                .schedule(scheduler, node.metrics().queues()::onCensus);
    }

    @Override
    public void onImage(ClusterImage image, Optional<ImageChanges> changes) {
        service.apply(image);
    }

    QueueService service() {
        return service;
    }

    ShareFetchHandler shares() {
        return shares;
    }

    @Override
    public void close() {
        service.close();
    }
}
