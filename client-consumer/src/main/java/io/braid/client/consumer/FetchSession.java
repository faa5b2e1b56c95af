package io.braid.client.consumer;

import io.braid.protocol.fetch.IncrementalFetch;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FetchMetadata;

/**
 * The partitions that the consumer fetches from one broker, with their {@link IncrementalFetch} and the broker's backoff.
 *
 * <p>Guarded by the {@link Fetcher}'s lock.
 */
final class FetchSession {
    private static final short FIRST_VERSION_WITH_SESSIONS = 7;
    private static final short FIRST_VERSION_WITH_IDS = 13;

    final int broker;

    /** The serial of the last request whose response had room to spare, and so omitted no partition. */
    long drainedSerial;

    private final List<AssignedPartition> members = new ArrayList<>();
    private final IncrementalFetch<AssignedPartition> protocol =
            new IncrementalFetch<>(IncrementalFetch.Order.BY_TOPIC, false, IncrementalFetch.NO_SESSION);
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
        return protocol.id() == IncrementalFetch.NO_SESSION
                ? Optional.empty()
                : Optional.of(
                        new FetchRequestData().setSessionId(protocol.id()).setSessionEpoch(FetchMetadata.FINAL_EPOCH));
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
        if (protocol.add(partition)) {
            partition.listedIn = this; // This may be a new instance for the same partition.
        }
    }

    void remove(AssignedPartition partition) {
        AssignedPartition last = members.remove(members.size() - 1);
        if (!last.equals(partition)) {
            members.set(partition.memberIndex, last);
            last.memberIndex = partition.memberIndex;
        }
        partition.session = null;
        protocol.remove(partition, partition.listedIn == this);
        if (partition.listedIn == this) {
            partition.listedIn = null;
        }
    }

    /** Includes the partition in the next request. */
    void touch(AssignedPartition partition) {
        protocol.touch(partition);
    }

    /**
     * Builds the next request. The caller adds the remaining settings.
     *
     * @param serial greater than that of all earlier requests
     * @param partitionMaxBytes the size limit per partition
     */
    Call next(short version, long serial, int partitionMaxBytes) {
        protocol.useIds(version >= FIRST_VERSION_WITH_IDS);
        boolean hasSessions = version >= FIRST_VERSION_WITH_SESSIONS;
        boolean full = protocol.isFull() || !hasSessions;
        int named = full ? members.size() : protocol.changedCount();
        Function<AssignedPartition, FetchPartition> position = partition -> list(partition, serial, partitionMaxBytes);
        FetchRequestData request =
                hasSessions ? protocol.next(members, position) : protocol.nextWithoutSession(members, position);
        inFlight = true;
        return new Call(this, serial, request, full, named);
    }

    private FetchPartition list(AssignedPartition partition, long serial, int maxBytes) {
        partition.listedIn = this;
        partition.joinedSerial = Math.min(partition.joinedSerial, serial);
        return new FetchPartition()
                .setPartition(partition.partition)
                .setCurrentLeaderEpoch(partition.leaderEpoch)
                .setFetchOffset(partition.fetchOffset)
                .setPartitionMaxBytes(maxBytes);
    }

    /**
     * Handles a response without a top-level error.
     *
     * @param sessionId the session id in the response
     * @param responded the number of partitions in the response
     */
    void onResponse(Call call, int sessionId, int responded) {
        inFlight = false;
        protocol.onResponse(sessionId);
        if (call.full() && responded < call.named()) {
            protocol.restart();
        }
    }

    void onTopLevelError(Errors error) {
        inFlight = false;
        if (error == Errors.FETCH_SESSION_ID_NOT_FOUND) {
            protocol.onResponse(IncrementalFetch.NO_SESSION);
        } else {
            protocol.restart();
        }
    }

    /** Handles a request that received no response. */
    void onLost() {
        inFlight = false;
        protocol.restart();
    }

    /** Forces a full request, because a topic id has changed and the broker's session is stale. */
    void restart() {
        protocol.restart();
    }
}
