package io.braid.broker.coordinator;

import io.braid.image.ClusterImage;
import io.braid.image.ShardImage;
import io.braid.image.TopicImage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The partitions of a coordinator's topic that this broker leads, each with its {@link CoordinatorPartition}, which come and go
 * with leadership; and the timer of all of them.
 *
 * <p>Images are applied by one thread at a time; everything else may be called from any thread.
 *
 * @param <C> the core
 * @param <R> its records
 * @param <Q> its requests
 */
public final class CoordinatorPartitions<C extends CoordinatorCore<R, Q>, R, Q extends CoordinatorRequest>
        implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(CoordinatorPartitions.class);
    private static final long TICK_MS = 20;

    /**
     * Makes what runs a partition; told the topic because it may be deleted and made anew.
     *
     * @param <C> the core
     * @param <R> its records
     * @param <Q> its requests
     */
    @FunctionalInterface
    public interface Maker<C extends CoordinatorCore<R, Q>, R, Q extends CoordinatorRequest> {
        CoordinatorPartition<C, R, Q> make(TopicImage topic, int partition);
    }

    private final String topicName;
    private final int nodeId;
    private final Supplier<ClusterImage> image;
    private final Maker<C, R, Q> maker;
    private final Map<Integer, CoordinatorPartition<C, R, Q>> led = new ConcurrentHashMap<>();
    private final CoordinatorTimer timer;
    private Uuid topicId = Uuid.ZERO_UUID;

    /** @param timer closed with this */
    public CoordinatorPartitions(
            String topicName, CoordinatorTimer timer, int nodeId, Supplier<ClusterImage> image, Maker<C, R, Q> maker) {
        this.topicName = topicName;
        this.timer = timer;
        this.nodeId = nodeId;
        this.image = image;
        this.maker = maker;
        timer.every(TICK_MS, this::poll);
    }

    /** The newest. */
    public ClusterImage image() {
        return image.get();
    }

    // ---- leadership

    /** Follows an image that the shards have applied. One caller at a time. */
    public void apply(ClusterImage now) {
        Optional<TopicImage> topic = now.topic(topicName);
        Uuid id = topic.map(TopicImage::id).orElse(Uuid.ZERO_UUID);
        if (!id.equals(topicId)) {
            led.keySet().forEach(this::drop);
            topicId = id;
        }
        for (int p = 0; topic.isPresent() && p < topic.get().partitionCount(); p++) {
            ShardImage shard = now.shardOf(topic.get(), p);
            if (shard.leader() != nodeId) {
                drop(p);
            } else if (!led.containsKey(p)) { // who leads on in another epoch has the same log
                CoordinatorPartition<C, R, Q> made = maker.make(topic.get(), p);
                led.put(p, made);
                made.start();
            }
        }
    }

    /** Tells each partition that is here something. */
    public void forEach(Consumer<CoordinatorPartition<C, R, Q>> told) {
        led.values().forEach(told);
    }

    /** How many are here. */
    public int count() {
        return led.size();
    }

    /** The partition of that number, if it is here. */
    public Optional<CoordinatorPartition<C, R, Q>> get(int partition) {
        return Optional.ofNullable(led.get(partition));
    }

    private void drop(int partition) {
        CoordinatorPartition<C, R, Q> gone = led.remove(partition);
        if (gone != null) {
            gone.close();
        }
    }

    // ---- requests

    /** Hands a request to the partition of its key, or refuses it. */
    public void submit(Q request) {
        ClusterImage now = image.get();
        Optional<TopicImage> topic = now.topic(topicName);
        if (topic.isEmpty()) {
            request.refuse(Errors.NOT_COORDINATOR);
            return;
        }
        int partition = CoordinatorTopic.partitionOf(request.key(), topic.get());
        CoordinatorPartition<C, R, Q> here = led.get(partition);
        if (here != null) {
            here.submit(request);
        } else {
            boolean soon = now.shardOf(topic.get(), partition).leader() == nodeId;
            request.refuse(soon ? Errors.COORDINATOR_LOAD_IN_PROGRESS : Errors.NOT_COORDINATOR);
        }
    }

    /** Looks at every partition's core and joins what is found; fails if one of them cannot be looked at. */
    public <T> CompletableFuture<List<T>> inspectAll(Function<C, List<T>> look) {
        return inspect(false, look);
    }

    /** As {@link #inspectAll}, but omits partitions that do not fit in memory, so that an operator can find state to delete. */
    public <T> CompletableFuture<List<T>> inspectFitting(Function<C, List<T>> look) {
        return inspect(true, look);
    }

    private <T> CompletableFuture<List<T>> inspect(boolean omitTooLarge, Function<C, List<T>> look) {
        List<CompletableFuture<List<T>>> parts = new ArrayList<>();
        for (CoordinatorPartition<C, R, Q> one : led.values()) {
            CompletableFuture<List<T>> part = new CompletableFuture<>();
            one.inspect(omitTooLarge, core -> part.complete(look.apply(core)), error -> {
                if (error == Errors.NOT_COORDINATOR) {
                    part.complete(List.of()); // it has just gone elsewhere
                } else {
                    part.completeExceptionally(error.exception());
                }
            });
            parts.add(part);
        }
        return CompletableFuture.allOf(parts.toArray(CompletableFuture[]::new))
                .thenApply(done ->
                        parts.stream().flatMap(part -> part.join().stream()).toList());
    }

    @Override
    public void close() {
        timer.close();
        led.keySet().forEach(this::drop);
    }

    private void poll(long nowMs) {
        led.forEach((partition, one) -> {
            try {
                one.poll(nowMs);
            } catch (RuntimeException e) {
                LOG.error("event=coordinator_timer_failed topic={} partition={}", topicName, partition, e);
            }
        });
    }
}
