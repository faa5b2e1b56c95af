package io.braid.broker.reader;

import io.braid.broker.access.Caller;
import io.braid.image.ClusterImage;
import io.braid.image.TopicImage;
import io.braid.image.placement.ShardImage;
import io.braid.protocol.cursor.Position;
import io.braid.protocol.fetch.IncrementalFetch;
import io.netty.util.concurrent.EventExecutor;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.Errors;

/**
 * Follows the ends of all partitions that one user reads on this node, with one incremental fetch session per leader.
 * It handles only leader changes. After any other error it drops the partition, whose readers then find the cause with
 * their own fetches. Owned by one event loop; any thread may call {@link #follow} and {@link #unfollow}.
 */
final class SharedFetch {
    private static final int MAX_WAIT_MS = 2_000;
    private static final int RETRY_MS = 100;
    private static final int RESPONSE_BYTES = 1 << 20;
    private static final int PARTITION_BYTES = 256 << 10;
    /** Fetching pauses while the event loops have yet to process pages of this size. */
    private static final int MAX_POSTED_BYTES = 4 << 20;

    private static final int NO_LEADER = -1;

    private static final class Followed {
        final PartitionId id;
        final List<Tail> tails = new ArrayList<>(1);
        TopicImage topic;
        Position position;
        Session session; // null while the partition waits for a retry
        int lastLeader = NO_LEADER;
        boolean failed;

        Followed(PartitionId id, TopicImage topic, Position position) {
            this.id = id;
            this.topic = topic;
            this.position = position;
        }
    }

    private final SharedReader reader;
    private final Caller user;
    private final EventExecutor loop;
    private final Map<PartitionId, Followed> partitions = new HashMap<>();
    private final Map<Integer, Session> sessions = new HashMap<>();
    private final AtomicLong postedBytes = new AtomicLong();
    private List<Followed> retries = new ArrayList<>();

    SharedFetch(SharedReader reader, Caller user, EventExecutor loop) {
        this.reader = reader;
        this.user = user;
        this.loop = loop;
    }

    /** Starts to publish pages to a tail. If the fetch has passed the offset, an empty page reveals the gap. */
    void follow(Tail tail, Position from) {
        SharedReader.post(loop, () -> {
            Followed partition = partitions.computeIfAbsent(tail.id(), id -> new Followed(id, tail.topic(), from));
            partition.tails.add(tail);
            if (partition.tails.size() == 1) {
                place(partition);
            } else if (partition.position.offset() > from.offset()) {
                long reached = partition.position.offset();
                Page marker = Page.empty(tail.id().partition(), reached, partition.position, 0, reached);
                post(tail.fanout(), Map.of(tail, marker));
            }
        });
    }

    void unfollow(Tail tail) {
        SharedReader.post(loop, () -> {
            Followed partition = partitions.get(tail.id());
            if (partition != null && partition.tails.remove(tail) && partition.tails.isEmpty()) {
                partitions.remove(partition.id);
                if (partition.session != null) {
                    partition.session.remove(partition);
                }
            }
        });
    }

    /** Adds a partition to its leader's session. Never reads a topic from disk, which a reader's own fetch can do. */
    private void place(Followed partition) {
        ClusterImage image = reader.services().metadata().image();
        boolean current = image.isTopicInMemory(partition.id.topicId());
        Optional<TopicImage> topic = current ? image.topic(partition.id.topicId()) : Optional.of(partition.topic);
        Optional<Integer> leader = topic.flatMap(found -> image.shard(found.shardOf(partition.id.partition())))
                .map(ShardImage::leader);
        if (partition.failed || leader.isEmpty() || (!current && leader.get() == partition.lastLeader)) {
            partitions.remove(partition.id);
            partition.tails.forEach(tail -> SharedReader.post(tail.fanout().loop(), tail::onDropped));
        } else if (image.broker(leader.get()).filter(broker -> !broker.fenced()).isEmpty()) {
            retry(partition);
        } else {
            partition.topic = topic.get();
            sessions.computeIfAbsent(leader.get(), Session::new).add(partition);
        }
    }

    private void retry(Followed partition) {
        partition.session = null;
        retries.add(partition);
        if (retries.size() == 1) {
            after(RETRY_MS, () -> {
                List<Followed> due = retries;
                retries = new ArrayList<>();
                due.stream().filter(one -> !one.tails.isEmpty()).forEach(this::place);
            });
        }
    }

