package io.braid.client.consumer;

import io.braid.client.consumer.AssignedPartition.Stage;
import io.braid.client.routing.RoutingTable;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;

/**
 * Assigns partitions to the fetch sessions of their brokers. A partition is in a session exactly while it is fetchable;
 * call {@link #place} after any change to its state. Guarded by the {@link Fetcher}'s lock.
 */
final class FetchSessions {
    private static final long DETACHING_NS = 2_000_000_000;
    private static final int DETACHING_WAIT_MS = 20;

    /** The total number of partitions visited to build requests and process responses. */
    long touched;

    private final FetchSettings settings;
    private final ReceivedChunks received;
    private final Map<Integer, FetchSession> byBroker = new TreeMap<>();
    private long serial; // of the most recent request

    private OptionalLong detachedNs = OptionalLong.empty(); // when a scanned partition last joined a session

    FetchSessions(FetchSettings settings, ReceivedChunks received) {
        this.settings = settings;
        this.received = received;
    }

    Collection<FetchSession> all() {
        return byBroker.values();
    }

    /** Moves a partition to the correct session, or out of its session, after its state has changed. */
    void place(AssignedPartition partition, long nowNs) {
        if (partition.preferred != AssignedPartition.NO_BROKER && nowNs - partition.preferredUntilNs >= 0) {
            partition.preferred = AssignedPartition.NO_BROKER;
        }
        FetchSession wanted =
                fetchable(partition) ? byBroker.computeIfAbsent(partition.broker(), FetchSession::new) : null;
        if (wanted != partition.session) {
            leave(partition);
            if (wanted != null) {
                wanted.add(partition);
                if (partition.scanned != null) {
                    detachedNs = OptionalLong.of(nowNs);
                }
            }
        }
    }

    private boolean fetchable(AssignedPartition partition) {
        return partition.stage == Stage.READY
                && !partition.attached
                && !partition.paused
                && !partition.delayed
                && partition.broker() != AssignedPartition.NO_BROKER
                && received.hasRoom(partition);
    }

    /**
     * Removes a partition from its session, so that in-flight data for it is ignored. The caller must then call
     * {@link #place}.
     */
    static void leave(AssignedPartition partition) {
        if (partition.session != null) {
            partition.session.remove(partition);
        }
    }

    /** Moves the partitions of an unreachable preferred read replica back to their leaders. */
    void backToLeaders(FetchSession session, long nowNs) {
        for (AssignedPartition partition : List.copyOf(session.members())) {
            if (partition.preferred != AssignedPartition.NO_BROKER) {
                partition.preferred = AssignedPartition.NO_BROKER;
                place(partition, nowNs);
            }
        }
    }

    /** Restarts all sessions after a topic id has changed; see {@link FetchSession#restart}. */
    void restart() {
        byBroker.values().forEach(FetchSession::restart);
    }

    /** Removes the sessions of brokers that have left the cluster. */
    void onRouting(RoutingTable table) {
        byBroker.values()
                .removeIf(session -> session.isEmpty()
                        && !session.inFlight()
                        && !table.brokers().containsKey(session.broker));
    }

    /** Returns the sessions that may send a request now. */
    List<FetchSession> sendable(long nowNs) {
        List<FetchSession> found = new ArrayList<>();
        if (received.makeRoom()) {
            for (FetchSession session : byBroker.values()) {
                if (session.maySend(nowNs)) {
                    found.add(session);
                }
            }
        }
        return found;
    }

    /**
     * Returns whether any session could send. Check this after freeing memory, because nothing else wakes the fetch
     * loop then.
     */
    boolean maySend(long nowNs) {
        for (FetchSession session : byBroker.values()) {
            if (session.maySend(nowNs)) {
                return received.mayHaveRoom();
            }
        }
        return false;
    }

    /** Builds the next request of a session that may send; see {@link FetchSession#next}. */
    FetchSession.Call next(FetchSession session, short version) {
        FetchSession.Call call = session.next(version, ++serial, settings.partitionMaxBytes());
        int brokers =
                (int) byBroker.values().stream().filter(one -> !one.isEmpty()).count();
        call.request().setMaxBytes(received.responseBytes(brokers));
        touched += call.named();
        return call;
    }

    /** Returns the serial of the most recent request. */
    long serial() {
        return serial;
    }

    /** Shortens a request's wait while partitions are leaving scans, because they can join only the next request. */
    int maxWaitMs(int configuredMs, long nowNs) {
        boolean detaching = detachedNs.isPresent() && nowNs - detachedNs.getAsLong() < DETACHING_NS;
        return detaching ? Math.min(configuredMs, DETACHING_WAIT_MS) : configuredMs;
    }

    /**
     * Handles a missing response. Partitions fetched from a follower return to their leaders; the others wait for a
     * reconnect or a metadata update.
     */
    void onLost(FetchSession.Call call, long nowNs) {
        call.session().onLost();
        backToLeaders(call.session(), nowNs);
    }

    /** Backs off after a request could not be built or its response could not be processed. */
    void onUnusable(FetchSession.Call call, long nowNs) {
        call.session().onLost();
        backOff(call.session(), nowNs);
    }

    void backOff(FetchSession session, long nowNs) {
        session.backOff(nowNs + settings.retryBackoffMaxNs());
    }

    /**
     * Returns the nanoseconds until the first session's backoff expires, or {@link Long#MAX_VALUE} if no session is
     * backing off.
     */
    long remainingBackoffNs(long nowNs) {
        long nextNs = Long.MAX_VALUE;
        for (FetchSession session : byBroker.values()) {
            nextNs = Math.min(nextNs, session.remainingBackoffNs(nowNs));
        }
        return nextNs;
    }
}
