package io.braid.broker.gateway;

import io.braid.broker.descriptor.NamedTopics;
import io.braid.protocol.HeapMeter;
import io.braid.protocol.fetch.FetchKey;
import io.braid.protocol.fetch.IncrementalFetch;
import io.braid.protocol.records.FetchedRecords;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchRequestData.ForgottenTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.FetchableTopicResponse;
import org.apache.kafka.common.message.FetchResponseData.LeaderIdAndEpoch;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FetchMetadata;

/**
 * The fetch session (KIP-227) of a gateway client. The client has at most one session, and the gateway keeps a session
 * with each leader for its partitions. Leaders receive only changes, so the cost of a fetch depends on the partitions
 * with data.
 *
 * <p>Has no clock or network dependencies. Owned by the connection's event loop.
 */
final class SplitSession {
    /** The session id of a sessionless request. */
    static final int NONE = 0;

    private static final Set<Errors> SESSION_LOST = Set.of(
            Errors.FETCH_SESSION_ID_NOT_FOUND, Errors.INVALID_FETCH_SESSION_EPOCH, Errors.FETCH_SESSION_TOPIC_ID_ERROR);

    private static final class CachedPartition {
        FetchPartition requested;
        int leader = Routing.NO_BROKER;
        /** Whether the partition existed when its leader was last looked up. */
        boolean exists;
    }

    /** A session with one leader. */
    private final class LeaderSession {
        final IncrementalFetch<FetchKey> protocol;
        int rows;

        LeaderSession(int previousId) {
            protocol = new IncrementalFetch<>(IncrementalFetch.Order.BY_TOPIC, byTopicId, previousId);
        }
    }

    private final int id;
    private final boolean byTopicId;
    private int nextEpoch = FetchMetadata.INITIAL_EPOCH + 1;
    private final Map<FetchKey, CachedPartition> rows = new LinkedHashMap<>();
    private final Map<Integer, LeaderSession> leaderSessions = new HashMap<>();
    private long mapVersion = -1;
    private long heapBytes;

    // State of the response being built.
    private final Map<FetchKey, PartitionData> found = new LinkedHashMap<>();
    private boolean needsRetry;
    private Errors error = Errors.NONE;
    private boolean hasUpdates;
    private int throttleMs;

    /**
     * @param id the id that the client sees, or {@link #NONE} for a sessionless request
     * @param byTopicId whether the client identifies topics by id
     */
    SplitSession(int id, boolean byTopicId) {
        this.id = id;
        this.byTopicId = byTopicId;
    }

    /**
     * Creates a session that replaces {@code before}, whose leader sessions are closed by the next request to each
     * leader.
     */
    SplitSession(int id, boolean byTopicId, SplitSession before) {
        this(id, byTopicId);
        before.leaderSessions.forEach(
                (broker, leg) -> leaderSessions.put(broker, new LeaderSession(leg.protocol.id())));
    }

    int id() {
        return id;
    }

    boolean byTopicId() {
        return byTopicId;
    }

    int size() {
        return rows.size();
    }

    /** Returns the estimated heap usage of the session's partitions. */
    long heapBytes() {
        return heapBytes;
    }

    /**
     * Returns a replacement without partitions. It keeps the ids of the leader sessions, so that the client's next
     * session can close them.
     */
    SplitSession evicted() {
        return new SplitSession(NONE, byTopicId, this);
    }

    /** Returns the epoch that the client's next request must have. */
    int nextEpoch() {
        return nextEpoch;
    }

    void advanceEpoch() {
        nextEpoch = FetchMetadata.nextEpoch(nextEpoch);
    }

    /** Applies a request's added and forgotten partitions, and starts a new response. */
    void update(FetchRequestData request) {
        found.clear();
        needsRetry = false;
        error = Errors.NONE;
        hasUpdates = false;
        throttleMs = 0;
        for (FetchTopic topic : request.topics()) {
            for (FetchPartition partition : topic.partitions()) {
                FetchKey key = key(topic.topic(), topic.topicId(), partition.partition());
                CachedPartition row = rows.computeIfAbsent(key, k -> new CachedPartition());
                if (row.requested == null) {
                    heapBytes += HeapMeter.sessionBytes(key.topic());
                }
                row.requested = partition;
                if (row.leader == Routing.NO_BROKER) {
                    mapVersion = -1; // forces a leader lookup
                } else {
                    leaderSessions.get(row.leader).protocol.touch(key);
                }
            }
        }
        for (ForgottenTopic topic : request.forgottenTopicsData()) {
            for (int partition : topic.partitions()) {
                FetchKey key = key(topic.topic(), topic.topicId(), partition);
                CachedPartition removed = rows.remove(key);
                if (removed != null) {
                    heapBytes -= HeapMeter.sessionBytes(key.topic());
                    leave(key, removed);
                }
            }
        }
    }

