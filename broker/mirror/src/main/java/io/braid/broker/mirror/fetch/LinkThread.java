package io.braid.broker.mirror.fetch;

import io.braid.broker.link.MirrorActivity;
import io.braid.broker.mirror.source.SourceConnector;
import io.braid.broker.mirror.source.SourceSettings;
import io.braid.broker.peer.UnsettledCopiesRequest;
import io.braid.image.ClusterImage;
import io.braid.image.MirrorLink;
import io.braid.protocol.network.LargeFrames;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.util.concurrent.Future;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The thread of one link, on which even a blocked name lookup or login delays nothing else. It replaces the link's fetcher
 * when the source settings change, and publishes the status. Its methods are thread-safe.
 */
@SuppressWarnings("FutureReturnValueIgnored") // tick() catches its failures
final class LinkThread {

    private static final Logger LOG = LoggerFactory.getLogger(LinkThread.class);
    private static final long TICK_MS = 200;
    private static final long RESTART_NS = TimeUnit.SECONDS.toNanos(2);

    private final Fetchers.Node node;
    private final Uuid linkId;
    private final LargeFrames largeResponses;
    private final CopyTotals totals = new CopyTotals();
    private final EventLoopGroup group;
    private final EventLoop loop;
    private volatile MirrorActivity progress = MirrorActivity.UNKNOWN;
    private volatile boolean closed;

    // Owned by the loop.
    private LinkFetcher fetcher;
    private long startedNs;

    LinkThread(Fetchers.Node node, Uuid linkId, LargeFrames largeResponses) {
        this.node = node;
        this.linkId = linkId;
        this.largeResponses = largeResponses;
        this.startedNs = node.runtime().nowNs() - RESTART_NS;
        this.group = node.runtime().eventLoops("braid-mirror-fetch", 1);
        this.loop = group.next();
        loop.scheduleWithFixedDelay(this::tick, 0, TICK_MS, TimeUnit.MILLISECONDS);
    }

    private void tick() {
        ClusterImage image = node.metadata().image();
        MirrorLink link = image.mirrorLink(linkId).orElse(null);
        if (link == null || closed) {
            return;
        }
        try {
            if (fetcher != null && !fetcher.serves(link)) {
                stopFetcher();
            }
            if (fetcher == null && node.runtime().nowNs() - startedNs >= RESTART_NS) {
                startedNs = node.runtime().nowNs();
                SourceSettings settings = node.logins().settingsOf(link.source());
                SourceConnector connector =
                        new SourceConnector(node.runtime(), link.name(), settings, loop, largeResponses);
                fetcher = new LinkFetcher(node, connector, totals, image, link);
            }
            if (fetcher != null) {
                publish(link, fetcher.tick());
            }
        } catch (RuntimeException e) {
            var copied = new MirrorActivity.Totals(0, 0, 0, 0, 0, totals.records(), totals.bytes(), false);
            publish(link, MirrorActivity.of(copied, SourceConnector.describe(e), List.of()));
        }
    }

    private void publish(MirrorLink link, MirrorActivity latest) {
        if (progress.errors().isEmpty() && !latest.errors().isEmpty()) {
            LOG.warn(
                    "event=mirror_source_unreachable link={} reason=\"{}\"",
                    link.name(),
                    latest.errors().get(0));
        } else if (!progress.errors().isEmpty() && latest.errors().isEmpty()) {
            LOG.info("event=mirror_source_reachable link={}", link.name());
        }
        progress = latest;
    }

    private void stopFetcher() {
        if (fetcher != null) {
            fetcher.close();
        }
        fetcher = null;
    }

    /** Implements {@link Fetchers#active}. */
    void listActive(UnsettledCopiesRequest request, CompletableFuture<List<TopicPartition>> response) {
        loop.execute(() -> {
            if (fetcher != null) {
                fetcher.listActive(request, response);
            } else if (!request.confirm()) {
                response.complete(List.of());
            }
        });
    }

    MirrorActivity progress() {
        return progress;
    }

    /** Stops the thread without waiting for it. */
    Future<?> close() {
        closed = true;
        loop.execute(this::stopFetcher);
        return group.shutdownGracefully(0, 1, TimeUnit.SECONDS);
    }
}
