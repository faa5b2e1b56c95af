package io.braid.broker.mirror.fetch;

import io.braid.broker.mirror.source.SourceConnection;
import io.braid.broker.mirror.source.SourceConnector;
import io.braid.broker.shard.replica.PartitionCopy;
import io.braid.protocol.fetch.OffsetLookups;
import io.braid.protocol.network.LeasedResponse;
import io.braid.protocol.stream.StreamStateTag;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.ListOffsetsRequest;

/**
 * One connection to a broker of the source, with its fetch loop. The next fetch is sent while the shards append the last
 * response from its own buffer. After a failure, the partitions look for their leader again. Owned by the link's thread.
 */
final class SourceBroker {

    static final short EPOCH_VERSION = 12;
    static final short ID_VERSION = 13;

    /** A partition that becomes active waits this long at most for the fetch in flight. */
    private static final int MAX_WAIT_MS = 250;
    /** The pause after a small response, which keeps a busy source from causing a fetch per batch. */
    private static final long LINGER_MS = 10;

    private static final long QUIET_INTERVAL_MS = 200;
    private static final long REFRESH_INTERVAL_MS = 10_000;
    private static final long PAUSED_INTERVAL_MS = 2_000;

    private final LinkFetcher link;
    private final String address;
    private final boolean hasIds;
    private final FetchMode mode;
    private final Set<ActivePartition> partitions = new LinkedHashSet<>();

    private SourceConnection connection;
    private SourceSession session;
    private short version;
    private boolean fetching;
    private boolean closed;
    private long quietMs;
    private long refreshedMs;

    /** @param hasIds whether the source's metadata has topic ids */
    SourceBroker(LinkFetcher link, String address, boolean hasIds, FetchMode mode) {
        this.link = link;
        this.address = address;
        this.hasIds = hasIds;
        this.mode = mode;
    }

    void connect(SourceConnector connector, String host, int port) {
        link.then(
                connector.connect(host, port, SourceConnector.LOG_APIS), SourceConnection::close, (opened, failure) -> {
                    connection = opened;
                    if (failure != null) {
                        fail(SourceConnector.describe(failure));
                    } else if (closed || !opened.supports(ApiKeys.FETCH.id)) {
                        opened.close();
                        fail(address + " does not serve fetches; use the address of a broker of Kafka 2.4 or later");
                    } else {
                        version = (short)
                                Math.min(opened.version(ApiKeys.FETCH.id), hasIds ? Short.MAX_VALUE : EPOCH_VERSION);
                        session = new SourceSession(version >= ID_VERSION, mode);
                        List.copyOf(partitions).forEach(this::join);
                        fetch();
                    }
                });
    }

    /** Accepts a partition that looks for its leader. */
    void add(ActivePartition partition) {
        partition.leader = this;
        partition.waiting = true;
        partitions.add(partition);
        if (session != null) {
            join(partition);
        }
    }

    private void join(ActivePartition partition) {
        boolean checksIds = version >= ID_VERSION && partition.core.hasSourceId();
        partition.waiting = false;
        partition.core.onLeader(new SourceLeader(version >= EPOCH_VERSION, checksIds, mode), link.nowMs());
        if (link.hasFeed() && !partition.revisited) {
            partition.core.onSuspectedChange(partition.leaderEpoch);
        }
        resume(partition);
    }

    private void resume(ActivePartition partition) {
        if (partition.core.step() == PartitionFetcher.Step.FETCH) {
            session.add(partition);
        }
        link.advance(partition);
    }

    /** Takes a partition out of the fetches, but remains its leader. */
    void suspend(ActivePartition partition) {
        if (session != null) {
            session.remove(partition);
        }
    }

    /** Requests a partition's offsets again. */
    void refresh(ActivePartition partition) {
        if (session != null) {
            session.refresh(partition);
        }
    }

    void remove(ActivePartition partition) {
        suspend(partition);
        partitions.remove(partition);
        partition.leader = null;
    }

    /** Sends the next fetch, unless one is in flight or the link has no memory for it. */
    void fetch() {
        if (closed || fetching || session == null || session.members().isEmpty()) {
            return;
        }
        long sentMs = link.nowMs();
        long delayMs = link.budget().delayMs(sentMs);
        if (delayMs > 0) {
            pause(Math.min(delayMs, 1_000));
        } else if (link.budget().hasMemory()) {
            fetching = true;
            if (connection.hasVendorApis() && sentMs - refreshedMs >= REFRESH_INTERVAL_MS) {
                refreshedMs = sentMs;
                partitions.forEach(session::refresh);
            }
            boolean paused = link.paused();
            int maxBytes = paused ? 1 : link.fetchBytes();
            link.then(
                    connection.sendLeased(session.request(maxBytes, paused ? 0 : MAX_WAIT_MS), version),
                    LeasedResponse::release,
                    (response, failure) -> {
                        fetching = false;
                        if (failure != null) {
                            fail(SourceConnector.describe(failure));
                        } else if (closed) {
                            response.release();
                        } else {
                            long bytes = onResponse(response, sentMs, paused || link.paused());
                            pause(paused ? PAUSED_INTERVAL_MS : bytes < maxBytes / 4 ? LINGER_MS : 0);
                        }
                    });
        }
    }