    private FetchKey key(String topic, Uuid topicId, int partition) {
        return FetchKey.of(byTopicId, topicId, topic, partition);
    }

    private void leave(FetchKey key, CachedPartition row) {
        LeaderSession leg = leaderSessions.get(row.leader);
        if (leg != null) {
            leg.rows--;
            leg.protocol.remove(key, true);
        }
        row.leader = Routing.NO_BROKER;
    }

    /** Returns the topics whose leaders {@link #parts} looks up again. Valid until the next {@link #update}. */
    NamedTopics topicsToLocate(ClusterMap map) {
        return mapVersion == map.image().version()
                ? NamedTopics.NONE
                : visitor -> rows.keySet().forEach(key -> visitor.either(key.topic(), key.topicId()));
    }

    /** Returns the next request for each leader. Partitions without a leader are skipped until they have one. */
    Map<Integer, FetchRequestData> parts(ClusterMap map, FetchRequestData request, int maxWaitMs) {
        if (mapVersion != map.image().version()) {
            mapVersion = map.image().version();
            rows.forEach((key, row) -> locate(map, key, row));
        }
        needsRetry = false;
        long requested =
                leaderSessions.values().stream().filter(leg -> leg.rows > 0).count();
        Map<Integer, FetchRequestData> parts = new LinkedHashMap<>();
        leaderSessions.forEach((broker, leg) -> {
            if (leg.rows > 0) {
                parts.put(broker, part(map, broker, leg, request, maxWaitMs).setMaxBytes((int)
                        Math.max(1, request.maxBytes() / requested)));
            }
        });
        if (rows.isEmpty()) {
            parts.put(map.self(), part(map, map.self(), new LeaderSession(NONE), request, maxWaitMs));
        }
        return parts;
    }

    private void locate(ClusterMap map, FetchKey key, CachedPartition row) {
        int leader = map.leader(key.topic(), key.topicId(), key.partition());
        row.exists = map.has(key.topic(), key.topicId(), key.partition());
        if (leader != row.leader) {
            leave(key, row);
            row.leader = leader;
            if (leader != Routing.NO_BROKER) {
                LeaderSession leg = leaderSessions.computeIfAbsent(leader, broker -> new LeaderSession(NONE));
                leg.rows++;
                leg.protocol.add(key);
            }
        }
    }

    private FetchRequestData part(
            ClusterMap map, int broker, LeaderSession leg, FetchRequestData request, int maxWaitMs) {
        Iterable<FetchKey> led = () -> rows.entrySet().stream()
                .filter(row -> row.getValue().leader == broker)
                .map(Map.Entry::getKey)
                .iterator();
        Function<FetchKey, FetchPartition> position = key -> position(map, key);
        FetchRequestData part =
                id == NONE ? leg.protocol.nextWithoutSession(led, position) : leg.protocol.next(led, position);
        return part.setReplicaId(request.replicaId())
                .setReplicaState(request.replicaState())
                .setMaxWaitMs(maxWaitMs)
                .setMinBytes(request.minBytes())
                .setMaxBytes(request.maxBytes())
                .setIsolationLevel(request.isolationLevel());
    }

    private FetchPartition position(ClusterMap map, FetchKey key) {
        FetchPartition requested = rows.get(key).requested;
        return requested.setCurrentLeaderEpoch(
                map.epoch(key.topic(), key.topicId(), key.partition(), requested.currentLeaderEpoch()));
    }

