package io.braid.client.consumer;

import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchRequestData.ForgottenTopic;
import org.apache.kafka.common.protocol.Errors;

/**
 * An incremental fetch session with one broker (KIP-227). The first request lists every partition. Later requests list
 * only partitions that are new, have a new offset, or should be forgotten, so their cost depends on the partitions with
 * data rather than on the assignment.
 *
 * <pre>
 * response                                next request
 * to a full request, with a session id    epoch 1 of that session
 * to a full request, without one          full again: the broker keeps no session
 * to an incremental request               the next epoch
 * FETCH_SESSION_ID_NOT_FOUND              full, with a new session
 * any other top-level error               full, closing the old session
 * incomplete, or the connection was lost  full, closing the old session
 * </pre>
 *
 * <p>Guarded by the {@link Fetcher}'s lock.
 */
final class FetchSession {
    private static final int NO_SESSION = 0;
    private static final int INITIAL_EPOCH = 0;
    private static final int FINAL_EPOCH = -1;
    private static final short FIRST_VERSION_WITH_SESSIONS = 7;
    private static final short FIRST_VERSION_WITH_IDS = 13;

    final int broker;

    /** The serial of the last request whose response had room to spare, and so omitted no partition. */
    long drainedSerial;

    private final List<AssignedPartition> members = new ArrayList<>();
    private final Set<AssignedPartition> changed = new LinkedHashSet<>();
    // Still in the broker's session.
    private final Map<TopicPartition, AssignedPartition> forgotten = new LinkedHashMap<>();
    private int id = NO_SESSION;
    private int epoch = INITIAL_EPOCH;
    private boolean byIds; // whether the session identifies topics by id
    private boolean outdated; // the session was reset while a request was in flight
    private boolean backingOff;
    private long backoffUntilNs;
    private boolean inFlight;

    FetchSession(int broker) {
        this.broker = broker;
    }

    /**
     * A request of this session.
     *
     * @param full whether the response must list every requested partition
     * @param named the number of partitions in the request
     */
    record Call(FetchSession session, long serial, FetchRequestData request, boolean full, int named) {}

    /** Returns the request that closes the session on the broker, if there is a session. */
    Optional<FetchRequestData> last() {
        return id == NO_SESSION
                ? Optional.empty()
                : Optional.of(new FetchRequestData().setSessionId(id).setSessionEpoch(FINAL_EPOCH));
    }

    boolean isEmpty() {
        return members.isEmpty();
    }

    boolean inFlight() {
        return inFlight;
    }

    /** Returns whether the session has partitions, has no request in flight, and is not backing off. */
    boolean maySend(long nowNs) {
        return !inFlight && !members.isEmpty() && !(backingOff && nowNs - backoffUntilNs < 0);
    }

    /** Returns the remaining backoff from {@link #backOff} in nanoseconds, or {@link Long#MAX_VALUE} if it has expired. */
    long remainingBackoffNs(long nowNs) {
        return backingOff && nowNs - backoffUntilNs < 0 ? backoffUntilNs - nowNs : Long.MAX_VALUE;
    }

    void backOff(long untilNs) {
        backingOff = true;
        backoffUntilNs = untilNs;
    }

    List<AssignedPartition> members() {
        return members;
    }

    void add(AssignedPartition partition) {
        partition.session = this;
        partition.memberIndex = members.size();
        partition.joinedSerial = Long.MAX_VALUE;
        members.add(partition);
        AssignedPartition listed = forgotten.get(partition.name);
        if (listed != null && isSame(listed.topic, partition.topic)) {
            // This may be a new instance for the same partition. The broker processes removals after additions, so
            // sending both would drop the partition.
            forgotten.remove(partition.name);
            partition.listedIn = this;
        }
        touch(partition);
    }

    private boolean isSame(AssignedTopic one, AssignedTopic other) {
        return !byIds || one.id.equals(other.id);
    }

    void remove(AssignedPartition partition) {
        AssignedPartition last = members.remove(members.size() - 1);
        if (!last.equals(partition)) {
            members.set(partition.memberIndex, last);
            last.memberIndex = partition.memberIndex;
        }
        partition.session = null;
        changed.remove(partition);
        if (partition.listedIn == this) {
            partition.listedIn = null;
            forgotten.put(partition.name, partition);
        }
    }

