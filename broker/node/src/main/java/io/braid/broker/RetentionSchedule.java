package io.braid.broker;

import io.braid.broker.config.TopicSettingsCache;
import io.braid.broker.handler.Scheduler;
import io.braid.broker.shard.retention.ExpiryKeys;
import io.braid.image.ClusterImage;
import io.braid.log.retention.RetentionPolicy;
import io.braid.protocol.runtime.NodeRuntime;
import java.util.function.BiConsumer;
import java.util.function.IntPredicate;
import java.util.function.Supplier;

/**
 * Starts each shard's retention check once per interval. The shards take turns, so that their checks and the resulting
 * merges do not compete with producers all at once. As in Kafka, no check runs right after the start: tests of
 * applications often write old timestamps to a new broker. Owned by the timer thread.
 */
final class RetentionSchedule {
    private static final int MAX_TURNS = 16;
    private static final long MIN_TURN_MS = 1000;

    private final BiConsumer<RetentionPolicy, IntPredicate> check;
    private final Supplier<ClusterImage> images;
    private TopicRetention policy;
    private long ticks;

    /** @param check starts the check of the shards whose ids match */
    RetentionSchedule(
            NodeRuntime runtime,
            BiConsumer<RetentionPolicy, IntPredicate> check,
            Supplier<ClusterImage> images,
            TopicSettingsCache settings,
            ExpiryKeys expiryKeys) {
        this.check = check;
        this.images = images;
        this.policy = new TopicRetention(runtime, images.get(), settings, expiryKeys);
    }

    void start(Scheduler timers, long intervalMs) {
        int turns = (int) Math.max(1, Math.min(MAX_TURNS, intervalMs / MIN_TURN_MS));
        timers.every(intervalMs / turns, () -> {
            if (++ticks >= turns) {
                long turn = ticks % turns;
                policy = policy.updatedTo(images.get());
                check.accept(policy, shardId -> Math.floorMod(shardId, turns) == turn);
            }
        });
    }
}