    /** Processes a leader's response and takes ownership of its records. */
    void onResponse(ClusterMap map, int broker, FetchResponseData response) {
        Errors whole = Errors.forCode(response.errorCode());
        throttleMs = Math.max(throttleMs, response.throttleTimeMs());
        if (SESSION_LOST.contains(whole) && id != NONE) {
            onLost(broker);
            return;
        }
        if (whole != Errors.NONE) {
            error = whole;
            hasUpdates = true;
            return;
        }
        LeaderSession leg = leaderSessions.get(broker);
        if (leg != null && id != NONE) {
            leg.protocol.onResponse(response.sessionId());
        }
        for (FetchableTopicResponse topic : response.responses()) {
            for (PartitionData partition : topic.partitions()) {
                onPartition(map, key(topic.topic(), topic.topicId(), partition.partitionIndex()), partition);
            }
        }
    }

    private void onPartition(ClusterMap map, FetchKey key, PartitionData partition) {
        Errors partitionError = Errors.forCode(partition.errorCode());
        boolean unknown =
                partitionError == Errors.UNKNOWN_TOPIC_OR_PARTITION || partitionError == Errors.UNKNOWN_TOPIC_ID;
        boolean moved = partitionError == Errors.OFFSET_NOT_AVAILABLE
                || map.hasMoved(key.topic(), key.topicId(), key.partition(), partitionError);
        CachedPartition row = rows.get(key);
        if (row == null) {
            release(partition);
        } else if (moved) {
            needsRetry = true;
            markChanged(key, row);
        } else {
            partition.setPreferredReadReplica(-1).setCurrentLeader(new LeaderIdAndEpoch());
            // As on a leader, a partition that was unknown or denied from the start does not end the wait for the
            // others.
            boolean rejected = (unknown && !row.exists) || partitionError == Errors.TOPIC_AUTHORIZATION_FAILED;
            hasUpdates |= (partitionError != Errors.NONE && !rejected)
                    || partition.records().sizeInBytes() > 0
                    || partition.divergingEpoch().epoch() >= 0;
            PartitionData before = found.put(key, partition);
            if (before != null) {
                release(before);
            }
        }
    }

    private void markChanged(FetchKey key, CachedPartition row) {
        LeaderSession leg = leaderSessions.get(row.leader);
        if (leg != null) {
            leg.protocol.touch(key);
        }
    }

    /** Resets the session with a leader after the leader or the session was lost. */
    void onLost(int broker) {
        LeaderSession leg = leaderSessions.get(broker);
        if (leg != null) {
            leg.protocol.restart();
            needsRetry = true;
        }
    }

    /** Returns whether there is data or an error that should end the client's wait. */
    boolean hasUpdates() {
        return hasUpdates;
    }

    /** Returns whether a partition needs a retry even if the map is current. */
    boolean needsRetry() {
        return needsRetry;
    }

    /** Returns whether any partition has no leader. */
    boolean lacksLeaders() {
        return leaderSessions.values().stream().mapToInt(leg -> leg.rows).sum() < rows.size();
    }

    /**
     * Builds the client's response. A partition whose leader has not responded appears to have no new data.
     *
     * @param all whether to list every partition
     */
    FetchResponseData response(boolean all) {
        FetchResponseData response = new FetchResponseData()
                .setThrottleTimeMs(throttleMs)
                .setErrorCode(error.code())
                .setSessionId(error == Errors.NONE ? id : NONE);
        if (error != Errors.NONE) {
            found.values().forEach(SplitSession::release);
            found.clear();
            return response;
        }
        if (all) {
            rows.keySet().forEach(key -> found.computeIfAbsent(key, SplitSession::nothing));
        }
        Map<FetchKey, FetchableTopicResponse> topics = new LinkedHashMap<>();
        found.forEach((key, partition) -> topics.computeIfAbsent(
                        key.withPartition(0),
                        k -> new FetchableTopicResponse().setTopic(k.topic()).setTopicId(k.topicId()))
                .partitions()
                .add(partition));
        found.clear();
        return response.setResponses(new ArrayList<>(topics.values()));
    }

    private static PartitionData nothing(FetchKey key) {
        return new PartitionData()
                .setPartitionIndex(key.partition())
                .setHighWatermark(-1)
                .setLastStableOffset(-1)
                .setLogStartOffset(-1)
                .setRecords(FetchedRecords.EMPTY);
    }

    static void release(PartitionData partition) {
        if (partition.records() instanceof FetchedRecords records) {
            records.release();
        }
    }
}
