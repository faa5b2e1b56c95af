package io.braid.broker.shard.retention;

import io.braid.broker.shard.component.ComponentHost;
import io.braid.broker.shard.component.ShardComponent;
import io.braid.image.ClusterImage;
import io.braid.log.disk.SegmentDeletedException;
import io.braid.log.retention.ExpiryMarks;
import io.braid.log.table.TableReader;
import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.kafka.common.Uuid;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the topics that were deleted before this broker became a shard's leader, but still have data. Clients cannot see
 * such data, so the sweep checks one slice per second, and does not compete with them after a start or a failover.
 * It starts again if a full disk has prevented a deletion, and repeats a slice that it could not read.
 *
 * <p>Owned by the shard thread; slices are read in the background.
 */
public final class DeletedTopicSweep extends ShardComponent<ComponentHost> {
    static final int TOPICS_PER_SLICE = 2_000;
    static final long PAUSE_MS = 1_000;
    static final long RETRY_MS = 10_000;

    private static final Logger LOG = LoggerFactory.getLogger(DeletedTopicSweep.class);

    /** The next slice of the sweep that started with a leader epoch, and the metadata version of that election. */
    private record Slice(int leaderEpoch, long minVersion, Uuid from, long dueMs) {}

    /** Null unless the sweep is pausing. */
    private Slice next;

    private long electionVersion;
    private int slicesInFlight;

    private final ShardDeletions deletions;

    public DeletedTopicSweep(ComponentHost host, ShardDeletions deletions) {
        super(host);
        this.deletions = deletions;
    }

    /** Starts a sweep before the epoch's first append. The image must show this broker as the leader. */
    public void start(ClusterImage image) {
        electionVersion = image.version();
        next = null;
        if (host.leaderEpoch() >= 0 && log.partitions().size() > 0) {
            read(image, new Slice(host.leaderEpoch(), image.version(), Uuid.ZERO_UUID, 0));
        }
    }

    public void tick(long nowMs) {
        if (next == null && slicesInFlight == 0 && host.leaderEpoch() >= 0 && deletions.takeDeferred()) {
            next = new Slice(host.leaderEpoch(), electionVersion, Uuid.ZERO_UUID, nowMs + RETRY_MS);
        }
        if (next == null || nowMs < next.dueMs() || next.leaderEpoch() != host.leaderEpoch()) {
            return;
        }
        // The runs may have gained topics since the election, so its image is too old.
        ClusterImage image = context.image();
        if (image.version() >= next.minVersion()) {
            Slice slice = next;
            next = null;
            read(image, slice);
        }
    }

    private void read(ClusterImage image, Slice slice) {
        TableReader table;
        try {
            table = log.tableSnapshot().reader();
        } catch (SegmentDeletedException e) {
            return; // the log is closed
        }
        slicesInFlight++;
        context.background().execute(() -> {
            Set<Uuid> missing = new LinkedHashSet<>();
            Consumer<Uuid> check = topic -> {
                if (!image.hasTopic(topic) && !ExpiryMarks.isReserved(topic)) {
                    missing.add(topic);
                }
            };
            try (table) {
                if (slice.from().equals(Uuid.ZERO_UUID)) {
                    table.forEachCachedTopic(check);
                }
                table.forEachStoredTopic(slice.from(), TOPICS_PER_SLICE, check)
                        .ifPresent(rest -> host.submit(nowMs -> pause(slice, rest, nowMs + PAUSE_MS)));
            } catch (IOException e) {
                LOG.warn("event=deleted_topic_scan_failed shard={}", host.shardId(), e);
                host.submit(nowMs -> pause(slice, slice.from(), nowMs + RETRY_MS));
            } finally {
                host.submit(nowMs -> slicesInFlight--);
            }
            if (!missing.isEmpty()) {
                host.submit(nowMs -> deletions.deleteTopics(missing.iterator(), nowMs));
            }
        });
    }

    private void pause(Slice done, Uuid rest, long dueMs) {
        if (done.leaderEpoch() == host.leaderEpoch()) {
            next = new Slice(done.leaderEpoch(), done.minVersion(), rest, dueMs);
        }
    }
}
