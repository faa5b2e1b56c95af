package io.braid.client.routing;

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
 * The map of a cluster as a client needs it: brokers, and for the topics in use who leads their partitions. Immutable.
 *
 * <p>On a Braid cluster a topic is its placement rule and all topics share the shard table, so that a topic of a million
 * partitions takes some hundred bytes. A new table shares with the one before it what did not change. The version is then the metadata version (which never goes back), else 0.
 */
public final class RoutingTable {
    public static final RoutingTable EMPTY =
            new RoutingTable(0, "", Map.of(), ShardTable.EMPTY, HashTrie.empty(new Names()));

    private final long version;
    private final String clusterId;
    private final Map<Integer, BrokerNode> brokers;
    private final ShardTable shards;
    private final HashTrie<String, TopicRoute> topics;

    private RoutingTable(
            long version,
            String clusterId,
            Map<Integer, BrokerNode> brokers,
            ShardTable shards,
            HashTrie<String, TopicRoute> topics) {
        this.version = version;
        this.clusterId = clusterId;
        this.brokers = brokers;
        this.shards = shards;
        this.topics = topics;
    }

    public long version() {
        return version;
    }

    /** "" until a broker has told it. */
    public String clusterId() {
        return clusterId;
    }

    /** The brokers that are alive, by id. */
    public Map<Integer, BrokerNode> brokers() {
        return brokers;
    }

    /** The topic, if it is in use and exists as far as is known. */
    public Optional<TopicRoute> topic(String name) {
        return Optional.ofNullable(topics.get(name));
    }

    /** Their names: a copy. */
    public Set<String> topics() {
        Set<String> names = new HashSet<>();
        topics.forEach(topic -> names.add(topic.name()));
        return names;
    }

    public int topicCount() {
        return topics.size();
    }

    /** In no particular order. */
    public void forEachTopic(Consumer<TopicRoute> action) {
        topics.forEach(action);
    }

    /**
     * The topics that are others than in an earlier table: {@code action(before, now)}, with null where there is none. Costs what
     * has changed, not what there is.
     */
    public void forEachChange(RoutingTable before, BiConsumer<TopicRoute, TopicRoute> action) {
        topics.difference(before.topics, action);
    }

    /** Whether no shard has another leader than in that table; topics may be others all the same. */
    public boolean sharesLeadersWith(RoutingTable other) {
        return shards == other.shards;
    }

    /** The broker that leads a partition, or {@link ShardTable#NONE}. */
    public int leader(TopicRoute topic, int partition) {
        return topic.leader(Objects.checkIndex(partition, topic.partitionCount()), shards);
    }

    /** The epoch of that leader, or -1 when it is not known. */
    public int leaderEpoch(TopicRoute topic, int partition) {
        return topic.leaderEpoch(Objects.checkIndex(partition, topic.partitionCount()), shards);
    }

    /** Whether {@link #incomplete(TopicRoute)} holds for any topic. Checks every topic. */
    public boolean incomplete() {
        return topics().stream().anyMatch(name -> incomplete(topics.get(name)));
    }

    /** Whether a topic has partitions without a known leader of which nobody will tell by himself. */
    public boolean incomplete(TopicRoute topic) {
        return topic.incomplete(shards);
    }

    // ---- news

    /**
     * What a watch tells.
     *
     * @param full whether the brokers are all that there are
     * @param brokers that are alive; if not {@code full}, those that are new or changed
     * @param brokersGone ids of brokers that are not alive any more
     * @param gone topics that do not exist (any more)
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
        /** News by which no broker goes. */
        public Delta(
                long version,
                boolean full,
                String clusterId,
                Collection<BrokerNode> brokers,
                Collection<ShardTable.Entry> shards,
                Collection<PlacedTopic> topics,
                Collection<String> gone) {
            this(version, full, clusterId, brokers, List.of(), shards, topics, gone);
        }
    }

    /** The table after a watch's news; the table itself when they are older than it. */
    public RoutingTable with(Delta delta) {
        if (delta.version() < version) {
            return this;
        }
        return after(delta, delta.version());
    }

    /** The table with what was told of some topics alone: of the others it knows no more than before, so it keeps its version. */
    public RoutingTable withTopics(Delta delta) {
        return after(delta, version);
    }

    private RoutingTable after(Delta delta, long newVersion) {
        return new RoutingTable(
                newVersion,
                delta.clusterId(),
                brokersAfter(delta),
                shards.with(delta.shards()), // epochs tell what is newer
                changed(delta.topics(), delta.gone()));
    }

    private HashTrie<String, TopicRoute> changed(Collection<? extends TopicRoute> told, Collection<String> gone) {
        HashTrie.Edit<String, TopicRoute> edit = topics.edit();
        for (String name : gone) {
            TopicRoute known = edit.get(name);
            if (known != null) {
                edit.remove(known);
            }
        }
        told.forEach(edit::put);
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
     * What a Metadata answer tells: of the topics in it everything, of others nothing.
     *
     * @param gone topics that it says do not exist
     */
    public RoutingTable with(
            String newClusterId, Collection<BrokerNode> newBrokers, List<ListedTopic> listed, Collection<String> gone) {
        List<ListedTopic> newest = new ArrayList<>();
        for (ListedTopic topic : listed) {
            TopicRoute before = topics.get(topic.name());
            newest.add(before == null ? topic : topic.notOlderThan(before));
        }
        return new RoutingTable(version, newClusterId, byId(newBrokers), shards, changed(newest, gone));
    }

    /** What an error told of one partition's leader (KIP-951). Heals all partitions of the shard where there are shards. */
    public RoutingTable withLeader(String topic, int partition, int leader, int leaderEpoch) {
        TopicRoute route = topics.get(topic);
        if (route == null || partition < 0 || partition >= route.partitionCount() || leader < 0) {
            return this;
        }
        if (route instanceof PlacedTopic placed) {
            ShardTable healed =
                    shards.with(List.of(new ShardTable.Entry(placed.shardOf(partition), leader, leaderEpoch)));
            return new RoutingTable(version, clusterId, brokers, healed, topics);
        }
        ListedTopic healed = ((ListedTopic) route).with(partition, leader, leaderEpoch);
        return new RoutingTable(version, clusterId, brokers, shards, changed(List.of(healed), List.of()));
    }

    /** With brokers that an error named beside a leader. */
    public RoutingTable withBrokers(Collection<BrokerNode> named) {
        if (brokers.values().containsAll(named)) {
            return this;
        }
        Map<Integer, BrokerNode> more = new HashMap<>(brokers);
        named.forEach(node -> more.put(node.id(), node));
        return new RoutingTable(version, clusterId, Map.copyOf(more), shards, topics);
    }

    /** Returns a table with only the given topics, or this table if it has no others. Checks every topic. */
    public RoutingTable only(Set<String> inUse) {
        return without(topics().stream().filter(name -> !inUse.contains(name)).toList());
    }

    /** Without these topics; the table itself when it has none of them. */
    public RoutingTable without(Collection<String> names) {
        HashTrie<String, TopicRoute> fewer = changed(List.of(), names);
        return fewer == topics ? this : new RoutingTable(version, clusterId, brokers, shards, fewer);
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
