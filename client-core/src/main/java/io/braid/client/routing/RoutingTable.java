package io.braid.client.routing;

import io.braid.client.annotation.Internal;
import io.braid.protocol.trie.HashTrie;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * A client's snapshot of the cluster: the brokers, and the partition leaders of the topics in use. Immutable.
 *
 * <p>On a Braid cluster, a topic is stored as its placement rules and all topics share one shard table, so a topic with
 * a million partitions takes a few hundred bytes. A new table shares all unchanged data with its predecessor. The
 * version is the metadata version on Braid, which never decreases, and 0 on Kafka.
 */
public final class RoutingTable {
    public static final RoutingTable EMPTY =
            new RoutingTable(0, false, "", Map.of(), ShardTable.EMPTY, HashTrie.empty(new Names()));

    private final long version;

    /** The id of the only broker if it is a gateway that reports the true leaders of shards, or else NONE. */
    private final int gateway;

    private final String clusterId;
    private final Map<Integer, BrokerNode> brokers;
    private final ShardTable shards;
    private final HashTrie<String, TopicRoute> topics;

    private RoutingTable(
            long version,
            boolean throughGateway,
            String clusterId,
            Map<Integer, BrokerNode> brokers,
            ShardTable shards,
            HashTrie<String, TopicRoute> topics) {
        this.version = version;
        this.gateway = throughGateway ? brokers.keySet().stream().findFirst().orElse(ShardTable.NONE) : ShardTable.NONE;
        this.clusterId = clusterId;
        this.brokers = brokers;
        this.shards = shards;
        this.topics = topics;
    }

    public long version() {
        return version;
    }

    /** Returns the cluster id, or the empty string until a broker has reported it. */
    public String clusterId() {
        return clusterId;
    }

    /** Returns the live brokers by id. */
    public Map<Integer, BrokerNode> brokers() {
        return brokers;
    }

    /** Returns the topic if it is in use and known to exist. */
    public Optional<TopicRoute> topic(String name) {
        return Optional.ofNullable(topics.get(name));
    }

    /** Returns a copy of the topic names. */
    public Set<String> topics() {
        Set<String> names = new HashSet<>();
        topics.forEach(topic -> names.add(topic.name()));
        return names;
    }

    public int topicCount() {
        return topics.size();
    }

    /** Visits all topics in no particular order. */
    public void forEachTopic(Consumer<TopicRoute> action) {
        topics.forEach(action);
    }

    /**
     * Calls {@code action(before, now)} for each topic that differs from an earlier table, passing null for a topic
     * that is absent. The cost is proportional to the number of changes.
     */
    public void forEachChange(RoutingTable before, BiConsumer<TopicRoute, TopicRoute> action) {
        topics.difference(before.topics, action);
    }

    /** Returns whether both tables share one shard table, and thus all shard leaders. Their topics may differ. */
    public boolean sharesLeadersWith(RoutingTable other) {
        return shards == other.shards && gateway == other.gateway;
    }

    /** Returns the id of a partition's leader, or {@link ShardTable#NONE}. */
    public int leader(TopicRoute topic, int partition) {
        int leader = shardLeader(topic, partition);
        return throughGateway() && leader != ShardTable.NONE && topic instanceof PlacedTopic ? gateway : leader;
    }

    boolean throughGateway() {
        return gateway != ShardTable.NONE;
    }

    /** Returns a table with only these brokers. */
    RoutingTable reachedAt(Collection<BrokerNode> nodes, boolean isGateway) {
        return new RoutingTable(version, isGateway, clusterId, byId(nodes), shards, topics);
    }

    /** Like {@link #leader}, but returns the true leader even if a gateway stands in for it. */
    @Internal
    public int shardLeader(TopicRoute topic, int partition) {
        return topic.leader(Objects.checkIndex(partition, topic.partitionCount()), shards);
    }

    /** Returns a partition's leader epoch, or -1 if it is unknown. */
    public int leaderEpoch(TopicRoute topic, int partition) {
        return topic.leaderEpoch(Objects.checkIndex(partition, topic.partitionCount()), shards);
    }

    /** Returns whether {@link #incomplete(TopicRoute)} holds for any topic. Checks every topic. */
    public boolean incomplete() {
        return topics().stream().anyMatch(name -> incomplete(topics.get(name)));
    }

    /** Returns whether a partition of the topic has no known leader, and finding it requires a Metadata request. */
    public boolean incomplete(TopicRoute topic) {
        return topic.incomplete(shards);
    }

    /**
     * An update from the metadata watch.
     *
     * @param full whether {@code brokers} is the complete list
     * @param brokers the live brokers; only new or changed ones unless {@code full} is set
     * @param brokersGone the ids of brokers that are no longer alive
     * @param gone the topics that do not exist or were deleted
     */
    public record Delta(
            long version,
            boolean full,
            String clusterId,
            Collection<BrokerNode> brokers,
            Collection<Integer> brokersGone,
            Collection<ShardTable.Entry> shards,
            Collection<PlacedTopic> topics,
            Collection<String> gone) {
        /** Creates an update that removes no brokers. */
        public Delta(
                long version,
                boolean full,
                String clusterId,
                Collection<BrokerNode> brokers,
                Collection<ShardTable.Entry> shards,
                Collection<PlacedTopic> topics,
                Collection<String> removed) {
            this(version, full, clusterId, brokers, List.of(), shards, topics, removed);
        }
    }

