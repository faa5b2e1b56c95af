package io.braid.broker.mirror.fetch;

import io.braid.image.ClusterImage;
import io.braid.image.MirrorLink;
import io.braid.image.TopicImage;
import java.util.function.ObjIntConsumer;
import java.util.function.ToLongFunction;

/**
 * Names compacted partitions at intervals, although a feed reports no change, so that they store that they have no lag.
 * Otherwise their idle time would count as lag at the next gap. Pure; owned by the link's thread.
 */
final class Revisits {
    private static final long MIN_PAUSE_MS = 10_000;

    /** A sweep reads every topic of the link, so larger clusters sweep less often. */
    private static final int TOPICS_PER_MS = 2;

    private final TopicSweep sweep = new TopicSweep();
    private long previousStartMs;
    private long startMs;

    Revisits(long nowMs) {
        startMs = nowMs;
    }

    /** Visits up to {@code limit} partitions of the topics for which a new interval has started since the previous sweep. */
    void poll(
            ClusterImage image,
            MirrorLink link,
            ToLongFunction<TopicImage> intervalsMs,
            int limit,
            long nowMs,
            ObjIntConsumer<TopicImage> visitor) {
        if (sweep.isDone() && nowMs - startMs >= Math.max(MIN_PAUSE_MS, image.topicCount() / TOPICS_PER_MS)) {
            previousStartMs = startMs;
            startMs = nowMs;
            sweep.startAll(link.prefixes());
        }
        sweep.advance(image, topic -> link.mirrors(topic) && isDue(intervalsMs.applyAsLong(topic)), limit, visitor);
    }

    private boolean isDue(long intervalMs) {
        return startMs / intervalMs > previousStartMs / intervalMs;
    }
}
