package io.braid.broker.empty;

import io.braid.broker.component.Component;
import io.braid.broker.config.key.RuleKeys;
import io.braid.broker.handler.Futures;
import io.braid.broker.handler.MetadataSource;
import io.braid.broker.handler.Scheduler;
import io.braid.broker.peer.DeletionOwner;
import io.braid.broker.peer.EmptyTopicsRequest;
import io.braid.broker.peer.EmptyTopicsRequest.Part;
import io.braid.broker.peer.EmptyTopicsResponse;
import io.braid.broker.peer.PeerHandlers;
import io.braid.broker.peer.ReplicationApis;
import io.braid.broker.replication.PeerCalls;
import io.braid.broker.shard.Shards;
import io.braid.controller.Command;
import io.braid.controller.Command.EmptyTopic;
import io.braid.controller.Command.LedShard;
import io.braid.controller.CommandResult;
import io.braid.image.ClusterImage;
import io.braid.image.PrefixRules;
import io.braid.image.RetentionPause;
import io.braid.image.TopicImage;
import io.braid.image.config.Configs;
import io.braid.image.placement.ShardImage;
import io.braid.protocol.memory.HeapLoan;
import io.braid.protocol.runtime.NodeRuntime;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes topics that have been empty for the time that their prefix rule specifies
 * ({@link RuleKeys#EMPTY_RETENTION_MS}). Each round scans all topics with such a rule; the thread exits when there are
 * none. Requests from other brokers may arrive on any thread.
 *
 * <p>Before a topic is deleted, each of its shards <em>closes</em> it, that is, stops accepting writes for it. If the
 * deletion is canceled, the shards <em>reopen</em> the topic and accept writes again.
 */
public final class EmptyTopics implements AutoCloseable, Component {
    /** The interval at which {@link #poll} must be called. */
    public static final long POLL_MS = 1000;

    private static final Logger LOG = LoggerFactory.getLogger(EmptyTopics.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final long MAX_INTERVAL_MS = 300_000;
    /** The number of topics that a shard thread checks in one task. */
    private static final int SCAN_BATCH_SIZE = 1000;
    /** The number of topics that are deleted in one command. */
    private static final int DELETE_BATCH_SIZE = 1000;

    /** Limits the average scan rate, so that millions of topics do not keep the shards busy. */
    private static final int TOPICS_PER_MS = 20;

    /** The heap of an entry in {@link #seen}. */
    private static final int ENTRY_BYTES = 32;

    private final NodeRuntime runtime;
    private final int brokerId;
    private final MetadataSource metadata;
    private final Shards shards;
    private final PeerCalls peers;
    private final boolean deleteEnabled;
    private final LongSupplier clockMs;
    private final HeapLoan heap;
    private final ThreadPoolExecutor thread;

    /** Read by any thread. */
    private volatile EmptySince seen = new EmptySince();
    /** Whether a shard may have closed a topic since the last call to {@link Shards#sweepClosed}. */
    private volatile boolean closedSome;

    // Owned by the round's thread.
    private long nextRoundMs = Long.MIN_VALUE;
    private long attempts;
    private final EmptySinceFile file;
    private boolean restored;
    /** Deletions with an unknown outcome, which are resubmitted until the outcome is known. */
    private final List<Closing> undecided = new ArrayList<>();
    /** Undelivered requests to accept writes again for topics whose deletion was canceled, by broker id. */
    private final Map<Integer, List<Part>> toOpen = new HashMap<>();

    private Shortest shortest = new Shortest(PrefixRules.NONE, Long.MAX_VALUE);

    /** The shortest empty-topic retention of any rule. */
    private record Shortest(PrefixRules of, long ms) {}

    /**
     * Creates the component without starting a thread.
     *
     * @param clockMs a monotonic clock
     * @param heap the memory for tracking empty topics; further ones wait for a free entry
     * @param directory stores for how long topics have been empty
     */
    public EmptyTopics(
            int brokerId,
            MetadataSource metadata,
            Shards shards,
            PeerCalls peers,
            LongSupplier clockMs,
            HeapLoan heap,
            Path directory,
            boolean deleteEnabled) {
        this.deleteEnabled = deleteEnabled;
        this.runtime = shards.runtime();
        this.thread = NodeRuntime.discarding(runtime.pool("braid-empty-topics", 1, 10, new SynchronousQueue<>()));
        this.brokerId = brokerId;
        this.metadata = metadata;
        this.shards = shards;
        this.peers = peers;
        this.clockMs = clockMs;
        this.heap = heap;
        this.file = new EmptySinceFile(directory);
    }

    /**
     * A topic that is being deleted.
     *
     * @param key the topic's {@link EmptySince} key in its first shard
     * @param parts the topic's shards by leader, excluding those known to be open
     * @param closed the shards that no longer accept writes for the topic
     */
    private record Closing(TopicImage topic, long key, Map<Integer, List<Part>> parts, List<LedShard> closed) {
        boolean complete() {
            return closed.size() == topic.shardIds().size();
        }
    }

    @Override
    public void addTo(PeerHandlers peerHandlers) {
        peerHandlers.respond(ReplicationApis.EMPTY_TOPICS, EmptyTopicsRequest.class, this::process);
    }

    @Override
    public void schedule(Scheduler scheduler) {
        if (deleteEnabled) {
            scheduler.every(POLL_MS, this::poll);
        }
    }

    /** Starts a round if one is due and none is running. Does not block, and may be called from any thread. */
    public void poll() {
        ClusterImage image = metadata.image();
        if (closedSome || seen.size() > 0 || shortestMs(image.prefixRules()) < Long.MAX_VALUE) {
            thread.execute(this::round);
        }
    }

    @SuppressWarnings("ReferenceEquality") // Images that share the same rules object need only one scan of the rules.
    private synchronized long shortestMs(PrefixRules rules) {
        if (rules != shortest.of()) {
            long[] ms = {Long.MAX_VALUE};
            rules.forEach(rule -> ms[0] = Math.min(ms[0], retentionMs(rule.settings())));
            shortest = new Shortest(rules, ms[0]);
        }
        return shortest.ms();
    }

    /** Returns the retention, or Long.MAX_VALUE if empty topics are kept. */
    private static long retentionMs(Configs settings) {
        String text = settings.get(RuleKeys.EMPTY_RETENTION_MS.name());
        long ms = text == null ? -1 : RuleKeys.EMPTY_RETENTION_MS.type().parse(text);
        return ms < 0 ? Long.MAX_VALUE : ms;
    }

    private static long retentionMs(ClusterImage image, TopicImage topic) {
        return !topic.isWritable()
                        || RetentionPause.covers(image, topic)
                        || topic.relocations().activeCount() > 0
                ? Long.MAX_VALUE
                : retentionMs(image.settings(topic));
    }

    private void round() {
        try {
            ClusterImage image = metadata.image();
            finishPendingWork(image);
            long nowMs = clockMs.getAsLong();
            if (nowMs >= nextRoundMs) {
                long shortestMs = shortestMs(image.prefixRules());
                nextRoundMs = nowMs + Math.min(MAX_INTERVAL_MS, shortestMs / 8);
                List<Due> due = shortestMs == Long.MAX_VALUE ? forget() : scan(image, nowMs);
                for (int from = 0; from < due.size(); from += DELETE_BATCH_SIZE) {
                    delete(image, due.subList(from, Math.min(due.size(), from + DELETE_BATCH_SIZE)));
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException e) {
            LOG.warn("event=empty_topics_failed", e);
        }
    }

    private int maxEntries() {
        return Integer.highestOneBit((int) Math.min(1 << 28, heap.take() / ENTRY_BYTES));
    }

    private List<Due> forget() {
        seen = new EmptySince();
        heap.release();
        return List.of();
    }

    /** Completes the work that earlier rounds left unfinished. */
    private void finishPendingWork(ClusterImage image) throws InterruptedException {
        if (closedSome) {
            closedSome = false;
            closedSome |= runtime.completeOnTimeout(shards.sweepClosed(image), true, TIMEOUT.toMillis())
                    .join();
        }
        if (!undecided.isEmpty()) {
            List<Closing> again = List.copyOf(undecided);
            undecided.clear();
            submit(again);
        }
        Map<Integer, List<Part>> untold = new HashMap<>(toOpen);
        toOpen.clear();
        for (Map.Entry<Integer, List<Part>> each : untold.entrySet()) {
            int broker = each.getKey();
            // A former leader may lead again before a delayed request to close reaches it.
            List<Part> parts = each.getValue().stream()
                    .filter(part -> image.shard(part.shardId())
                            .filter(shard -> shard.replicas().contains(broker))
                            .isPresent())
                    .toList();
            if (image.broker(broker).filter(known -> !known.fenced()).isPresent()) {
                reopen(broker, parts);
            } else if (!parts.isEmpty()) {
                toOpen.put(broker, new ArrayList<>(parts));
                closedSome = true;
            }
        }
    }

    /** Scans all topics that have a rule and returns the ones that this broker must delete. */
    private List<Due> scan(ClusterImage image, long nowMs) {
        if (!restored) {
            restored = true;
            seen = file.read(maxEntries(), nowMs);
        }
        Scan look = new Scan(image, nowMs);
        long count = 0;
        for (String prefix : image.prefixRules().outermostPrefixes(rule -> retentionMs(rule) < Long.MAX_VALUE)) {
            for (TopicImage topic : image.topicsWithPrefix(prefix)) {
                count++;
                if (retentionMs(image, topic) < Long.MAX_VALUE) {
                    look.add(topic);
                }
            }
        }
        nextRoundMs = Math.max(nextRoundMs, nowMs + count / TOPICS_PER_MS);
        look.finish();
        seen = look.now;
        file.save(seen, nowMs);
        if (seen.size() == 0) {
            heap.release();
        }
        return look.due;
    }

    /**
     * A topic that is due for deletion.
     *
     * @param key the topic's {@link EmptySince} key in its first shard
     */
    private record Due(long idMsb, long idLsb, long key) {}

    /** One scan of all topics. */
    private final class Scan {
        private final ClusterImage image;
        private final long nowMs;
        private final EmptySince before = seen;
        private final EmptySince now = new EmptySince();
        private final Map<Integer, List<TopicImage>> toQuery = new HashMap<>();
        private final List<Due> due = new ArrayList<>();

        /** The number of entries that this scan may still add. */
        private int room = maxEntries() - before.size();

        Scan(ClusterImage image, long nowMs) {
            this.image = image;
            this.nowMs = nowMs;
        }

        void add(TopicImage topic) {
            for (int shardId : topic.shardIds()) {
                if (image.shard(shardId).orElseThrow().replicas().contains(brokerId)) {
                    List<TopicImage> some = toQuery.computeIfAbsent(shardId, id -> new ArrayList<>());
                    some.add(topic);
                    if (some.size() == SCAN_BATCH_SIZE) {
                        request(shardId, some);
                        some.clear();
                    }
                }
            }
        }

        void finish() {
            toQuery.forEach(this::request);
        }

        private void request(int shardId, List<TopicImage> topics) {
            long[] ends = runtime.completeOnTimeout(
                            shards.ends(
                                    shardId, topics.stream().map(TopicImage::id).toList()),
                            new long[0],
                            TIMEOUT.toMillis())
                    .join();
            for (int i = 0; i < ends.length; i++) {
                if (ends[i] >= 0) {
                    note(shardId, topics.get(i), ends[i]);
                }
            }
        }

        private void note(int shardId, TopicImage topic, long ends) {
            long key = EmptySince.key(topic.id(), shardId, ends);
            long known = before.get(key);
            if (known == EmptySince.NOT_SEEN && room-- <= 0) {
                return;
            }
            long since = Math.min(nowMs, known);
            now.put(key, since);
            ShardImage first = image.shardOf(topic, 0);
            if (first.id() == shardId
                    && first.leader() == brokerId
                    && nowMs - since >= retentionMs(image, topic)
                    && since < nowMs) {
                due.add(new Due(topic.idMsb(), topic.idLsb(), key));
            }
        }
    }

    /** Returns whether a topic has been empty in a shard for long enough. Called on the shard thread. */
    private boolean isDue(Uuid topicId, int shardId, long ends) {
        ClusterImage image = metadata.image();
        long since = seen.get(EmptySince.key(topicId, shardId, ends));
        return since != EmptySince.NOT_SEEN
                && image.topic(topicId)
                        .filter(topic -> clockMs.getAsLong() - since >= retentionMs(image, topic))
                        .isPresent();
    }

    private void delete(ClusterImage image, List<Due> topics) throws InterruptedException {
        attempts++;
        Map<Integer, List<Part>> byLeader = new LinkedHashMap<>();
        Map<Uuid, Closing> closing = new LinkedHashMap<>();
        Set<Uuid> pending = undecided.stream().map(each -> each.topic().id()).collect(Collectors.toSet());
        for (Due due : topics) {
            TopicImage topic = image.topic(new Uuid(due.idMsb(), due.idLsb())).orElseThrow();
            if (pending.contains(topic.id())) {
                continue; // a failed attempt would reopen the topic while its deletion can still be applied
            }
            ShardImage first = image.shardOf(topic, 0);
            DeletionOwner decider = new DeletionOwner(first.id(), first.leaderEpoch(), attempts);
            Map<Integer, List<Part>> parts = new HashMap<>();
            for (int shardId : topic.shardIds()) {
                parts.computeIfAbsent(image.shard(shardId).orElseThrow().leader(), id -> new ArrayList<>())
                        .add(new Part(topic.id(), shardId, decider));
            }
            if (!parts.containsKey(ShardImage.NO_LEADER)) {
                parts.forEach((leader, some) -> byLeader.computeIfAbsent(leader, id -> new ArrayList<>())
                        .addAll(some));
                closing.put(topic.id(), new Closing(topic, due.key(), parts, new ArrayList<>()));
            }
        }
        for (Map.Entry<Integer, List<Part>> each : byLeader.entrySet()) {
            List<Part> parts = each.getValue();
            List<Integer> epochs = send(each.getKey(), true, parts);
            for (int i = 0; i < epochs.size(); i++) {
                Part part = parts.get(i);
                Closing topic = closing.get(part.topicId());
                if (epochs.get(i) >= 0) {
                    topic.closed().add(new LedShard(part.shardId(), epochs.get(i)));
                } else {
                    topic.parts().get(each.getKey()).remove(part);
                }
            }
        }
        List<Closing> complete =
                closing.values().stream().filter(Closing::complete).toList();
        for (Closing each : closing.values()) {
            if (!each.complete()) {
                cancelDeletion(each);
            }
        }
        submit(complete);
    }

    private void submit(List<Closing> topics) throws InterruptedException {
        if (topics.isEmpty()) {
            return;
        }
        CommandResult result = result(new Command.DeleteEmptyTopics(topics.stream()
                .map(each -> new EmptyTopic(each.topic().id(), each.closed()))
                .toList()));
        if (!result.ok()) {
            undecided.addAll(topics);
            closedSome = true;
            return;
        }
        List<String> deleted = new ArrayList<>();
        for (int i = 0; i < topics.size(); i++) {
            if (result.items().get(i).ok()) {
                deleted.add(topics.get(i).topic().name());
            } else if (result.items().get(i).error() != Errors.UNKNOWN_TOPIC_ID) {
                // A topic that is already deleted must stay closed on leaders whose metadata still shows it.
                cancelDeletion(topics.get(i));
            }
        }
        if (!deleted.isEmpty()) {
            LOG.info(
                    "event=empty_topics_deleted count={} topics={}",
                    deleted.size(),
                    deleted.size() <= 10 ? deleted : deleted.subList(0, 10) + "...");
        }
    }

    private CommandResult result(Command command) throws InterruptedException {
        try {
            return metadata.submit(command).get();
        } catch (ExecutionException e) {
            return CommandResult.failed(Errors.REQUEST_TIMED_OUT, e.toString());
        }
    }

    /** Cancels the deletion. The topic must be empty for another full retention period before the next attempt. */
    private void cancelDeletion(Closing topic) throws InterruptedException {
        seen.restart(topic.key(), clockMs.getAsLong());
        for (Map.Entry<Integer, List<Part>> each : topic.parts().entrySet()) {
            reopen(each.getKey(), each.getValue());
        }
    }

    private void reopen(int leader, List<Part> parts) throws InterruptedException {
        List<Integer> told = parts.isEmpty() ? List.of() : send(leader, false, parts);
        for (int i = 0; i < parts.size(); i++) {
            if (i >= told.size() || told.get(i) < 0) {
                toOpen.computeIfAbsent(leader, id -> new ArrayList<>()).add(parts.get(i));
                closedSome = true;
            }
        }
    }

    /** Asks a leader to close or reopen topics. Returns one result per part, or an empty list if it is unreachable. */
    private List<Integer> send(int leader, boolean close, List<Part> parts) throws InterruptedException {
        EmptyTopicsRequest request = new EmptyTopicsRequest(metadata.image().clusterId(), close, parts);
        try {
            return (leader == brokerId
                            ? process(request)
                            : peers.send(leader, request.apiKey(), request, TIMEOUT)
                                    .thenApply(EmptyTopicsResponse.class::cast))
                    .get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                    .epochs();
        } catch (ExecutionException | TimeoutException e) {
            LOG.debug("event=empty_topics_not_answered broker={} reason=\"{}\"", leader, e.toString());
            return List.of();
        }
    }

    private CompletableFuture<EmptyTopicsResponse> process(EmptyTopicsRequest request) {
        List<CompletableFuture<Integer>> epochs = new ArrayList<>();
        boolean ours = request.clusterId().equals(metadata.image().clusterId());
        for (Part part : request.parts()) {
            epochs.add(ours ? process(part, request.close()) : CompletableFuture.completedFuture(-1));
        }
        return Futures.all(epochs).thenApply(EmptyTopicsResponse::new);
    }

    private CompletableFuture<Integer> process(Part part, boolean close) {
        if (!close) {
            return shards.reopen(part.shardId(), part.topicId(), part.owner()).thenApply(done -> done ? 0 : -1);
        }
        closedSome = true;
        return shards.closeEmpty(
                part.shardId(),
                part.topicId(),
                part.owner(),
                ends -> isDue(part.topicId(), part.shardId(), ends),
                metadata::image);
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
