package io.braid.broker.mirror.fetch;

import io.braid.broker.mirror.source.SourceConnection;
import io.braid.broker.mirror.source.SourceConnector;
import io.braid.broker.mirror.source.SourceSettings;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseBroker;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.protocol.Errors;

/** Finds the source's leaders of active partitions, and keeps a connection to each. Owned by the link's thread. */
final class SourceMetadata {

    static final int MAX_TOPICS = 2_000;
    private static final int MAX_KNOWN_BROKERS = 8;

    private record Route(String address, FetchMode mode) {}

    private final LinkFetcher link;
    private final SourceConnector connector;
    private final String clusterId;
    /** The connections, in the order in which they get to fetch. */
    private final Map<Route, SourceBroker> brokers = new LinkedHashMap<>();

    private List<InetSocketAddress> addresses;
    private int nextAddress;
    private SourceConnection connection;
    private boolean requesting;

    /** Whether the last response may be stale, so that the next request goes to another address. */
    private boolean doubted;

    private String error = "";

    SourceMetadata(LinkFetcher link, SourceConnector connector, String clusterId) {
        this.link = link;
        this.connector = connector;
        this.clusterId = clusterId;
        this.addresses = connector.settings().bootstrap();
    }

    boolean isReady() {
        return !requesting;
    }

    /** Returns why the last request failed, or "". */
    String error() {
        return error;
    }

    /** Looks up partitions of up to {@link #MAX_TOPICS} topics, and assigns them to their leaders. */
    void findLeaders(Map<String, List<ActivePartition>> topics) {
        MetadataRequestData request = new MetadataRequestData().setAllowAutoTopicCreation(false);
        topics.keySet()
                .forEach(name -> request.topics().add(new MetadataRequestData.MetadataRequestTopic().setName(name)));
        requesting = true;
        link.then(connected(), SourceConnection::close, (opened, failure) -> {
            connection = opened;
            if (failure != null) {
                finish(topics, SourceConnector.describe(failure));
                return;
            }
            link.then(opened.send(request), (response, lost) -> {
                finish(
                        topics,
                        lost != null
                                ? SourceConnector.describe(lost)
                                : onResponse((MetadataResponseData) response, topics));
            });
        });
    }

    private CompletableFuture<SourceConnection> connected() {
        if (connection != null && connection.isOpen()) {
            return CompletableFuture.completedFuture(connection);
        }
        InetSocketAddress address = addresses.get(Math.floorMod(nextAddress++, addresses.size()));
        return connector.connect(address.getHostString(), address.getPort(), SourceConnector.LOG_APIS);
    }

    /** Fails the partitions that the response has not covered. */
    private void finish(Map<String, List<ActivePartition>> left, String problem) {
        requesting = false;
        error = problem;
        if ((doubted || !problem.isEmpty()) && connection != null) {
            connection.close();
            connection = null;
        }
        doubted = false;
        for (List<ActivePartition> partitions : left.values()) {
            for (ActivePartition partition : partitions) {
                partition.waiting = false;
                partition.core.onFailed(problem.isEmpty() ? "the source omits the topic" : problem, link.nowMs());
                link.advance(partition);
            }
        }
        link.wake();
    }

    private String onResponse(MetadataResponseData response, Map<String, List<ActivePartition>> topics) {
        if (!clusterId.equals(response.clusterId())) {
            return "the source's address now belongs to another cluster than " + clusterId
                    + "; correct it with braid mirror alter";
        }
        addresses = new ArrayList<>(connector.settings().bootstrap());
        response.brokers().stream()
                .filter(SourceMetadata::hasAddress)
                .limit(MAX_KNOWN_BROKERS)
                .forEach(broker -> addresses.add(addressOf(broker)));
        for (MetadataResponseData.MetadataResponseTopic topic : response.topics()) {
            List<ActivePartition> partitions = topics.remove(topic.name());
            if (partitions == null) {
                continue;
            }
            Map<Integer, MetadataResponsePartition> found = new HashMap<>();
            topic.partitions().forEach(one -> found.put(one.partitionIndex(), one));
            for (ActivePartition partition : partitions) {
                partition.waiting = false;
                if (!partition.removed) {
                    assign(partition, topic, found.get(partition.name.partition()), response);
                }
            }
        }
        return "";
    }

    private void assign(
            ActivePartition partition,
            MetadataResponseData.MetadataResponseTopic topic,
            MetadataResponsePartition found,
            MetadataResponseData response) {
        long nowMs = link.nowMs();
        PartitionFetcher core = partition.core;
        Errors topicError = Errors.forCode(topic.errorCode());
        core.onTopic(topicError, topic.topicId(), nowMs).ifPresent(stop -> link.append(partition, stop));
        doubted |= core.doubtsMetadata(nowMs);
        if (core.step() == PartitionFetcher.Step.LEADER && core.retryAtMs() <= nowMs) {
            MetadataResponseBroker leader =
                    found == null ? null : response.brokers().find(found.leaderId());
            if (leader != null && hasAddress(leader)) {
                partition.leaderEpoch = found.leaderEpoch();
                partition.fetchId = topic.topicId();
                broker(leader, topic.topicId(), core.mode(FetchMode.of(connection)))
                        .add(partition);
                return;
            }
            core.onFailed("the partition has no leader at the source", nowMs);
        }
        link.advance(partition);
    }

    private SourceBroker broker(MetadataResponseBroker leader, Uuid topicId, FetchMode mode) {
        String address = SourceSettings.format(addressOf(leader));
        Route route = new Route(address, mode);
        SourceBroker broker = brokers.get(route);
        if (broker == null || !broker.accepts(topicId)) {
            if (broker != null) {
                broker.fail("the source has topics without ids");
            }
            broker = new SourceBroker(link, address, !topicId.equals(Uuid.ZERO_UUID), mode);
            brokers.put(route, broker);
            broker.connect(connector, leader.host(), leader.port());
        }
        return broker;
    }

    private static boolean hasAddress(MetadataResponseBroker broker) {
        return broker.port() > 0 && broker.port() <= 0xFFFF;
    }

    private static InetSocketAddress addressOf(MetadataResponseBroker broker) {
        return InetSocketAddress.createUnresolved(broker.host(), broker.port());
    }

    int brokerCount() {
        return brokers.size();
    }

    /** Lets every broker send its next fetch. */
    void fetch() {
        List.copyOf(brokers.values()).forEach(SourceBroker::fetch);
    }

    void closeUnused() {
        brokers.values().removeIf(broker -> {
            if (broker.isUnused()) {
                broker.close();
            }
            return broker.isUnused();
        });
    }

    void close() {
        brokers.values().forEach(SourceBroker::close);
        if (connection != null) {
            connection.close();
        }
    }
}