    /** Returns the table after an update from the watch, or this table if the update is older. */
    public RoutingTable with(Delta delta) {
        if (delta.version() < version) {
            return this;
        }
        return after(delta, delta.version());
    }

    /**
     * Returns the table after an update that covers only some topics. The version is unchanged, because the other
     * topics were not updated.
     */
    public RoutingTable withTopics(Delta delta) {
        return after(delta, version);
    }

    RoutingTable withShards(List<ShardTable.Entry> updates) {
        ShardTable updated = shards.with(updates);
        return updated == shards
                ? this
                : new RoutingTable(version, throughGateway(), clusterId, brokers, updated, topics);
    }

    /** Returns this table with the topics of another one, after changes to them. */
    RoutingTable withTopicsOf(RoutingTable other, List<TopicRoute> updated, List<String> removed) {
        return new RoutingTable(version, throughGateway(), clusterId, brokers, shards, other.changed(updated, removed));
    }

    private RoutingTable after(Delta delta, long newVersion) {
        return new RoutingTable(
                newVersion,
                throughGateway(),
                delta.clusterId(),
                brokersAfter(delta),
                shards.with(delta.shards()), // leader epochs determine which entry is newer
                changed(delta.topics(), delta.gone()));
    }

    private HashTrie<String, TopicRoute> changed(Collection<? extends TopicRoute> updated, Collection<String> removed) {
        HashTrie.Edit<String, TopicRoute> edit = topics.edit();
        for (String name : removed) {
            TopicRoute known = edit.get(name);
            if (known != null) {
                edit.remove(known);
            }
        }
        updated.forEach(edit::put);
        return edit.done();
    }

    private Map<Integer, BrokerNode> brokersAfter(Delta delta) {
        if (delta.brokers().isEmpty() && delta.brokersGone().isEmpty()) {
            return brokers;
        }
        Map<Integer, BrokerNode> now = delta.full() ? new HashMap<>() : new HashMap<>(brokers);
        delta.brokersGone().forEach(now::remove);
        delta.brokers().forEach(node -> now.put(node.id(), node));
        return Map.copyOf(now);
    }

    /**
     * Returns the table after a Metadata response, which replaces the listed topics and leaves the others unchanged.
     *
     * @param removed the topics that the response reports as nonexistent
     */
    public RoutingTable with(
            String newClusterId,
            Collection<BrokerNode> newBrokers,
            List<ListedTopic> listed,
            Collection<String> removed) {
        List<ListedTopic> newest = new ArrayList<>();
        for (ListedTopic topic : listed) {
            TopicRoute before = topics.get(topic.name());
            newest.add(before == null ? topic : topic.notOlderThan(before));
        }
        return new RoutingTable(
                version, throughGateway(), newClusterId, byId(newBrokers), shards, changed(newest, removed));
    }

    /**
     * Returns the table after a leader hint in an error response (KIP-951). On Braid, the hint applies to all
     * partitions of the shard, so brokers send this client none for a partition that has moved.
     */
    public RoutingTable withLeader(String topic, int partition, int leader, int leaderEpoch) {
        TopicRoute route = topics.get(topic);
        if (route == null || partition < 0 || partition >= route.partitionCount() || leader < 0) {
            return this;
        }
        if (route instanceof PlacedTopic placed) {
            if (throughGateway()) {
                return this; // the hint names the gateway, not the leader of the shard
            }
            ShardTable healed =
                    shards.with(List.of(new ShardTable.Entry(placed.shardOf(partition), leader, leaderEpoch)));
            return new RoutingTable(version, throughGateway(), clusterId, brokers, healed, topics);
        }
        ListedTopic healed = ((ListedTopic) route).with(partition, leader, leaderEpoch);
        return new RoutingTable(
                version, throughGateway(), clusterId, brokers, shards, changed(List.of(healed), List.of()));
    }

    /** Returns the table with the broker endpoints that accompanied a leader hint. */
    public RoutingTable withBrokers(Collection<BrokerNode> named) {
        if (brokers.values().containsAll(named)) {
            return this;
        }
        Map<Integer, BrokerNode> more = new HashMap<>(brokers);
        named.forEach(node -> more.put(node.id(), node));
        return new RoutingTable(version, throughGateway(), clusterId, Map.copyOf(more), shards, topics);
    }

    /** Returns a table with only the given topics, or this table if it has no others. Checks every topic. */
    public RoutingTable only(Set<String> inUse) {
        return without(topics().stream().filter(name -> !inUse.contains(name)).toList());
    }

    /** Returns a table without the given topics, or this table if it has none of them. */
    public RoutingTable without(Collection<String> names) {
        HashTrie<String, TopicRoute> fewer = changed(List.of(), names);
        return fewer == topics ? this : new RoutingTable(version, throughGateway(), clusterId, brokers, shards, fewer);
    }

    private static Map<Integer, BrokerNode> byId(Collection<BrokerNode> nodes) {
        Map<Integer, BrokerNode> byId = new HashMap<>();
        nodes.forEach(node -> byId.put(node.id(), node));
        return Map.copyOf(byId);
    }

    private record Names() implements HashTrie.Keys<String, TopicRoute> {
        @Override
        public int hash(String name) {
            return name.hashCode();
        }

        @Override
        public int hashOf(TopicRoute topic) {
            return topic.name().hashCode();
        }

        @Override
        public boolean matches(TopicRoute topic, String name) {
            return topic.name().equals(name);
        }

        @Override
        public boolean sameKey(TopicRoute a, TopicRoute b) {
            return a.name().equals(b.name());
        }
    }
}
