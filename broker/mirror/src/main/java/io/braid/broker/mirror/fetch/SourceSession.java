package io.braid.broker.mirror.fetch;

import io.braid.protocol.fetch.FetchKey;
import io.braid.protocol.fetch.IncrementalFetch;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;

/**
 * The partitions that a link fetches from one broker of its source, with their {@link IncrementalFetch}.
 * Pure; owned by the link's thread.
 */
final class SourceSession {

    /** A partition in the session. */
    static final class Member {
        final ActivePartition partition;
        private final FetchKey key;
        /** The fetch offset that the source knows, or -1. */
        long sentOffset = -1;

        private Member(ActivePartition partition, FetchKey key) {
            this.partition = partition;
            this.key = key;
        }
    }

    private final boolean byId;
    private final IsolationLevel isolation;
    /** In request order. A partition that returns records moves to the end, so that all get a turn. */
    private final Map<FetchKey, Member> members = new LinkedHashMap<>();

    private final IncrementalFetch<FetchKey> protocol;
    private boolean needsOffsets;

    SourceSession(boolean byId, FetchMode mode) {
        this.byId = byId;
        this.protocol = new IncrementalFetch<>(IncrementalFetch.Order.AS_GIVEN, byId, IncrementalFetch.NO_SESSION);
        this.isolation =
                mode == FetchMode.BRAID_COMMITTED ? IsolationLevel.READ_COMMITTED : IsolationLevel.READ_UNCOMMITTED;
    }

    private FetchKey key(ActivePartition partition) {
        return FetchKey.of(byId, partition.fetchId, partition.name.topic(), partition.name.partition());
    }

    void add(ActivePartition partition) {
        Member member = new Member(partition, key(partition));
        members.put(member.key, member);
        protocol.addAsNew(member.key);
    }

    void remove(ActivePartition partition) {
        Member member = members.remove(key(partition));
        if (member != null) {
            protocol.remove(member.key, member.sentOffset >= 0);
        }
    }

    /** Returns the member that a part of a response is for, or null if it has left the session since the request. */
    Member find(FetchResponseData.FetchableTopicResponse topic, int partition) {
        Member member = members.get(FetchKey.of(byId, topic.topicId(), topic.topic(), partition));
        return member == null || member.sentOffset < 0 ? null : member;
    }

    /** Includes a member in the next request if its fetch offset has moved. */
    void update(Member member) {
        if (member.sentOffset != member.partition.core.fetchOffset() && members.remove(member.key, member)) {
            members.put(member.key, member);
            protocol.touch(member.key);
        }
    }

    /** Names a partition in the next request. Braid reports a new log start offset only along with records, or for a named partition in a fetch that does not wait. */
    void refresh(ActivePartition partition) {
        Member member = members.get(key(partition));
        if (member != null) {
            protocol.touch(member.key);
            needsOffsets = true;
        }
    }

    Collection<Member> members() {
        return members.values();
    }

    /** Builds the next request. It does not wait at the source if it adds partitions, whose offsets are unknown. */
    FetchRequestData request(int maxBytes, int maxWaitMs) {
        FetchRequestData request = protocol.next(members.keySet(), key -> list(members.get(key), maxBytes));
        boolean waits = !needsOffsets && protocol.changedCount() == 0;
        needsOffsets = false;
        return request.setIsolationLevel(isolation.id())
                .setMinBytes(1)
                .setMaxBytes(maxBytes)
                .setMaxWaitMs(waits ? maxWaitMs : 0);
    }

    private FetchRequestData.FetchPartition list(Member member, int maxBytes) {
        needsOffsets |= member.sentOffset < 0;
        member.sentOffset = member.partition.core.fetchOffset();
        return new FetchRequestData.FetchPartition()
                .setPartition(member.key.partition())
                .setCurrentLeaderEpoch(member.partition.leaderEpoch)
                .setFetchOffset(member.sentOffset)
                .setLastFetchedEpoch(member.partition.core.lastFetchedEpoch())
                .setPartitionMaxBytes(maxBytes);
    }

    /** Advances the session. After an error, or without a session, the next request names all partitions. */
    void onResponse(FetchResponseData response) {
        protocol.onResponse(response.errorCode() == 0 ? response.sessionId() : IncrementalFetch.NO_SESSION);
    }
}
