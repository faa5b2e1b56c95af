package io.braid.broker.coordinator;

import io.braid.broker.handler.Futures;
import io.braid.image.ClusterImage;
import io.braid.image.TopicImage;
import io.braid.image.placement.ShardImage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks the partitions of a coordinator's topic that this broker leads. Starts and closes a
 * {@link CoordinatorPartition} on each leadership change, and drives all of them from one timer.
 *
 * <p>Only one thread at a time may apply images; all other methods are thread-safe.
 *
 * @param <C> the core type
 * @param <R> the record type
 * @param <Q> the request type
 */
public final class CoordinatorPartitions<C extends CoordinatorCore<R, Q>, R, Q extends CoordinatorRequest>
        implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(CoordinatorPartitions.class);

    /**
     * Creates the runtime of a partition. It receives the topic because the topic may be deleted and recreated.
     *
     * @param <C> the core type
     * @param <R> the record type
     * @param <Q> the request type
     */
    @FunctionalInterface
    public interface Factory<C extends CoordinatorCore<R, Q>, R, Q extends CoordinatorRequest> {
        CoordinatorPartition<C, R, Q> create(TopicImage topic, int partition);
    }

    private final String topicName;
    private final int nodeId;
    private final Supplier<ClusterImage> image;
    private final Factory<C, R, Q> factory;
    private final Map<Integer, CoordinatorPartition<C, R, Q>> led = new ConcurrentHashMap<>();
    private final ThreadTimer timer;
    private final DeadlineTimer deadlines;
    /** The shard of each led partition. It changes when a pinned shard of the queue state is created or removed. */
    private final Map<Integer, Integer> shardIds = new HashMap<>();

    private Uuid topicId = Uuid.ZERO_UUID;

    /** @param timer closed together with this object */
    public CoordinatorPartitions(
            String topicName, ThreadTimer timer, int nodeId, Supplier<ClusterImage> image, Factory<C, R, Q> factory) {
        this.topicName = topicName;
        this.timer = timer;
        this.deadlines = new DeadlineTimer(timer, this::poll);
        this.nodeId = nodeId;
        this.image = image;
        this.factory = factory;
    }

    /** Returns the latest metadata image. */
    public ClusterImage image() {
        return image.get();
    }

    /** Applies a metadata image that the shards have already applied. Must not be called concurrently. */
    public void apply(ClusterImage now) {
        Optional<TopicImage> topic = now.topic(topicName);
        Uuid id = topic.map(TopicImage::id).orElse(Uuid.ZERO_UUID);
        if (!id.equals(topicId)) {
            led.keySet().forEach(this::drop);
            topicId = id;
        }
        for (int p = 0; topic.isPresent() && p < topic.get().partitionCount(); p++) {
            ShardImage shard = now.shardOf(topic.get(), p);
            if (shard.leader() != nodeId || shardIds.getOrDefault(p, shard.id()) != shard.id()) {
                drop(p);
            }
            if (shard.leader() == nodeId
                    && !led.containsKey(p)) { // keep the loaded state if only the leader epoch changed
                CoordinatorPartition<C, R, Q> created = factory.create(topic.get(), p);
                created.useTimer(deadlines::runBy);
                led.put(p, created);
                shardIds.put(p, shard.id());
                created.start();
            }
        }
    }

    /** Runs an action on each partition that this broker leads. */
    public void forEach(Consumer<CoordinatorPartition<C, R, Q>> action) {
        led.values().forEach(action);
    }

    /** Returns the number of partitions that this broker leads. */
    public int count() {
        return led.size();
    }

    /** Returns the partition if this broker leads it. */
    public Optional<CoordinatorPartition<C, R, Q>> get(int partition) {
        return Optional.ofNullable(led.get(partition));
    }

    private void drop(int partition) {
        CoordinatorPartition<C, R, Q> removed = led.remove(partition);
        if (removed != null) {
            removed.close();
        }
    }

    /** Routes a request to the partition of its key, or rejects it. */
    public void submit(Q request) {
        ClusterImage now = image.get();
        Optional<TopicImage> topic = now.topic(topicName);
        if (topic.isEmpty()) {
            request.reject(Errors.NOT_COORDINATOR);
            return;
        }
        int partition = CoordinatorTopic.partitionOf(request.key(), topic.get());
        CoordinatorPartition<C, R, Q> leading = led.get(partition);
        if (leading != null) {
            leading.submit(request);
        } else {
            boolean soon = now.shardOf(topic.get(), partition).leader() == nodeId;
            request.reject(soon ? Errors.COORDINATOR_LOAD_IN_PROGRESS : Errors.NOT_COORDINATOR);
        }
    }

    /** Submits the request that {@code request} creates for a reply, and returns its response. */
    public <T> CompletableFuture<T> call(Function<Reply<T>, Q> request) {
        CompletableFuture<T> response = new CompletableFuture<>();
        submit(request.apply(Reply.completing(response)));
        return response;
    }

    /**
     * Returns whether the listings of all brokers together miss a partition, because it has no leader or does not fit in this broker's
     * memory.
     */
    public boolean isListingPartial() {
        ClusterImage now = image.get();
        return led.values().stream().anyMatch(CoordinatorPartition::isTooLarge)
                || partitionsLedBy(now, ShardImage.NO_LEADER).findAny().isPresent();
    }

    private IntStream partitionsLedBy(ClusterImage now, int leader) {
        return now.topic(topicName).stream()
                .flatMapToInt(topic -> IntStream.range(0, topic.partitionCount())
                        .filter(partition -> now.shardOf(topic, partition).leader() == leader));
    }

    /** Like {@link #inspectAll}, for a response that cannot be marked as {@linkplain #isListingPartial partial}. */
    public <T> CompletableFuture<List<T>> inspectComplete(Function<C, List<T>> query) {
        return isListingPartial()
                ? CompletableFuture.failedFuture(Errors.COORDINATOR_NOT_AVAILABLE.exception())
                : inspectAll(query);
    }

    /** Queries the core of every partition and concatenates the results. Fails if any core is unavailable. */
    public <T> CompletableFuture<List<T>> inspectAll(Function<C, List<T>> query) {
        return inspect(false, query);
    }

    /**
     * Like {@link #inspectAll}, but skips partitions that do not fit in memory, so that an operator can still list the
     * other partitions' state and delete some of it.
     */
    public <T> CompletableFuture<List<T>> inspectFitting(Function<C, List<T>> query) {
        return inspect(true, query);
    }

    private <T> CompletableFuture<List<T>> inspect(boolean omitTooLarge, Function<C, List<T>> query) {
        if (!partitionsLedBy(image.get(), nodeId).allMatch(led::containsKey)) {
            return CompletableFuture.failedFuture(Errors.COORDINATOR_LOAD_IN_PROGRESS.exception());
        }
        List<CompletableFuture<List<T>>> parts = new ArrayList<>();
        for (CoordinatorPartition<C, R, Q> one : led.values()) {
            CompletableFuture<List<T>> part = new CompletableFuture<>();
            one.inspect(omitTooLarge, core -> part.complete(query.apply(core)), error -> {
                if (error == Errors.NOT_COORDINATOR) {
                    part.complete(List.of()); // the partition has just moved to another broker
                } else {
                    part.completeExceptionally(error.exception());
                }
            });
            parts.add(part);
        }
        return Futures.concat(parts);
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
                deadlines.runBy(nowMs);
            }
        });
    }
}
