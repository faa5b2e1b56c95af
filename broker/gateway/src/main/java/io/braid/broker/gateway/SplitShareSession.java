package io.braid.broker.gateway;

import io.braid.broker.queue.session.SessionCharge;
import io.braid.broker.queue.session.ShareRequest;
import io.braid.broker.share.QueueId;
import io.braid.protocol.network.SharedBudget;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.requests.ApiError;

/** A gateway client's share session, or one sessionless request, divided among the leaders of its partitions. Owned by the connection's event loop. */
final class SplitShareSession {
    private final String group;
    private final SessionCharge charge;
    private final Map<QueueId, LeaderShareSession> partitions = new LinkedHashMap<>();
    private final Map<Integer, LeaderShareSession> byBroker = new TreeMap<>();
    private long placedVersion = -1;
    private int nextEpoch;

    /** Starts at random, so that sessionless requests also favor no leader. */
    private int turn;

    /** Whether the last response was full, so that one leader can probably fill the next. */
    boolean hasBacklog = true;

    SplitShareSession(ShareRequest first, SharedBudget heap) {
        this.turn = first.context().runtime().fastRandom().nextInt();
        this.group = first.group();
        this.charge = new SessionCharge(heap, first.context().principal(), group);
    }

    /** Advances the epoch, and adds and forgets the request's partitions. */
    ApiError update(ShareRequest request, ClusterMap map) {
        ApiError error = request.checkEpoch(nextEpoch);
        if (error.isFailure()) {
            return error;
        }
        nextEpoch = ShareRequest.nextEpoch(request.epoch());
        if (!request.isFetch() || request.closes()) {
            return ApiError.NONE;
        }
        if (request.opens()) {
            List.copyOf(partitions.keySet()).forEach(this::forget);
        }
        List<QueueId> added = new ArrayList<>(request.added());
        added.removeIf(partitions::containsKey);
        error = charge.resize(partitions.size() + added.size());
        if (error.isFailure()) {
            return error;
        }
        // All partitions share one copy of the group id, which may be long.
        added.forEach(id ->
                partitions.computeIfAbsent(new QueueId(group, id.topicId(), id.partition()), own -> place(own, map)));
        request.forgotten().forEach(this::forget);
        return charge.resize(partitions.size());
    }

    /** Returns the current leaders, starting with another one each time. Partitions without a leader belong to {@link Routing#NO_BROKER}. */
    List<LeaderShareSession> leaders(ClusterMap map) {
        if (placedVersion != map.image().version()) {
            placedVersion = map.image().version();
            partitions.replaceAll((id, before) -> {
                if (before.broker == leaderOf(id, map)) {
                    return before;
                }
                before.remove(id);
                return place(id, map);
            });
        }
        List<LeaderShareSession> leaders = new ArrayList<>(byBroker.values());
        leaders.removeIf(LeaderShareSession::isEmpty);
        Collections.rotate(leaders, turn++);
        return leaders;
    }

    /** Returns the brokers that may have a session of this member. */
    List<Integer> contactedBrokers() {
        return byBroker.values().stream()
                .filter(LeaderShareSession::wasContacted)
                .map(leader -> leader.broker)
                .toList();
    }

    void release() {
        charge.release();
    }

    static int leaderOf(QueueId id, ClusterMap map) {
        return map.leader("", id.topicId(), id.partition());
    }

    private LeaderShareSession place(QueueId id, ClusterMap map) {
        LeaderShareSession leader = byBroker.computeIfAbsent(leaderOf(id, map), LeaderShareSession::new);
        leader.add(id);
        return leader;
    }

    private void forget(QueueId id) {
        LeaderShareSession leader = partitions.remove(id);
        if (leader != null) {
            leader.remove(id);
        }
    }
}
