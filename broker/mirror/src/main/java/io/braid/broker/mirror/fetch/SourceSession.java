package io.braid.broker.mirror.fetch;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.requests.FetchMetadata;

/**
 * The client side of an incremental fetch session (KIP-227). A request costs what has changed, unless the source grants
 * no session. Pure; owned by the link's thread.
 */
final class SourceSession {

    /** A partition as the session names it: by topic id, or else by topic name. */
    private record Key(String topic, Uuid id, int partition) {}

    /** A partition in the session. */
    static final class Member {
        final ActivePartition partition;
        private final Key key;
        /** The fetch offset that the source knows, or -1. */
        long sentOffset = -1;

        private Member(ActivePartition partition, Key key) {
            this.partition = partition;
            this.key = key;
        }
    }

    private final boolean byId;
    private final IsolationLevel isolation;
    /** In request order. A partition that returns records moves to the end, so that all get a turn. */
    private final Map<Key, Member> members = new LinkedHashMap<>();

    private final Set<Member> changed = new LinkedHashSet<>();
    private final Set<Key> forgotten = new LinkedHashSet<>();
    private FetchMetadata next = FetchMetadata.INITIAL;
    private boolean refreshing;

    SourceSession(boolean byId, FetchMode mode) {
        this.byId = byId;
        this.isolation =
                mode == FetchMode.BRAID_COMMITTED ? IsolationLevel.READ_COMMITTED : IsolationLevel.READ_UNCOMMITTED;
    }

    private Key key(String topic, Uuid id, int partition) {
        return byId ? new Key("", id, partition) : new Key(topic, Uuid.ZERO_UUID, partition);
    }

    private Key key(ActivePartition partition) {
        return key(partition.name.topic(), partition.fetchId, partition.name.partition());
    }

    void add(ActivePartition partition) {
        Member member = new Member(partition, key(partition));
        members.put(member.key, member);
        changed.add(member);
    }

    void remove(ActivePartition partition) {
        Member member = members.remove(key(partition));
        if (member != null) {
            changed.remove(member);
            if (member.sentOffset >= 0) {
                forgotten.add(member.key);
            }
        }
    }

    /** Returns the member that a part of a response is for, or null if it has left the session since the request. */
    Member find(FetchResponseData.FetchableTopicResponse topic, int partition) {
        Member member = members.get(key(topic.topic(), topic.topicId(), partition));
        return member == null || member.sentOffset < 0 ? null : member;
    }

    /** Includes a member in the next request if its fetch offset has moved. */
    void update(Member member) {
        if (member.sentOffset != member.partition.core.fetchOffset() && members.remove(member.key, member)) {
            members.put(member.key, member);
            changed.add(member);
        }
    }

    /** Names a partition in the next request. Braid reports a new log start offset only along with records, or for a named partition in a fetch that does not wait. */
    void refresh(ActivePartition partition) {
        Member member = members.get(key(partition));
        if (member != null) {
            changed.add(member);
            refreshing = true;
        }
    }

    Collection<Member> members() {
        return members.values();
    }

    /** Builds the next request. It does not wait at the source if it adds partitions, whose offsets are unknown. */
    FetchRequestData request(int maxBytes, int maxWaitMs) {
        FetchRequestData request = new FetchRequestData()
                .setIsolationLevel(isolation.id())
                .setMinBytes(1)
                .setMaxBytes(maxBytes)
                .setMaxWaitMs(refreshing ? 0 : maxWaitMs)
                .setSessionId(next.sessionId())
                .setSessionEpoch(next.epoch());
        refreshing = false;
        if (next.isFull()) {
            forgotten.clear();
        }
        List<Member> sending = new ArrayList<>(next.isFull() ? members.values() : changed);
        changed.clear();
        for (Member member : sending) {
            if (member.sentOffset < 0) {
                request.setMaxWaitMs(0);
            }
            if (forgotten.contains(member.key)) {
                changed.add(member); // the source reports unchanged offsets only for a partition that is new to it
            } else {
                add(request, member);
            }
        }
        for (Key key : forgotten) {
            request.forgottenTopicsData()
                    .add(new FetchRequestData.ForgottenTopic()
                            .setTopic(key.topic())
                            .setTopicId(key.id())
                            .setPartitions(List.of(key.partition())));
        }
        forgotten.clear();
        return request;
    }

    private static void add(FetchRequestData request, Member member) {
        List<FetchRequestData.FetchTopic> topics = request.topics();
        FetchRequestData.FetchTopic topic = topics.isEmpty() ? null : topics.get(topics.size() - 1);
        if (topic == null
                || !topic.topic().equals(member.key.topic())
                || !topic.topicId().equals(member.key.id())) {
            topic = new FetchRequestData.FetchTopic()
                    .setTopic(member.key.topic())
                    .setTopicId(member.key.id());
            topics.add(topic);
        }
        member.sentOffset = member.partition.core.fetchOffset();
        topic.partitions()
                .add(new FetchRequestData.FetchPartition()
                        .setPartition(member.key.partition())
                        .setCurrentLeaderEpoch(member.partition.leaderEpoch)
                        .setFetchOffset(member.sentOffset)
                        .setLastFetchedEpoch(member.partition.core.lastFetchedEpoch())
                        .setPartitionMaxBytes(request.maxBytes()));
    }

    /** Advances the session. After an error, or without a session, the next request names all partitions. */
    void onResponse(FetchResponseData response) {
        if (response.errorCode() != 0 || response.sessionId() == FetchMetadata.INVALID_SESSION_ID) {
            next = FetchMetadata.INITIAL;
        } else {
            next = next.isFull() ? FetchMetadata.newIncremental(response.sessionId()) : next.nextIncremental();
        }
    }
}