    private void post(Fanout fanout, Map<Tail, Page> pages) {
        long bytes = pages.values().stream().mapToLong(Page::heapBytes).sum();
        postedBytes.addAndGet(bytes);
        SharedReader.post(fanout.loop(), () -> {
            postedBytes.addAndGet(-bytes);
            fanout.publish(pages);
        });
    }

    private void after(long delayMs, Runnable task) {
        if (delayMs == 0) {
            SharedReader.post(loop, task);
        } else {
            var unused = loop.schedule(task, delayMs, TimeUnit.MILLISECONDS);
        }
    }

    /** The fetch session with one leader. It always has one step scheduled or in flight, until it is empty or fails. */
    private final class Session {
        private final int leader;
        private final ReaderConnection connection = reader.connect(user, loop);
        private final Map<PartitionId, Followed> members = new LinkedHashMap<>();
        private final IncrementalFetch<PartitionId> protocol =
                new IncrementalFetch<>(IncrementalFetch.Order.AS_GIVEN, true, IncrementalFetch.NO_SESSION);

        private boolean waiting;

        Session(int leader) {
            this.leader = leader;
            after(0, this::fetch);
        }

        void add(Followed partition) {
            partition.session = this;
            members.put(partition.id, partition);
            protocol.add(partition.id);
            endWait();
        }

        void remove(Followed partition) {
            members.remove(partition.id);
            protocol.remove(partition.id, true);
            if (members.isEmpty()) {
                endWait();
            }
        }

        private void endWait() {
            if (waiting) {
                waiting = false;
                connection.endWait(leader);
            }
        }

        private void fetch() {
            if (members.isEmpty() || reader.isClosed()) {
                close();
                return;
            }
            if (postedBytes.get() > MAX_POSTED_BYTES) {
                after(1, this::fetch);
                return;
            }
            waiting = true;
            var unused = connection
                    .fetchInSession(nextRequest(), leader)
                    .thenCompose(this::onResponse)
                    .thenAccept(this::publish)
                    .whenComplete((done, failure) -> {
                        if (failure == null) {
                            after(connection.throttleMs(), this::fetch);
                        } else {
                            close();
                            members.values().forEach(SharedFetch.this::retry);
                        }
                    });
        }

        private FetchRequestData nextRequest() {
            return protocol.next(
                            members.keySet(),
                            id -> ReaderConnection.entry(id, members.get(id).position, PARTITION_BYTES))
                    .setMaxWaitMs(MAX_WAIT_MS)
                    .setMinBytes(1)
                    .setMaxBytes(RESPONSE_BYTES);
        }

        private CompletableFuture<List<ReaderConnection.Result>> onResponse(FetchResponseData response) {
            waiting = false;
            Errors.forCode(response.errorCode()).maybeThrow();
            protocol.onResponse(response.sessionId());
            return connection.decode(
                    response,
                    partition -> isAsFetched(partition) ? members.get(partition).position : null,
                    RESPONSE_BYTES);
        }

        /** Returns false for a partition that has left since the request, even if it has returned at another offset. */
        private boolean isAsFetched(PartitionId partition) {
            return members.containsKey(partition) && !protocol.isChanged(partition);
        }

        private void publish(List<ReaderConnection.Result> results) {
            Map<Fanout, Map<Tail, Page>> byLoop = new LinkedHashMap<>();
            for (ReaderConnection.Result result : results) {
                if (!isAsFetched(result.id())) {
                    continue;
                }
                Followed partition = members.get(result.id());
                if (result.error() != Errors.NONE || result.page().truncated()) {
                    partition.failed = result.error() != Errors.NOT_LEADER_OR_FOLLOWER
                            && result.error() != Errors.OFFSET_NOT_AVAILABLE;
                    partition.lastLeader = leader;
                    remove(partition);
                    retry(partition);
                } else if (result.page().next() > partition.position.offset()) {
                    partition.position = result.page().nextPosition();
                    protocol.touch(partition.id);
                    members.put(partition.id, members.remove(partition.id)); // a sessionless fetch then serves it last
                    for (Tail tail : partition.tails) {
                        byLoop.computeIfAbsent(tail.fanout(), any -> new LinkedHashMap<>())
                                .put(tail, result.page());
                    }
                }
            }
            byLoop.forEach(SharedFetch.this::post);
        }

        private void close() {
            sessions.remove(leader);
            connection.close();
        }
    }
}
