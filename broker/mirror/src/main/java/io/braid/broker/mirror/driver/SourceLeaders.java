package io.braid.broker.mirror.driver;

import io.braid.broker.mirror.promote.PromotionCalls.Partition;
import io.braid.broker.mirror.source.PermittedLogins;
import io.braid.broker.mirror.source.SourceConnection;
import io.braid.broker.mirror.source.SourceConnector;
import io.braid.broker.mirror.source.SourceSettings;
import io.braid.broker.mirror.sync.SourceCalls;
import io.braid.broker.mirror.sync.SyncException;
import io.braid.image.MirrorLink;
import io.braid.image.link.MirrorSource;
import io.braid.protocol.runtime.NodeRuntime;
import java.net.InetSocketAddress;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.protocol.Errors;

/**
 * Finds the source's leaders for a promotion, and keeps a connection to each. Owned by the promotion's thread. Methods
 * block, and throw {@link SyncException}.
 */
final class SourceLeaders implements AutoCloseable {
    record Route(InetSocketAddress leader, int leaderEpoch) {}

    private final MirrorSource source;

    private final SourceConnector connector;
    private final Map<InetSocketAddress, SourceConnection> connections = new HashMap<>();
    /** See {@link LeaderEnds}. Any failure or lost connection clears it, because the source may have restarted. */
    private final Set<Long> compared = new HashSet<>();

    private MetadataResponseData metadata = new MetadataResponseData();
    private int nextAddress;

    SourceLeaders(NodeRuntime runtime, MirrorLink link, PermittedLogins logins) {
        source = link.source();
        connector = SourceConnector.withThread(
                runtime, "braid-mirror-ends", link.name(), logins.settingsOf(source), LeaderEnds.FETCH_BYTES);
    }

    boolean serves(MirrorLink link) {
        return source.equals(link.source());
    }

    /** Returns each partition's route, or empty if the source lacks the partition or has recreated its topic. */
    List<Optional<Route>> find(List<Partition> partitions) {
        List<String> names =
                partitions.stream().map(one -> one.topic().name()).distinct().toList();
        // A topic that spans many pages is described only once.
        if (partitions.get(0).index() == 0
                || names.stream().anyMatch(name -> metadata.topics().find(name) == null)) {
            metadata = describe(names);
        }
        requireAgreement(metadata);
        List<Optional<Route>> routes = partitions.stream().map(this::route).toList();
        if (routes.contains(Optional.empty())) {
            metadata = new MetadataResponseData();
        }
        return routes;
    }

    /** Throws unless the source's brokers agree on which of them are running. */
    void requireAgreement() {
        requireAgreement(describe(List.of()));
    }

    /**
     * A broker that has lost contact with its cluster still reports itself as a leader, and its old ends. It also still lists its
     * successor, which no longer lists it.
     */
    private void requireAgreement(MetadataResponseData known) {
        Set<Integer> ids = brokerIds(known);
        if (ids.size() > 1) {
            for (var broker : known.brokers()) {
                var address = InetSocketAddress.createUnresolved(broker.host(), broker.port());
                Set<Integer> listed = brokerIds(describe(address, List.of()));
                if (!listed.equals(ids)) {
                    throw new SyncException("a broker at the source has outdated metadata: broker " + broker.nodeId()
                            + " lists the brokers " + listed + " instead of " + ids);
                }
            }
        }
    }

    private static Set<Integer> brokerIds(MetadataResponseData response) {
        return response.brokers().stream().map(broker -> broker.nodeId()).collect(Collectors.toSet());
    }

    private MetadataResponseData describe(List<String> names) {
        List<InetSocketAddress> bootstrap = connector.settings().bootstrap();
        return describe(bootstrap.get(Math.floorMod(nextAddress, bootstrap.size())), names);
    }

    private MetadataResponseData describe(InetSocketAddress broker, List<String> names) {
        MetadataRequestData request = new MetadataRequestData().setAllowAutoTopicCreation(false);
        names.forEach(name -> request.topics().add(new MetadataRequestData.MetadataRequestTopic().setName(name)));
        var response = (MetadataResponseData)
                SourceCalls.await("describe the topics", connection(broker).send(request));
        if (!source.clusterId().equals(response.clusterId())) {
            throw new SyncException("the source's address now belongs to another cluster than " + source.clusterId());
        }
        response.topics()
                .forEach(topic ->
                        topic.partitions().sort(Comparator.comparingInt(MetadataResponsePartition::partitionIndex)));
        return response;
    }

    private Optional<Route> route(Partition partition) {
        var topic = metadata.topics().find(partition.topic().name());
        Errors error = topic == null ? Errors.UNKNOWN_SERVER_ERROR : Errors.forCode(topic.errorCode());
        if (error != Errors.NONE && error != Errors.UNKNOWN_TOPIC_OR_PARTITION) {
            throw new SyncException("cannot describe " + partition.topic().name() + " at the source: " + error.name());
        }
        Uuid id = partition.topic().sourceId();
        if (partition.index() >= topic.partitions().size()
                || !(id.equals(Uuid.ZERO_UUID) || id.equals(topic.topicId()))) {
            return Optional.empty();
        }
        MetadataResponsePartition found = topic.partitions().get(partition.index());
        var leader = metadata.brokers().find(found.leaderId());
        if (leader == null) {
            throw new SyncException(partition.label() + " has no leader at the source");
        }
        return Optional.of(
                new Route(InetSocketAddress.createUnresolved(leader.host(), leader.port()), found.leaderEpoch()));
    }

    LeaderEnds endsAt(InetSocketAddress leader) {
        return new LeaderEnds(connection(leader), compared);
    }

    private SourceConnection connection(InetSocketAddress address) {
        SourceConnection connection = connections.get(address);
        if (connection == null || !connection.isOpen()) {
            connection = SourceCalls.await(
                    "connect to " + SourceSettings.format(address),
                    connector.connect(address.getHostString(), address.getPort(), SourceConnector.LOG_APIS));
            if (connections.put(address, connection) != null) {
                compared.clear();
            }
        }
        return connection;
    }

    /** Makes the next lookup query the next bootstrap server. */
    void forgetMetadata() {
        metadata = new MetadataResponseData();
        nextAddress++;
        compared.clear();
    }

    @Override
    public void close() {
        connections.values().forEach(SourceConnection::close);
        connector.closeWithThread();
    }
}
