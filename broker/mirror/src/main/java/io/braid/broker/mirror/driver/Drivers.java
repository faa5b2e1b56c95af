package io.braid.broker.mirror.driver;

import io.braid.broker.handler.MetadataSource;
import io.braid.broker.link.MirrorActivity;
import io.braid.broker.mirror.source.PermittedLogins;
import io.braid.broker.mirror.sync.LinkSync;
import io.braid.image.BrokerImage;
import io.braid.image.ClusterImage;
import io.braid.image.MirrorLink;
import io.braid.protocol.runtime.NodeRuntime;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts and stops the drivers of the links that the metadata assigns to this broker. Two brokers may briefly drive the
 * same link; the controller rejects the outdated commands. Thread-safe. The thread starts with the first link.
 */
public final class Drivers implements AutoCloseable {
    public static final int NO_DRIVER = -1;

    private static final Logger LOG = LoggerFactory.getLogger(Drivers.class);
    private static final long POLL_MS = 100;

    /**
     * The parts of the broker that drivers use.
     *
     * @param syncs starts the synchronization of a link
     * @param quietMs {@code mirror.promotion.quiet.ms}
     */
    public record Node(
            int nodeId,
            MetadataSource metadata,
            Function<MirrorLink, LinkSync> syncs,
            PermittedLogins logins,
            CopyEnds copyEnds,
            UnsettledCopies unsettled,
            long quietMs,
            Activities activities) {
        NodeRuntime runtime() {
            return metadata.runtime();
        }
    }

    private final Node node;
    private final ScheduledThreadPoolExecutor thread;
    /** Changed only by the driver thread. */
    private final Map<Uuid, LinkDriver> drivers = new ConcurrentHashMap<>();

    private final AtomicBoolean woken = new AtomicBoolean();
    private volatile boolean used;
    private volatile boolean closed;
    /** Whether a timed poll is scheduled. Owned by the driver thread. */
    private boolean ticking;

    public Drivers(Node node) {
        this.node = node;
        this.thread = NodeRuntime.discarding(node.runtime().scheduler("braid-mirror-driver"));
    }

    /** Returns the running broker that drives a link. It changes only if that broker stops or another one starts. */
    public static int driverOf(MirrorLink link, ClusterImage image) {
        return image.brokers().stream()
                .filter(broker -> !broker.fenced())
                .map(BrokerImage::id)
                .max(Comparator.comparingLong(
                        id -> new SplittableRandom(link.id().getLeastSignificantBits() + id).nextLong()))
                .orElse(NO_DRIVER);
    }

    public void onImage(ClusterImage image) {
        if (used || !image.mirrorLinks().isEmpty()) {
            used = true;
            wake();
        }
    }

    /** Returns the driver's part of a link's status, which is idle unless this broker drives the link. */
    public MirrorActivity activity(MirrorLink link) {
        LinkDriver driver = drivers.get(link.id());
        return driver == null ? MirrorActivity.IDLE : driver.activity();
    }

    private void wake() {
        if (woken.compareAndSet(false, true)) {
            thread.execute(this::poll);
        }
    }

    private void poll() {
        woken.set(false);
        ClusterImage image = closed ? ClusterImage.EMPTY : node.metadata().image();
        Map<Uuid, MirrorLink> mine = image.mirrorLinks().stream()
                .filter(link -> driverOf(link, image) == node.nodeId())
                .collect(Collectors.toMap(MirrorLink::id, link -> link));
        for (Uuid id : List.copyOf(drivers.keySet())) {
            if (!mine.containsKey(id)) {
                drivers.remove(id).close();
            }
        }
        boolean busy = false;
        for (MirrorLink link : mine.values()) {
            try {
                busy |= drivers.computeIfAbsent(link.id(), id -> new LinkDriver(node, link, this::wake))
                        .poll(image, link, node.runtime().monotonicMs());
            } catch (RuntimeException e) {
                LOG.error("event=mirror_driver_failed link={}", link.name(), e);
                Optional.ofNullable(drivers.remove(link.id())).ifPresent(LinkDriver::close);
                tickAfter(10 * POLL_MS);
            }
        }
        if (busy) {
            tickAfter(POLL_MS);
        }
    }

    private void tickAfter(long delayMs) {
        if (!ticking) {
            ticking = true;
            var unused = thread.schedule(
                    () -> {
                        ticking = false;
                        wake();
                    },
                    delayMs,
                    TimeUnit.MILLISECONDS);
        }
    }

    /** Stops the drivers. */
    @Override
    public void close() {
        closed = true;
        if (used) {
            thread.execute(this::poll);
        }
        thread.shutdown();
        try {
            var unused = thread.awaitTermination(5, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