    private void pause(long delayMs) {
        if (delayMs == 0) {
            fetch();
            return;
        }
        fetching = true;
        link.after(delayMs, () -> {
            fetching = false;
            fetch();
        });
    }

    private long onResponse(LeasedResponse leased, long sentMs, boolean paused) {
        FetchResponseData response = (FetchResponseData) leased.body();
        long nowMs = link.nowMs();
        Map<ActivePartition, PartitionCopy> copies = new LinkedHashMap<>();
        List<SourceSession.Member> touched = new ArrayList<>();
        long bytes = 0;
        boolean complete = response.errorCode() == 0 && response.throttleTimeMs() == 0;
        session.onResponse(response);
        for (FetchResponseData.FetchableTopicResponse topic : response.responses()) {
            for (FetchResponseData.PartitionData data : topic.partitions()) {
                bytes += FetchResponse.recordsSize(data);
                SourceSession.Member member = session.find(topic, data.partitionIndex());
                if (member == null || copies.containsKey(member.partition)) {
                    continue;
                }
                ActivePartition partition = member.partition;
                SourcePartitionData fetched = SourcePartitionData.of(member.sentOffset, data);
                partition.usedMs = fetched.records().hasRemaining() ? nowMs : partition.usedMs;
                if (paused) {
                    partition.core.onFetchedWhilePaused(fetched, nowMs);
                } else {
                    partition.core.onFetched(fetched, nowMs).ifPresent(copy -> copies.put(partition, copy));
                }
                touched.add(member);
            }
        }
        if (complete && nowMs - quietMs >= QUIET_INTERVAL_MS) {
            quietMs = nowMs;
            // Kafka returns at least one batch if it has one, but Braid returns none while its memory is exhausted.
            boolean drained = bytes == 0 && !paused && !connection.hasVendorApis();
            for (SourceSession.Member member : session.members()) {
                ActivePartition partition = member.partition;
                if (member.sentOffset == partition.core.fetchOffset() && !copies.containsKey(partition)) {
                    partition.checkedMs = sentMs;
                    Optional<PartitionCopy> copy = partition.core.onQuiet(nowMs, drained);
                    if (copy.isPresent()) {
                        copies.put(partition, copy.get());
                        touched.add(member);
                    }
                }
            }
        }
        for (SourceSession.Member member : touched) {
            session.update(member);
            link.advance(member.partition);
        }
        link.append(copies, bytes, leased::release);
        return bytes;
    }

    /** Requests the log start offsets of partitions whose fetch offsets are out of range. */
    void findLogStarts(List<ActivePartition> lost) {
        Map<TopicPartition, ActivePartition> byName = new LinkedHashMap<>();
        lost.forEach(partition -> byName.put(partition.name, partition));
        ListOffsetsRequestData request = OffsetLookups.request(byName.keySet(), (name, data) -> {
            data.setCurrentLeaderEpoch(byName.get(name).leaderEpoch)
                    .setTimestamp(ListOffsetsRequest.EARLIEST_TIMESTAMP);
            if (mode != FetchMode.KAFKA) {
                StreamStateTag.add(data, new byte[0]);
            }
        });
        link.then(connection.send(request.setTimeoutMs(10_000)), (reply, failure) -> {
            if (failure != null) {
                fail(SourceConnector.describe(failure));
                return;
            }
            OffsetLookups.results((ListOffsetsResponseData) reply).forEach((name, found) -> {
                if (found.errorCode() == 0 && found.offset() >= 0 && byName.containsKey(name)) {
                    StreamStateTag.in(found).ifPresent(byName.get(name).core::onStreamState);
                    onLogStart(byName.remove(name), found.offset());
                }
            });
            byName.values().forEach(partition -> onLogStart(partition, -1));
            fetch();
        });
    }

    private void onLogStart(ActivePartition partition, long offset) {
        if (!equals(partition.leader) || partition.core.step() != PartitionFetcher.Step.LOG_START) {
            return;
        }
        partition.waiting = false;
        if (offset < 0) {
            partition.core.onFailed("the source did not report the log start offset", link.nowMs());
        } else {
            partition.core.onLogStart(offset, link.nowMs()).ifPresent(stop -> link.append(partition, stop));
        }
        resume(partition);
    }

    /** Returns whether a partition with this id in the source's metadata can be fetched here. */
    boolean accepts(Uuid id) {
        return !closed && !(hasIds && id.equals(Uuid.ZERO_UUID));
    }

    boolean isUnused() {
        return partitions.isEmpty();
    }

    /** Closes the connection, and makes its partitions look for their leaders again. */
    void fail(String reason) {
        close();
        for (ActivePartition partition : List.copyOf(partitions)) {
            remove(partition);
            partition.waiting = false;
            partition.core.onFailed(reason, link.nowMs());
            link.advance(partition);
        }
    }

    void close() {
        closed = true;
        if (connection != null) {
            connection.close();
        }
    }
}
