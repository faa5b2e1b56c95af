package io.braid.broker.move;

import io.braid.controller.MoveStep;
import io.braid.image.ClusterImage;
import io.braid.image.CopyKey;
import io.braid.image.TopicImage;
import io.braid.image.placement.Location;
import io.braid.image.placement.Relocation;
import io.braid.protocol.limit.LogLimiter;
import io.braid.protocol.limit.RetryDelay;
import java.util.concurrent.CompletableFuture;
import java.util.function.ObjLongConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Work of a shard's leader on one copy, with one asynchronous step at a time. Owned by the shard thread. */
abstract class MoveTask {
    private static final Logger LOG = LoggerFactory.getLogger(MoveTask.class);
    private static final long MIN_BACKOFF_MS = 20;
    private static final long MAX_BACKOFF_MS = 2_000;
    private static final long WARNING_INTERVAL_MS = 30_000;

    final MoveHost host;
    final MoveEnvironment environment;
    final CopyKey key;
    final int partition;
    final int leaderEpoch;

    /** Identifies the step in flight, or is null. */
    private Object awaited;

    private final RetryDelay backoff = new RetryDelay(MIN_BACKOFF_MS, MAX_BACKOFF_MS);
    private final LogLimiter warnings = new LogLimiter(WARNING_INTERVAL_MS);
    private long retryAtMs;

    MoveTask(MoveHost host, MoveEnvironment environment, CopyKey key, int partition, int leaderEpoch) {
        this.host = host;
        this.environment = environment;
        this.key = key;
        this.partition = partition;
        this.leaderEpoch = leaderEpoch;
    }

    /** Returns whether the metadata still calls for this task. */
    abstract boolean isWanted(Relocation relocation);

    /** Starts the next step if one is due. */
    abstract void poll(long nowMs);

    final boolean isWantedIn(ClusterImage image) {
        return host.leaderEpoch() == leaderEpoch
                && key.relocationIn(image).filter(this::isWanted).isPresent();
    }

    /** Ignores the result of the step in flight, and undoes the task's effects on the shard. */
    void stop() {
        awaited = null;
    }

    final boolean isDue(long nowMs) {
        return awaited == null && nowMs >= retryAtMs;
    }

    /** Returns whether the task has been waiting for so long that others should not queue behind it. */
    final boolean isStalled() {
        return backoff.isAtMax();
    }

    final Location location() {
        return key.locationIn(host.shardId());
    }

    /** Returns the copy's row, or -1 if it has none. A row number is valid only within one step. */
    final int row() {
        return host.replica().find(key.topicId(), key.storedAs());
    }

    /** Continues with a future's value. After a failure, {@link #poll} continues instead. */
    @SuppressWarnings("ReferenceEquality")
    final <T> void after(CompletableFuture<T> future, ObjLongConsumer<T> next) {
        Object step = new Object();
        awaited = step;
        host.then(future, (result, nowMs) -> {
            if (awaited != step || !isWantedIn(environment.image())) {
                return;
            }
            awaited = null;
            if (result.failure() == null) {
                next.accept(result.value(), nowMs);
            } else {
                backOff(result.failure().toString(), nowMs);
            }
        });
    }

    /** Submits a step that ends this task once the image shows it. */
    final void submit(MoveStep.Action action) {
        after(
                environment.submit(new MoveStep(key.topicId(), partition, action)),
                (ignored, nowMs) -> backOff("the metadata does not show " + action, nowMs));
    }

    final void onProgress() {
        backoff.reset();
    }

    final void backOff(String reason, long nowMs) {
        if (backoff.last() == 0) {
            warnings.postpone(nowMs);
        } else if (warnings.tryAcquire(nowMs)) {
            LOG.warn(
                    "event=partition_move_waiting topic={} partition={} shard={} reason=\"{}\"",
                    topicName(),
                    partition,
                    host.shardId(),
                    reason);
        }
        retryAtMs = nowMs + backoff.next();
    }

    final String topicName() {
        return environment.image().topic(key.topicId()).map(TopicImage::name).orElse("");
    }
}
