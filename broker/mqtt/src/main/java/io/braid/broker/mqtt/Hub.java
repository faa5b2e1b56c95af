package io.braid.broker.mqtt;

import io.braid.broker.access.Caller;
import io.braid.broker.operations.RequestSender;
import io.braid.broker.reader.Page;
import io.braid.broker.reader.Subscription;
import io.braid.image.TopicImage;
import io.braid.protocol.cursor.Position;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.requests.ListOffsetsRequest;

/** Follows one topic for the connections of one user on one event loop, and offers each record to the matching feeds. Owned by that loop. */
@SuppressWarnings("FutureReturnValueIgnored") // each failure closes the hub or fails its waiters
final class Hub {
    private static final long WAIT_MS = 60_000;
    private static final long SYNC_TIMEOUT_MS = 30_000;
    private static final int LIST_OFFSETS_VERSION = 7;

    private record Barrier(Map<Integer, Position> ends, CompletableFuture<Void> reached, long deadlineMs) {}

    final Caller user;
    TopicImage topic;

    private final Worker worker;
    private final FilterTrie<Feed.Interest> interests = new FilterTrie<>();
    private final Set<Feed> feeds = new LinkedHashSet<>();
    private final List<Feed.Interest> matches = new ArrayList<>();
    private final ArrayDeque<Barrier> barriers = new ArrayDeque<>();

    /** The position in each partition below which all records have been offered. Empty until the first sync. */
    private Position[] positions = {};

    private Map<Integer, Long> highWatermarks = Map.of();
    private Subscription records;

    /** The callers of {@link #sync} who need the next lookup, or null. */
    private CompletableFuture<Void> waiting;

    private boolean lookingUp;
    private boolean closed;

    Hub(Worker worker, Caller user, TopicImage topic) {
        this.worker = worker;
        this.user = user;
        this.topic = topic;
    }

    int partitionCount() {
        return positions.length;
    }

    Position position(int partition) {
        return positions[partition];
    }

    /** Returns the offsets at which a new subscription starts. They pass the records that wait behind an open transaction. */
    long[] starts() {
        return IntStream.range(0, positions.length)
                .mapToLong(partition ->
                        Math.max(positions[partition].offset(), highWatermarks.getOrDefault(partition, 0L)))
                .toArray();
    }

    /** Returns the position of the first record at or after a time. The hub must have synced. */
    CompletableFuture<StoredFeed> positionAt(long timestampMs) {
        int count = positions.length;
        return listOffsets(count, timestampMs)
                .thenApply(found -> new StoredFeed(
                        topic.id(),
                        IntStream.range(0, count)
                                .mapToObj(partition -> Math.min(
                                        positions[partition].offset(), found.getOrDefault(partition, Long.MAX_VALUE)))
                                .toList(),
                        Collections.nCopies(count, Position.NO_EPOCH)));
    }

    /** Omits the partitions without a record at or after the time. */
    private CompletableFuture<Map<Integer, Long>> listOffsets(int partitionCount, long timestampMs) {
        var wanted = new ListOffsetsRequestData.ListOffsetsTopic().setName(topic.name());
        for (int partition = 0; partition < partitionCount; partition++) {
            wanted.partitions()
                    .add(new ListOffsetsRequestData.ListOffsetsPartition()
                            .setPartitionIndex(partition)
                            .setTimestamp(timestampMs));
        }
        var request = new ListOffsetsRequestData().setReplicaId(-1).setTopics(List.of(wanted));
        return worker.services
                .requests()
                .send(worker.sender(user), request, LIST_OFFSETS_VERSION, 0)
                .thenApply(reply -> {
                    Map<Integer, Long> offsets = new HashMap<>();
                    for (var found : ((ListOffsetsResponseData) reply.body())
                            .topics()
                            .get(0)
                            .partitions()) {
                        RequestSender.check(found.errorCode(), null);
                        if (found.offset() >= 0) {
                            offsets.put(found.partitionIndex(), found.offset());
                        }
                    }
                    return offsets;
                });
    }

    void add(Feed feed) {
        feeds.add(feed);
    }

    void remove(Feed feed) {
        feeds.remove(feed);
    }

    void add(Feed.Interest interest) {
        interests.add(interest.filter, interest);
    }

    void remove(Feed.Interest interest) {
        interests.remove(interest.filter, interest);
    }

    /** Completes once the hub has passed every record that was committed before the call. Concurrent calls share a lookup. */
    CompletableFuture<Void> sync() {
        if (waiting == null) {
            waiting = new CompletableFuture<>();
            worker.post(this::lookUp);
        }
        return waiting;
    }

