package io.braid.broker.group.service;

import io.braid.broker.coordinator.CheckpointPass;
import io.braid.broker.coordinator.CoordinatorLog;
import io.braid.broker.coordinator.MemoryAccount;
import io.braid.broker.coordinator.ReplicaRecords;
import io.braid.broker.group.GroupRequest;
import io.braid.broker.group.OffsetStore;
import io.braid.broker.group.decision.GroupCore;
import io.braid.broker.group.decision.RecordCodec;
import io.braid.broker.group.record.GroupRecord;
import io.braid.broker.group.store.CheckpointSchedule;
import io.braid.broker.group.store.OffsetFileLease;
import io.braid.broker.group.store.OffsetFiles;
import io.braid.broker.group.store.OffsetStorage;
import io.braid.image.ClusterImage;
import io.braid.image.TopicImage;
import io.braid.image.placement.ShardImage;
import io.braid.protocol.limit.RetryDelay;
import io.braid.protocol.runtime.NodeRuntime;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BiFunction;
import org.apache.kafka.common.Uuid;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Keeps a recent checkpoint of each large partition of {@code __consumer_offsets} that this broker follows in sync, so that
 * a failover replays few records. A dedicated thread runs one {@link CheckpointPass} at a time. Only one thread at a time
 * may call {@link #apply}.
 */
final class FollowerCheckpoints implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(FollowerCheckpoints.class);
    private static final long MIN_RETRY_MS = 500;
    private static final long MAX_RETRY_MS = 60_000;
    private static final long CLOSE_TIMEOUT_MS = 5_000;

    /** A change of any field makes a partition's schedule obsolete. */
    private record Key(Uuid topicId, int shardId) {}

    private final GroupService.Node node;
    private final OffsetStorage storage;
    private final RecordCodec codec;
    private final BiFunction<MemoryAccount, OffsetStore, GroupCore> cores;
    private final BiFunction<TopicImage, Integer, OffsetFileLease> leases;
    private final ScheduledThreadPoolExecutor thread;
    private final Map<Integer, Follower> followers = new ConcurrentHashMap<>();

    FollowerCheckpoints(
            GroupService.Node node,
            RecordCodec codec,
            BiFunction<MemoryAccount, OffsetStore, GroupCore> cores,
            BiFunction<TopicImage, Integer, OffsetFileLease> leases) {
        this.node = node;
        this.storage = node.storage().forFollowers();
        this.codec = codec;
        this.cores = cores;
        this.leases = leases;
        this.thread = NodeRuntime.discarding(node.metadata().runtime().scheduler("braid-offset-checkpoints"));
    }

    /** Starts and stops following. Must precede the load of a new leader, whose lease a pass could otherwise revoke. */
    void apply(ClusterImage image, Optional<TopicImage> topic) {
        Map<Integer, Key> wanted =
                topic.map(offsets -> followed(image, offsets)).orElse(Map.of());
        followers.forEach((partition, follower) -> {
            if (!follower.key.equals(wanted.get(partition))) {
                followers.remove(partition).stop();
            }
        });
        wanted.forEach((partition, key) -> {
            if (!followers.containsKey(partition)) {
                Follower follower = new Follower(key, topic.orElseThrow(), partition);
                followers.put(partition, follower);
                follower.checkAfter(MIN_RETRY_MS);
            }
        });
    }

    private Map<Integer, Key> followed(ClusterImage image, TopicImage topic) {
        Map<Integer, Key> keys = new HashMap<>();
        for (int partition = 0; partition < topic.partitionCount(); partition++) {
            ShardImage shard = image.shardOf(topic, partition);
            if (shard.leader() != node.nodeId()
                    && shard.leader() != ShardImage.NO_LEADER
                    && shard.isr().contains(node.nodeId())) {
                keys.put(partition, new Key(topic.id(), shard.id()));
            }
        }
        return keys;
    }

    /** Waits for the running pass to stop. An interrupt would close the files that it shares with the shard. */
    @Override
    public void close() {
        thread.shutdown();
        followers.values().forEach(Follower::stop);
        try {
            thread.awaitTermination(CLOSE_TIMEOUT_MS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** One followed partition. Owned by the dedicated thread, except for {@link #stop}. */
    private final class Follower {
        private final Key key;
        private final TopicImage topic;
        private final int partition;
        private final CoordinatorLog log;

        /** Orders the acquisition of a lease with {@link #stop}. */
        private final ReentrantLock leasing = new ReentrantLock();

        private OffsetFileLease lease;
        private volatile boolean stopped;

        // Null while the state of the files is unknown.
        private CheckpointSchedule schedule;
        private final RetryDelay backoff = new RetryDelay(MIN_RETRY_MS, MAX_RETRY_MS);

        Follower(Key key, TopicImage topic, int partition) {
            this.key = key;
            this.topic = topic;
            this.partition = partition;
            this.log = node.logs().apply(topic, partition);
        }

        void stop() {
            leasing.lock();
            try {
                stopped = true;
                if (lease != null) {
                    lease.revoke();
                }
            } finally {
                leasing.unlock();
            }
        }

        void checkAfter(long ms) {
            var unused = thread.schedule(this::check, ms, TimeUnit.MILLISECONDS);
        }

        private void check() {
            try {
                ReplicaRecords records = records();
                if (schedule == null) {
                    schedule = new CheckpointSchedule(
                            storage.limits().checkpointRecords(),
                            acquire().readCheckpoint().isPresent());
                }
                if (schedule.isDue(records)) {
                    schedule.onPassed(pass(records.highWatermark()), records);
                }
                backoff.reset();
                checkAfter(schedule.nextCheckMs(records));
            } catch (IOException | RuntimeException e) {
                if (!stopped) {
                    onFailed(e);
                }
            }
        }

        private void onFailed(Exception reason) {
            long retryMs = backoff.next();
            // The log is briefly unreadable after an election, a merge or a snapshot.
            boolean expected = reason instanceof IOException && retryMs < MAX_RETRY_MS;
            LOG.atLevel(expected ? Level.DEBUG : Level.WARN)
                    .setCause(reason)
                    .log(
                            "event=follower_checkpoint_failed partition={} retry_ms={}"
                                    + " action=\"check the disk; meanwhile, a failover to this broker replays more records\"",
                            partition,
                            retryMs);
            schedule = null;
            checkAfter(retryMs);
        }

        private CheckpointPass.Result pass(long endOffset) throws IOException {
            OffsetFiles files = acquire();
            CheckpointPass.Result result = new CheckpointPass<GroupRecord, GroupRequest>(
                            this::records,
                            codec,
                            node.memory(),
                            account -> cores.apply(account, new OffsetStore(storage, files)),
                            node.metadata().image())
                    .run(endOffset);
            if (result.checkpoint().isEmpty()) {
                files.deleteRunsExcept(Set.of());
            }
            LOG.debug(
                    "event=follower_checkpoint partition={} offset={} declined={}",
                    partition,
                    endOffset,
                    result.declined());
            return result;
        }

        private ReplicaRecords records() throws IOException {
            requireFollowing();
            return log.replica();
        }

        private OffsetFiles acquire() throws IOException {
            leasing.lock();
            try {
                requireFollowing();
                lease = leases.apply(topic, partition);
                return lease;
            } finally {
                leasing.unlock();
            }
        }

        private void requireFollowing() throws IOException {
            if (stopped) {
                throw new IOException("this broker no longer follows the partition");
            }
        }
    }
}
