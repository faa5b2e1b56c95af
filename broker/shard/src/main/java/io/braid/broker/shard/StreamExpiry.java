package io.braid.broker.shard;

import io.braid.broker.component.Component;
import io.braid.broker.handler.MetadataSource;
import io.braid.broker.handler.Scheduler;
import io.braid.broker.shard.append.AppendTask;
import io.braid.broker.shard.replica.ClientAppend;
import io.braid.broker.shard.replica.MetadataFence;
import io.braid.broker.shard.replica.PartitionAppend;
import io.braid.broker.shard.replica.StreamCheck;
import io.braid.controller.Command;
import io.braid.controller.CommandResult;
import io.braid.image.ClusterImage;
import io.braid.image.StreamSettings;
import io.braid.image.TopicImage;
import io.braid.log.config.Durability;
import io.braid.log.table.PartitionState;
import io.braid.log.table.StreamState;
import io.braid.log.table.TableReader;
import io.braid.log.table.TableSnapshot;
import io.braid.protocol.runtime.NodeRuntime;
import io.braid.protocol.stream.StreamChange;
import io.braid.protocol.stream.StreamStatus;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import org.apache.kafka.common.Uuid;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes the topics of the expired streams that this broker leads. Requests see an expiry immediately, so this only frees the
 * storage. A round reads snapshots, which caches no idle stream. Its thread exits while no stream can expire. Thread-safe.
 */
public final class StreamExpiry implements Component {
    private static final Logger LOG = LoggerFactory.getLogger(StreamExpiry.class);
    private static final long POLL_MS = 5_000;
    private static final long TIMEOUT_MS = 10_000;
    private static final int BATCH_SIZE = 1000;

    /** Limits the average scan rate. */
    private static final int TOPICS_PER_MS = 2;

    private final int brokerId;
    private final MetadataSource metadata;
    private final Shards shards;
    private final NodeRuntime runtime;

    private final ThreadPoolExecutor thread;
    private volatile long nextRoundMs = Long.MIN_VALUE;

    public StreamExpiry(int brokerId, MetadataSource metadata, Shards shards) {
        this.brokerId = brokerId;
        this.metadata = metadata;
        this.shards = shards;
        this.runtime = shards.runtime();

        this.thread = NodeRuntime.discarding(runtime.pool("braid-stream-expiry", 1, 10, new SynchronousQueue<>()));
    }

    @Override
    public void schedule(Scheduler scheduler) {
        scheduler.every(POLL_MS, this::poll);
    }

    private void poll() {
        long nowMs = runtime.monotonicMs();
        if (nowMs < nextRoundMs) {
            return;
        }
        ClusterImage image = metadata.image();
        nextRoundMs = nowMs + image.topicCount() / TOPICS_PER_MS;
        boolean[] any = {false};
        image.forEachTopicShape(shape -> any[0] |= expiresHere(image, shape));
        if (any[0]) {
            thread.execute(() -> round(image));
        }
    }

    private boolean expiresHere(ClusterImage image, TopicImage topic) {
        return StreamSettings.of(topic).expires()
                && topic.isWritable()
                && image.shardOf(topic, 0).leader() == brokerId;
    }

    private void round(ClusterImage image) {
        Map<Integer, List<TopicImage>> byShard = new TreeMap<>();
        image.topicsWithShape(shape -> expiresHere(image, shape))
                .takeWhile(topic -> !thread.isShutdown())
                .forEach(topic -> {
                    int shardId = topic.shardOf(0);
                    List<TopicImage> topics = byShard.computeIfAbsent(shardId, id -> new ArrayList<>());
                    topics.add(topic);
                    if (topics.size() == BATCH_SIZE) {
                        sweep(image, shardId, byShard.remove(shardId));
                    }
                });
        if (!thread.isShutdown()) {
            byShard.forEach((shardId, topics) -> sweep(image, shardId, topics));
        }
    }

    /** Confirms each expiry with a query, after which no leader renews the stream. */
    private void sweep(ClusterImage image, int shardId, List<TopicImage> topics) {
        try {
            List<PartitionAppend> queries = dueQueries(image, shardId, topics);
            if (queries.isEmpty()) {
                return;
            }
            CompletableFuture<Void> done = new CompletableFuture<>();
            shards.append(
                    shardId, new AppendTask(queries, true, runtime.steadyMs() + TIMEOUT_MS, () -> done.complete(null)));
            runtime.orTimeout(done, TIMEOUT_MS).join();
            List<Uuid> expired = queries.stream()
                    .filter(query -> query.verdict()
                            .filter(verdict -> verdict.stream().outcome() == StreamStatus.Outcome.NOT_FOUND)
                            .isPresent())
                    .map(PartitionAppend::topicId)
                    .toList();
            if (!expired.isEmpty()) {
                long count = delete(metadata, expired).join().items().stream()
                        .filter(CommandResult.Item::ok)
                        .count();
                LOG.info("event=expired_streams_deleted shard={} count={}", shardId, count);
            }
        } catch (IOException | RuntimeException e) {
            LOG.warn("event=stream_expiry_failed shard={} reason=\"{}\"", shardId, e.toString());
        }
    }

    /** Returns a query for each stream that has expired, or whose time to live has not started. */
    private List<PartitionAppend> dueQueries(ClusterImage image, int shardId, List<TopicImage> topics)
            throws IOException {
        // Without an open log, every stream is queried.
        TableSnapshot tables = runtime.orTimeout(MovedBatches.tables(shards, shardId), TIMEOUT_MS)
                .exceptionally(failure -> null)
                .join();
        List<PartitionAppend> queries = new ArrayList<>();
        try (TableReader reader = tables == null ? null : tables.reader()) {
            for (TopicImage topic : topics) {
                PartitionState partition =
                        reader == null ? null : reader.find(topic.idMsb(), topic.idLsb(), topic.storedAs(0));
                StreamState state = partition == null ? StreamState.NONE : partition.stream();
                StreamCheck check = StreamCheck.of(StreamChange.QUERY, image, topic, runtime::wallMs);
                if (reader == null || check.isExpired(state) || check.renews(state)) {
                    queries.add(new ClientAppend(
                                    topic.id(),
                                    topic.storedAs(0),
                                    PartitionAppend.noBatch(),
                                    Durability.replicated(1),
                                    -1)
                            .fencedBy(MetadataFence.of(image, shardId, metadata::image))
                            .onlyIf(List.of(check)));
                }
            }
        }
        return queries;
    }

    /** Deletes streams that their leader has reported as expired. */
    public static CompletableFuture<CommandResult> delete(MetadataSource metadata, List<Uuid> topicIds) {
        return metadata.submit(new Command.DeleteTopics(
                topicIds.stream().map(id -> new Command.TopicRef("", id)).toList()));
    }

    @Override
    public void close() {
        thread.shutdown();
    }
}
