package io.braid.broker.mirror.fetch;

import io.braid.broker.mirror.source.SourceChanges;
import io.braid.broker.mirror.source.SourceConnector;
import io.braid.image.ClusterImage;
import io.braid.image.MirrorLink;
import io.braid.image.TopicImage;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.function.ObjIntConsumer;
import org.apache.kafka.common.errors.AuthorizationException;

/**
 * Names the partitions that should become active: those that the source's feed reports and those of new local topics.
 * Without a feed, it sweeps all partitions, and repeats that as long as they do not fit into the active set. Owned by the
 * link's thread.
 */
final class FetchCandidates {

    /** Beyond this many new topics, listing the partitions that have data is cheaper than checking each. */
    private static final int MAX_NEW_TOPICS = 2_000;

    private static final long RETRY_MS = 1_000;
    private static final long RESCAN_INTERVAL_MS = 1_000;
    /** The time after which a sweep that must repeat looks for a feed again. */
    private static final long FEED_RETRY_MS = 300_000;

    private final LinkFetcher link;
    private final SourceConnector connector;
    private final SourceChanges.Factory feeds;
    private final TopicSweep sweep = new TopicSweep();
    private final ArrayDeque<SourceChanges.Change> changes = new ArrayDeque<>();

    private SourceChanges feed;
    private boolean opened;
    private long openedMs;
    private boolean requesting;
    private long retryAtMs;
    private String error = "";

    /** Whether partitions may have been missed, so that another scan must follow the current one. */
    private boolean rescan;

    private boolean scanning = true;
    private long scanStartMs;
    /** The time up to which all changes have been received; they may still be queued. */
    private long receivedMs;

    private long currentMs;
    private boolean scanned;

    FetchCandidates(LinkFetcher link, SourceConnector connector, SourceChanges.Factory feeds) {
        this.link = link;
        this.connector = connector;
        this.feeds = feeds;
        this.currentMs = link.nowMs();
    }

    /** Notes a topic that is new here, or that has new partitions or may be copied again. */
    void onTopic(String name) {
        if (sweep.queuedTopics() < MAX_NEW_TOPICS) {
            sweep.add(name);
        } else {
            rescan = true;
        }
    }

    /** Notes that the broker has gained partitions whose state is unknown. */
    void onShardGained() {
        rescan = true;
        scanned = false;
    }

    /** Notes that a partition has left the active set. */
    void onEvicted(boolean caughtUp) {
        rescan |= feed == null || !caughtUp;
    }

    /** Passes up to {@code limit} candidates to the visitor, and requests more. Returns whether more are ready. */
    boolean poll(ClusterImage image, MirrorLink of, int limit, ObjIntConsumer<TopicImage> visitor) {
        long nowMs = link.nowMs();
        int left = limit;
        for (; left > 0 && !changes.isEmpty(); left--) {
            SourceChanges.Change change = changes.remove();
            image.topic(change.topic())
                    .filter(topic -> change.partition() >= 0 && change.partition() < topic.partitionCount())
                    .ifPresent(topic -> visitor.accept(topic, change.partition()));
        }
        sweep.advance(image, of::mirrors, left, visitor);
        if (changes.isEmpty() && sweep.isDone() && opened) {
            onDrained(of, nowMs);
        }
        if (changes.isEmpty() && !requesting && nowMs >= retryAtMs) {
            if (!opened) {
                open(of, nowMs);
            } else if (feed != null) {
                pollFeed(nowMs);
            }
        }
        return !changes.isEmpty() || !sweep.isDone();
    }

    private void onDrained(MirrorLink of, long nowMs) {
        scanning &= feed != null && receivedMs < scanStartMs;
        if (scanning) {
            return;
        }
        scanned |= !rescan || feed == null;
        currentMs = Math.max(currentMs, rescan ? scanStartMs : feed == null ? nowMs : receivedMs);
        if (rescan && !requesting && nowMs - scanStartMs >= RESCAN_INTERVAL_MS) {
            if (feed != null || nowMs - openedMs >= FEED_RETRY_MS) {
                close();
            } else {
                startScan(of.prefixes(), nowMs);
            }
        }
    }

    private void startScan(List<String> prefixes, long nowMs) {
        rescan = false;
        scanning = true;
        scanStartMs = nowMs;
        if (feed == null) {
            sweep.startAll(prefixes);
        }
    }

    private void open(MirrorLink of, long nowMs) {
        requesting = true;
        link.then(feeds.open(connector, of), late -> late.ifPresent(SourceChanges::close), (found, failure) -> {
            if (succeeded(failure)) {
                onOpened(found, of, nowMs);
            }
        });
    }

    private void onOpened(Optional<SourceChanges> found, MirrorLink of, long nowMs) {
        feed = found.orElse(null);
        opened = true;
        openedMs = nowMs;
        receivedMs = 0;
        startScan(of.prefixes(), nowMs);
    }

    private void pollFeed(long nowMs) {
        requesting = true;
        link.then(feed.poll(), (page, failure) -> {
            if (succeeded(failure)) {
                changes.addAll(page.changes());
                receivedMs = page.current() ? nowMs : receivedMs;
            } else if ((failure instanceof CompletionException ? failure.getCause() : failure)
                    instanceof AuthorizationException) {
                close();
            }
        });
    }

    private boolean succeeded(Throwable failure) {
        requesting = false;
        error = failure == null ? "" : SourceConnector.describe(failure);
        retryAtMs = failure == null ? 0 : link.nowMs() + RETRY_MS;
        link.wake();
        return failure == null;
    }

    boolean hasFeed() {
        return feed != null;
    }

    /** Returns whether every partition has been considered since the broker last gained a shard. */
    boolean scanned() {
        return scanned;
    }

    /** Returns the time at which no partition outside the active set had lag. */
    long currentMs() {
        return currentMs;
    }

    /** Returns whether a feed has confirmed, after the given time, that no partition outside the active set has lag. */
    boolean confirmedAfter(long timeMs) {
        return feed != null && !scanning && !rescan && changes.isEmpty() && sweep.isDone() && receivedMs > timeMs;
    }

    String error() {
        return error;
    }

    /** Closes the feed. The next poll opens it again. */
    void close() {
        if (feed != null) {
            feed.close();
        }
        feed = null;
        opened = false;
    }
}