    private void lookUp() {
        if (lookingUp || waiting == null) {
            return;
        }
        CompletableFuture<Void> reached = waiting;
        waiting = null;
        lookingUp = true;
        Worker.attempt(() -> worker.services.reader().ends(user, worker.loop, refresh()))
                .thenCompose(ends -> listOffsets(ends.size(), ListOffsetsRequest.LATEST_TIMESTAMP)
                        .thenApply(found -> {
                            highWatermarks = found;
                            return ends;
                        }))
                .thenAccept(ends -> {
                    requireOpen();
                    if (records == null) {
                        follow(ends);
                    }
                    barriers.add(new Barrier(ends, reached, worker.runtime.monotonicMs() + SYNC_TIMEOUT_MS));
                    passBarriers();
                })
                .whenComplete((done, failure) -> {
                    if (failure != null) {
                        reached.completeExceptionally(failure);
                    }
                    lookingUp = false;
                    worker.post(this::lookUp);
                });
    }

    private void requireOpen() {
        if (closed) {
            throw Reason.BUSY.because("the broker has stopped reading topic " + topic.name() + "; reconnect");
        }
    }

    /** Adopts added partitions, which start at offset 0. */
    private TopicImage refresh() {
        requireOpen();
        topic = worker.image()
                .topic(topic.id())
                .orElseThrow(() -> Reason.BUSY.because("topic " + topic.name() + " was deleted"));
        MqttTopics.checkSubscribable(topic);
        if (records != null && topic.partitionCount() > positions.length) {
            Map<Integer, Position> from = new TreeMap<>();
            for (int partition = 0; partition < topic.partitionCount(); partition++) {
                from.put(partition, partition < positions.length ? positions[partition] : Position.at(0));
            }
            follow(from);
        }
        return topic;
    }

    private void follow(Map<Integer, Position> from) {
        Subscription old = records;
        records = worker.services.reader().subscribe(user, worker.loop, topic, from, Optional.empty());
        positions = new TreeMap<>(from).values().toArray(Position[]::new);
        if (old != null) {
            old.close();
        }
        read(records);
    }

    private void read(Subscription source) {
        source.next(WAIT_MS).thenAccept(page -> page.ifPresent(this::onPage)).whenComplete((done, failure) -> {
            if (source == records && !closed) {
                if (failure == null) {
                    read(source);
                } else {
                    close(Rejection.of(failure));
                }
            }
        });
    }

    private void onPage(Page page) {
        if (page.truncated()) {
            throw Reason.BUSY.because("the log of topic " + topic.name() + " has lost records; reconnect");
        }
        int epoch = page.nextPosition().epoch();
        for (Record record : page.records()) {
            String name = interests.isEmpty() ? null : Message.nameOf(record.key());
            if (name != null) {
                interests.match(name, matches);
            }
            if (!matches.isEmpty()) {
                Message message = Message.of(topic, page.partition(), epoch, name, record);
                matches.forEach(interest -> interest.collect(message));
                matches.forEach(interest -> interest.feed.offerLive());
                matches.clear();
            }
        }
        countLosses(page);
        positions[page.partition()] = page.nextPosition();
        passBarriers();
    }

    void countLosses(Page page) {
        worker.counters.dropped.add(page.oversized().size());
        worker.counters.overtaken.add(page.overtaken() ? 1 : 0);
    }

    private void passBarriers() {
        while (!barriers.isEmpty()
                && barriers.peek().ends().entrySet().stream()
                        .allMatch(end -> positions[end.getKey()].offset()
                                >= end.getValue().offset())) {
            barriers.remove().reached().complete(null);
        }
    }

    boolean isClosed() {
        return closed;
    }

    /** Runs once per second, and returns whether the hub is closed. */
    boolean closeIfIdle() {
        try {
            if (feeds.isEmpty() && barriers.isEmpty() && waiting == null && !lookingUp) {
                throw Reason.BUSY.because("the topic has no subscribers");
            }
            refresh();
            while (!barriers.isEmpty() && barriers.peek().deadlineMs() < worker.runtime.monotonicMs()) {
                barriers.remove()
                        .reached()
                        .completeExceptionally(Reason.BUSY.because("topic " + topic.name() + " is unavailable"));
            }
        } catch (RuntimeException e) {
            close(Rejection.of(e));
        }
        return closed;
    }

    private void close(Rejection cause) {
        closed = true;
        if (records != null) {
            records.close();
        }
        List.copyOf(feeds).forEach(feed -> feed.connection.close(cause));
        while (!barriers.isEmpty()) {
            barriers.remove().reached().completeExceptionally(cause);
        }
    }
}
