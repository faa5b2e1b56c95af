package io.braid.broker;

import io.braid.broker.config.NodeConfig;
import io.braid.broker.handler.MetadataSource;
import io.braid.broker.handler.Scheduler;
import io.braid.broker.http.cluster.RecentTraffic;
import io.braid.broker.metrics.HealthChecks;
import io.braid.broker.metrics.MirrorMetrics;
import io.braid.broker.metrics.NodeGauges;
import io.braid.broker.metrics.NodeMetrics;
import io.braid.broker.mirror.source.LinkProgress;
import io.braid.broker.queue.admin.QueueCensus;
import io.braid.broker.quota.QuotaLevel;
import io.braid.broker.shard.Shards;
import io.braid.image.MirrorLink;
import io.braid.image.TopicImage;
import io.braid.protocol.network.SharedBudget;
import java.nio.file.Path;
import java.util.List;

/** Connects the broker's components to the node's metrics: binds the gauges and samples periodically. */
final class BrokerMetrics {
    private static final long CENSUS_INTERVAL_MS = 10_000;
    private static final long TRAFFIC_INTERVAL_MS = 10_000;
    private static final long MIRROR_INTERVAL_MS = 2_000;

    private final NodeMetrics metrics;
    private final MetadataSource metadata;
    private final NodeHandlers handlers;
    private final QueueCensus queues;
    private long publishedNs = System.nanoTime(); // owned by the timer thread

    BrokerMetrics(
            NodeConfig config, NodeMetrics metrics, MetadataSource metadata, Shards shards, NodeHandlers handlers) {
        this.metrics = metrics;
        this.metadata = metadata;
        this.handlers = handlers;
        this.queues = new QueueCensus(
                config.node().nodeId(), metadata, handlers.queues().service(), handlers.background());
        NodeGauges gauges = metrics.gauges();
        for (int i = 0; i < shards.threadCount(); i++) {
            int thread = i;
            gauges.bind(NodeGauges.Labeled.SHARD_THREAD_QUEUE, Integer.toString(i), () -> shards.queueDepth(thread));
        }
        gauges.bind(NodeGauges.Labeled.PURGATORY, "fetch", handlers::waitingFetches);
        gauges.bind(NodeGauges.Labeled.PURGATORY, "produce", handlers::waitingProduces);
        gauges.bind(NodeGauges.Labeled.PURGATORY, "watch", handlers::waitingWatches);
        gauges.bind(NodeGauges.Level.FETCH_BYTES_HELD, handlers::fetchBytesHeld);
        gauges.bind(NodeGauges.Level.READER_QUEUE, handlers::readerQueue);
        gauges.bind(NodeGauges.Level.FETCH_SESSIONS, handlers::fetchSessions);
        ClientMemory clients = handlers.clients();
        gauges.bind(NodeGauges.Level.FETCH_SESSION_BYTES, clients.sessionHeap()::used);
        for (SharedBudget budget : List.of(clients.sessionSlots(), clients.sessionHeap())) {
            gauges.bindRejectedSessions(
                    budget.setting(), () -> handlers.sessionRejections().count(budget));
        }
        metrics.queues().watchSessions(handlers.queues().shares()::sessions);
        gauges.bind(NodeGauges.Level.SHARDS, () -> shards.ids().size());
        gauges.bind(NodeGauges.Level.METADATA_VERSION, () -> metadata.image().version());
        gauges.bind(NodeGauges.Level.TOPICS, () -> metadata.image().topicCount());
        new ClusterGauges(config.node().nodeId(), metadata::image).bind(gauges);
        for (Path directory : config.log().directories()) {
            Volume volume = new Volume(directory);
            gauges.bind(NodeGauges.Labeled.DISK_FREE, directory.toString(), volume::usableBytes);
            gauges.bind(NodeGauges.Labeled.DISK_SIZE, directory.toString(), volume::totalBytes);
        }
    }

    void schedule(Scheduler scheduler) {
        scheduler.every(TRAFFIC_INTERVAL_MS, this::publishTraffic);
        scheduler.every(MIRROR_INTERVAL_MS, this::publishMirrors);
        scheduler.every(RecentTraffic.STEP_MS, () -> metrics.history().sample(System.currentTimeMillis()));
        scheduler.every(HealthChecks.SAMPLE_INTERVAL_MS, handlers.health()::sample);
        queues.schedule(scheduler, metrics.queues()::onCensus);
        scheduler.every(CENSUS_INTERVAL_MS, () -> {
            var unused = handlers.groups().stats().thenAccept(metrics.groups()::onCensus);
        });
    }

    private void publishMirrors() {
        List<MirrorLink> links = metadata.image().mirrorLinks();
        metrics.mirrors().retain(links.stream().map(MirrorLink::name).toList());
        for (MirrorLink link : links) {
            LinkProgress now = handlers.mirroring().progress(link);
            MirrorMetrics.Values values = new MirrorMetrics.Values(
                    now.activePartitions(),
                    now.stoppedPartitions(),
                    now.failingPartitions(),
                    now.lagRecords(),
                    now.lagMs(),
                    now.copiedRecords(),
                    now.copiedBytes(),
                    !now.sourceError().isEmpty(),
                    link.paused(),
                    handlers.mirroring().syncFails(link));
            metrics.mirrors().report(link.name(), values);
        }
    }

    /** Publishes the traffic since the previous call. */
    private void publishTraffic() {
        long nowNs = System.nanoTime();
        metrics.traffic()
                .publish(nowNs - publishedNs, id -> metadata.image().topic(id).map(TopicImage::name));
        metrics.quotas()
                .publish(
                        nowNs - publishedNs,
                        QuotaLevel.of(metadata.image(), handlers.stored().stored()));
        publishedNs = nowNs;
    }
}
