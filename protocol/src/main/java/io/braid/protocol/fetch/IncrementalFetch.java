package io.braid.protocol.fetch;

import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchRequestData.ForgottenTopic;
import org.apache.kafka.common.requests.FetchMetadata;

/**
 * The client's side of an incremental fetch session with one broker (KIP-227). A <i>full</i> request lists every
 * partition. Later requests list only the partitions that are new, have changed or should be forgotten, so their cost
 * depends on the partitions with data. The caller keeps the set of partitions, and has at most one request in flight.
 *
 * <pre>
 * event                           next request
 * a response with a session id    the next epoch of that session
 * a response without one          full, with a new session
 * {@link #restart}                full, closing the old session
 * </pre>
 *
 * <p>Used by one thread at a time.
 */
public final class IncrementalFetch<P extends FetchTarget> {
    public static final int NO_SESSION = FetchMetadata.INVALID_SESSION_ID;

    /** The order of the partitions in a request. */
    public enum Order {
        /** Names each topic once, for the smallest request. */
        BY_TOPIC,
        /** Keeps the caller's order, in which the broker fills the response. */
        AS_GIVEN
    }

    private final Order order;
    private final Set<P> changed = new LinkedHashSet<>();

    /** The removed partitions that are still in the broker's session. */
    private final Set<FetchKey> forgotten = new LinkedHashSet<>();

    /** The partitions that the next request forgets, and the one after it adds. */
    private final Set<P> rejoining = new LinkedHashSet<>();

    private boolean byId;
    private int id;
    private int epoch = FetchMetadata.INITIAL_EPOCH;

    /** Whether the session was restarted after the latest request was built. */
    private boolean restarted;

    /**
     * @param byId whether requests identify topics by id
     * @param previousId the session that the first request closes, or {@link #NO_SESSION}
     */
    public IncrementalFetch(Order order, boolean byId, int previousId) {
        this.order = order;
        this.byId = byId;
        this.id = previousId;
    }

    public int id() {
        return id;
    }

    /** Returns whether the next request lists every partition. */
    public boolean isFull() {
        return epoch == FetchMetadata.INITIAL_EPOCH;
    }

    /** Switches between topic ids and names, which one session cannot mix. */
    public void useIds(boolean ids) {
        if (ids != byId) {
            byId = ids;
            restart();
        }
    }

    /** Adds a partition. Returns true if that cancels its removal, so that the broker's session still has it. */
    public boolean add(P partition) {
        changed.add(partition);
        // The broker processes removals after additions, so sending both would drop the partition.
        return !forgotten.isEmpty() && forgotten.remove(keyOf(partition));
    }

    /** Adds a partition after its pending removal, because a broker reports unchanged offsets only for a new partition. */
    public void addAsNew(P partition) {
        (forgotten.contains(keyOf(partition)) ? rejoining : changed).add(partition);
    }

    /** Lists a partition of the session in the next request. */
    public void touch(P partition) {
        if (!rejoining.contains(partition)) {
            changed.add(partition);
        }
    }

    /** Removes a partition, and forgets it if it may be {@code listed} in the broker's session. */
    public void remove(P partition, boolean listed) {
        changed.remove(partition);
        rejoining.remove(partition);
        if (listed) {
            forgotten.add(keyOf(partition));
        }
    }

    /** Returns whether the next request lists a partition even if it is not full. */
    public boolean isChanged(P partition) {
        return changed.contains(partition);
    }

    public int changedCount() {
        return changed.size();
    }

    /**
     * Builds the next request. The caller adds its limits, wait and isolation level.
     *
     * @param all all partitions of the session, which only a full request iterates over
     * @param position returns the entry of each listed partition
     */
    public FetchRequestData next(Iterable<P> all, Function<P, FetchPartition> position) {
        FetchRequestData request = new FetchRequestData().setSessionId(id).setSessionEpoch(epoch);
        list(isFull() ? all : changed, position, request);
        empty(changed);
        if (!isFull() && !forgotten.isEmpty()) {
            listForgotten(request);
            changed.addAll(rejoining);
        }
        empty(forgotten);
        empty(rejoining);
        restarted = false;
        return request;
    }

    /** Builds a full request that opens no session; see {@link #next}. */
    public FetchRequestData nextWithoutSession(Iterable<P> all, Function<P, FetchPartition> position) {
        restart();
        return next(all, position).setSessionId(NO_SESSION).setSessionEpoch(FetchMetadata.FINAL_EPOCH);
    }

    private void list(Iterable<P> partitions, Function<P, FetchPartition> position, FetchRequestData request) {
        Map<Object, FetchTopic> topics = new HashMap<>();
        for (P partition : partitions) {
            FetchTopic topic = topics.get(topicOf(partition));
            if (topic == null) {
                if (order == Order.AS_GIVEN) {
                    topics.clear();
                }
                topic = byId
                        ? new FetchTopic().setTopicId(partition.topicId())
                        : new FetchTopic().setTopic(partition.topic());
                topics.put(topicOf(partition), topic);
                request.topics().add(topic);
            }
            topic.partitions().add(position.apply(partition));
        }
    }

    private void listForgotten(FetchRequestData request) {
        Map<Object, ForgottenTopic> topics = new HashMap<>();
        for (FetchKey key : forgotten) {
            ForgottenTopic topic = topics.get(topicOf(key));
            if (topic == null) {
                topic = new ForgottenTopic().setTopicId(key.topicId()).setTopic(key.topic());
                topics.put(topicOf(key), topic);
                request.forgottenTopicsData().add(topic);
            }
            topic.partitions().add(key.partition());
        }
    }

    /** Handles a response. Pass {@link #NO_SESSION} if the broker has granted no session, or has lost it. */
    public void onResponse(int sessionId) {
        id = sessionId;
        epoch = sessionId == NO_SESSION || restarted ? FetchMetadata.INITIAL_EPOCH : FetchMetadata.nextEpoch(epoch);
    }

    /** Makes the next request a full one, even if a request is in flight. Call it if a response is lost or unusable. */
    public void restart() {
        epoch = FetchMetadata.INITIAL_EPOCH;
        restarted = true;
    }

    private Object topicOf(FetchTarget partition) {
        return byId ? partition.topicId() : partition.topic();
    }

    private FetchKey keyOf(P partition) {
        return FetchKey.of(byId, partition.topicId(), partition.topic(), partition.partition());
    }

    /** Costs as much as the set's current size, whereas {@link Set#clear} costs as much as its largest size. */
    private static void empty(Set<?> set) {
        set.removeIf(any -> true);
    }
}