    /** Includes the partition in the next request. */
    void touch(AssignedPartition partition) {
        changed.add(partition);
    }

    /**
     * Builds the next request. The caller adds the remaining settings.
     *
     * @param serial greater than that of all earlier requests
     * @param partitionMaxBytes the size limit per partition
     */
    Call next(short version, long serial, int partitionMaxBytes) {
        boolean ids = version >= FIRST_VERSION_WITH_IDS;
        if (ids != byIds || version < FIRST_VERSION_WITH_SESSIONS) {
            reset(true);
            byIds = ids;
        }
        boolean full = epoch == INITIAL_EPOCH;
        FetchRequestData request = new FetchRequestData();
        if (version >= FIRST_VERSION_WITH_SESSIONS) {
            request.setSessionId(id).setSessionEpoch(epoch);
        }
        IdentityHashMap<AssignedTopic, FetchTopic> topics = new IdentityHashMap<>();
        int named = 0;
        for (AssignedPartition partition : full ? members : changed) {
            name(partition, request, topics, serial, partitionMaxBytes);
            named++;
        }
        changed.clear();
        if (!full) {
            forget(request);
        }
        forgotten.clear();
        inFlight = true;
        return new Call(this, serial, request, full, named);
    }

    private void name(
            AssignedPartition partition,
            FetchRequestData request,
            IdentityHashMap<AssignedTopic, FetchTopic> topics,
            long serial,
            int partitionMaxBytes) {
        FetchTopic topic = topics.get(partition.topic);
        if (topic == null) {
            topic = new FetchTopic();
            if (byIds) {
                topic.setTopicId(partition.topic.id);
            } else {
                topic.setTopic(partition.topic.name);
            }
            topics.put(partition.topic, topic);
            request.topics().add(topic);
        }
        topic.partitions()
                .add(new FetchPartition()
                        .setPartition(partition.partition)
                        .setCurrentLeaderEpoch(partition.leaderEpoch)
                        .setFetchOffset(partition.fetchOffset)
                        .setPartitionMaxBytes(partitionMaxBytes));
        partition.listedIn = this;
        if (partition.joinedSerial == Long.MAX_VALUE) {
            partition.joinedSerial = serial;
        }
    }

    private void forget(FetchRequestData request) {
        IdentityHashMap<AssignedTopic, ForgottenTopic> topics = new IdentityHashMap<>();
        for (AssignedPartition partition : forgotten.values()) {
            ForgottenTopic topic = topics.get(partition.topic);
            if (topic == null) {
                topic = new ForgottenTopic();
                if (byIds) {
                    topic.setTopicId(partition.topic.id);
                } else {
                    topic.setTopic(partition.topic.name);
                }
                topics.put(partition.topic, topic);
                request.forgottenTopicsData().add(topic);
            }
            topic.partitions().add(partition.partition);
        }
    }

    /**
     * Handles a response without a top-level error.
     *
     * @param sessionId the session id in the response
     * @param responded the number of partitions in the response
     */
    void onResponse(Call call, int sessionId, int responded) {
        inFlight = false;
        if (sessionId == NO_SESSION) {
            reset(false);
        } else if (outdated || (call.full() && responded < call.named())) {
            id = sessionId;
            reset(true);
        } else {
            id = sessionId;
            epoch = epoch == Integer.MAX_VALUE ? 1 : epoch + 1;
        }
    }

    void onTopLevelError(Errors error) {
        inFlight = false;
        reset(error != Errors.FETCH_SESSION_ID_NOT_FOUND);
    }

    /** Handles a request that received no response. */
    void onLost() {
        inFlight = false;
        reset(true);
    }

    /** Forces a full request, because a topic id has changed and the broker's session is stale. */
    void restart() {
        reset(true);
    }

    /** @param closing whether to keep the old session id, so that the next request closes that session */
    private void reset(boolean closing) {
        id = closing ? id : NO_SESSION;
        epoch = INITIAL_EPOCH;
        forgotten.clear();
        outdated = inFlight;
    }
}
