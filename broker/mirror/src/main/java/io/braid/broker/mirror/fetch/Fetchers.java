package io.braid.broker.mirror.fetch;

import io.braid.broker.config.TopicSettingsCache;
import io.braid.broker.handler.MetadataSource;
import io.braid.broker.link.MirrorActivity;
import io.braid.broker.mirror.source.PermittedLogins;
import io.braid.broker.mirror.source.SourceChanges;
import io.braid.broker.peer.UnsettledCopiesRequest;
import io.braid.broker.shard.MirrorShardAccess;
import io.braid.broker.view.SkippedRecords;
import io.braid.image.ClusterImage;
import io.braid.image.MirrorLink;
import io.braid.protocol.network.LargeFrames;
import io.braid.protocol.runtime.NodeRuntime;
import io.netty.util.concurrent.Future;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;

/** Runs a fetcher for each link that has topics left to copy. Starts no thread without one. Thread-safe. */
public final class Fetchers implements AutoCloseable {

    private static final long CLOSE_TIMEOUT_MS = 2_000;
    private static final long CONFIRM_TIMEOUT_MS = 10_000;

    /** The parts of the broker that fetchers use. */
    public record Node(
            int brokerId,
            MetadataSource metadata,
            MirrorShardAccess shards,
            TopicSettingsCache settings,
            SourceChanges.Factory feeds,
            PermittedLogins logins,
            LinkFetchLimits limits,
            SkippedRecords skipped) {
        NodeRuntime runtime() {
            return metadata.runtime();
        }
    }

    private final Node node;
    private final LargeFrames largeResponses;
    private final Map<Uuid, LinkThread> threads = new ConcurrentHashMap<>();
    private boolean closed;

    public Fetchers(Node node) {
        this.node = node;
        this.largeResponses = new LargeFrames(node.limits().largeResponseBytes());
    }

    /** Starts and stops the threads of links. Does not block. */
    public synchronized void onImage(ClusterImage image) {
        if (closed) {
            return;
        }
        for (Uuid id : List.copyOf(threads.keySet())) {
            if (image.mirrorLink(id).filter(link -> !link.finished()).isEmpty()) {
                var unused = threads.remove(id).close();
            }
        }
        for (MirrorLink link : image.mirrorLinks()) {
            if (!link.finished()) {
                threads.computeIfAbsent(link.id(), id -> new LinkThread(node, id, largeResponses));
            }
        }
    }

    /** Returns this broker's status of a link, which is a fraction of a second old. Does not block. */
    public MirrorActivity progress(MirrorLink link) {
        LinkThread thread = threads.get(link.id());
        if (thread != null) {
            return thread.progress();
        }
        return link.finished() ? MirrorActivity.IDLE : MirrorActivity.UNKNOWN;
    }

    /** Returns the partitions of a request's scope that this broker is fetching. Times out if a requested confirmation does not arrive. */
    public CompletableFuture<List<TopicPartition>> active(UnsettledCopiesRequest request) {
        CompletableFuture<List<TopicPartition>> response = new CompletableFuture<>();
        Optional.ofNullable(threads.get(request.linkId())).ifPresent(thread -> thread.listActive(request, response));
        return node.runtime().orTimeout(response, CONFIRM_TIMEOUT_MS);
    }

    @Override
    public synchronized void close() {
        closed = true;
        List<Future<?>> stopping =
                threads.values().stream().<Future<?>>map(LinkThread::close).toList();
        threads.clear();
        stopping.forEach(thread -> thread.awaitUninterruptibly(CLOSE_TIMEOUT_MS));
    }
}
