package io.braid.simulation.scale;

import io.braid.controller.Limits;
import io.braid.image.placement.ShardImage;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** Reports how close a cluster size comes to the limits of the code and of a single machine. Stateless. */
final class Bounds {
    private static final long FEED_RECORDS = 50_000;
    private static final long RESPONSE_BYTES = 256 << 10;
    private static final long NODE_HEAP_BYTES = 1 << 30;
    private static final long SESSION_MS = 3_000;

    /**
     * One limit.
     *
     * @param usage the usage at this size, in the unit of the limit
     */
    record Bound(String name, double usage, double limit, String where) {
        double share() {
            return usage / limit;
        }
    }

    private Bounds() {}

    /** Returns the limits for the results of one cluster size, ordered by descending share used. */
    static List<Bound> of(ResultLines lines) {
        ResultLines happenings = lines.where("experiment", "happening");
        ResultLines spreads = lines.where("experiment", "spreading").where("way", "pull");
        ResultLines images = lines.where("experiment", "image");
        return Stream.of(
                        new Bound(
                                "shards per pool",
                                lines.max("shards"),
                                ShardImage.MAX_PER_POOL,
                                "`ShardImage.MAX_PER_POOL`"),
                        new Bound("brokers", lines.max("brokers"), Limits.MAX_BROKERS, "`Limits.MAX_BROKERS`"),
                        new Bound(
                                "records per event, against the feed size beyond which a lagging broker needs a snapshot",
                                happenings.max("records"),
                                FEED_RECORDS,
                                "`MetadataFeed`"),
                        new Bound(
                                "image heap bytes, against a node's default heap",
                                images.max("imageHeapBytes"),
                                NODE_HEAP_BYTES,
                                "`BRAID_HEAP`"),
                        new Bound(
                                "bytes of snapshot chunks in flight to all brokers, against a controller's default heap",
                                lines.max("brokers") * Math.min(RESPONSE_BYTES, images.max("snapshotBytes")),
                                NODE_HEAP_BYTES,
                                "`BRAID_HEAP`"),
                        new Bound(
                                "ms to send a snapshot to all brokers at 10 Gb/s, against the session timeout",
                                images.max("snapshotToAllBrokersMs"),
                                SESSION_MS,
                                "`broker.session.timeout.ms`"),
                        new Bound(
                                "controller CPU in an idle cluster, against one core",
                                lines.where("experiment", "steady").max("cpuSecondsPerSecond"),
                                1,
                                "one event loop"),
                        new Bound(
                                "ms until the slowest broker pulls an event, against the session timeout",
                                spreads.max("brokerMaxMs"),
                                SESSION_MS,
                                "`broker.session.timeout.ms`"))
                .sorted(Comparator.comparingDouble(Bound::share).reversed())
                .toList();
    }
}
