package io.braid.client.consumer;

import com.google.re2j.Pattern;
import io.braid.client.routing.PlacedTopic;
import io.braid.client.routing.RoutingTable;
import io.braid.protocol.scan.Matches;
import io.braid.protocol.scan.NamedPartition;
import io.braid.protocol.scan.PatternRoute;
import io.braid.protocol.scan.PatternSlots;
import io.braid.protocol.scan.RangeSet;
import io.braid.protocol.scan.ResumePoint;
import io.braid.protocol.scan.ScanApis;
import io.braid.protocol.scan.ScanFetchRequest;
import io.braid.protocol.scan.ScannedBatches;
import io.braid.protocol.scan.ShardPosition;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;

/**
 * The scanned topics of a pattern, as one topic whose scans select {@link PatternSlots}. A row belongs both to this
 * topic, under its {@linkplain PatternKeys key}, and to its own topic. Guarded by the {@link Fetcher}'s lock.
 */
final class ScannedPattern extends ScannedTopic {
    /** The heap usage of a key and its progress entry, in progress entries. */
    private static final int KEY_WEIGHT = 4;

    final String regex;
    final PatternKeys keys = new PatternKeys(this::onDeleted);

    /** Topics with newly detached rows, which need their own routes. */
    final Set<String> toRoute = new HashSet<>();

    /** The starts that a survey has found, until {@link StartCommits} has stored them. */
    final Map<NamedPartition, Long> heldStarts = new LinkedHashMap<>();

    /** A metadata version that has every topic that this member has seen, unless it was deleted. */
    long version;

    /** Null unless the topics must be assigned and fetched one by one. */
    RuntimeException unscannable;

    private final Pattern pattern;
    private final AssignedTopics topics;
    private final Positions positions;
    private RoutingTable table;
    private PatternRoute shards; // null until a broker has sent it
    private long digest;

    ScannedPattern(AssignedTopic assigned, AssignedTopics topics, Positions positions) {
        super(assigned, true);
        this.regex = PatternSlots.patternOf(assigned.name);
        this.pattern = Pattern.compile(regex);
        this.topics = topics;
        this.positions = positions;
        topics.identify(assigned, PatternSlots.id(regex));
    }

    // ---- keys

    @Override
    int slotOf(int key) {
        return PatternKeys.slotOf(key);
    }

    @Override
    Scan scanOf(int key) {
        return keys.contains(key) ? super.scanOf(key) : null;
    }

    @Override
    Scan scanOf(TopicPartition name) {
        boolean matches = keys.find(name.topic(), name.partition()) != PatternKeys.NONE
                || (name.partition() >= 0 && !PatternSlots.isName(name.topic()) && pattern.matches(name.topic()));
        return matches ? scanOfSlot(PatternSlots.slotOf(name.topic(), name.partition())) : null;
    }

    @Override
    int keyOf(TopicPartition name) {
        return keys.use(name.topic(), name.partition());
    }

    @Override
    int keyOf(ScannedBatches batches, int partition) {
        return keyOf(batches.names(), partition);
    }

    /** Returns {@link PatternKeys#NONE} if the partition's topic is known to be deleted. */
    int keyOf(Matches matches, int index) {
        version = Math.max(version, matches.version());
        return keys.use(matches.partitions().get(index), matches.version());
    }

    @Override
    TopicPartition name(int key) {
        NamedPartition name = keys.get(key);
        return new TopicPartition(name.topic(), name.partition());
    }

    @Override
    PartitionSet named(RangeSet selected) {
        return PartitionSet.ofNamed(matches(selected.stream()).partitions());
    }

    @Override
    Matches matches(IntStream selected) {
        return new Matches(
                version, selected.filter(keys::contains).mapToObj(keys::get).toList());
    }

    @Override
    long entries() {
        return (long) KEY_WEIGHT * keys.size();
    }

    @Override
    void releaseKeys() {
        keys.keepOnly(IntStream.concat(
                IntStream.concat(progress.partitions(), checkpoints.stream().flatMapToInt(ScanCheckpoint::exceptions)),
                assigned.partitions.values().stream().mapToInt(row -> row.key)));
    }

    private void onDeleted(int key) {
        AssignedPartition row = assigned.partitions.get(key);
        if (row != null) {
            positions.end(row, 0); // an ended row has no deadline
            removeRow(row);
        }
        progress.clear(key);
    }

    // ---- rows

    @Override
    AssignedPartition newRow(int key) {
        NamedPartition name = keys.get(key);
        AssignedTopic topic = topics.use(name.topic());
        if (!topic.id.equals(name.topicId())) {
            topics.identify(topic, name.topicId());
        }
        return topics.add(topic, name.partition());
    }

    @Override
    void removeRow(AssignedPartition row) {
        super.removeRow(row);
        topics.remove(row);
    }

    @Override
    void onDetached(AssignedPartition row) {
        toRoute.add(row.topic.name);
    }

    /** Sets a position for the next commit, unless the partition has one or is deleted. */
    void startAt(int key, long offset) {
        if (key != PatternKeys.NONE && !progress.contains(key)) {
            progress.advance(key, AssignedPartition.NO_OFFSET, offset, AssignedPartition.NO_EPOCH);
            heldStarts.put(keys.get(key), offset);
        }
    }

    /** Lets a checkpoint forget a partition that is still at its start. */
    void onStartCommitted(TopicPartition name, long offset) {
        int key = keys.find(name.topic(), name.partition());
        if (key != PatternKeys.NONE && progress.position(key) == offset) {
            progress.submit(key, offset);
            progress.confirm(key, offset);
        }
    }

    @Override
    long startOf(int key) {
        Scan scan = scanOf(key);
        ScanCursor cursor = scan.cursorOf(key);
        boolean located = cursor == null ? scan.isLocated() : cursor.position != null;
        return Math.max(progress.position(key), located ? 0 : AssignedPartition.NO_OFFSET);
    }

    // ---- resume points

    @Override
    Optional<ResumePoint> pointOf(Scan scan, List<ShardPosition> at, RangeSet exceptions) {
        Matches own = matches(exceptions.stream()
                .filter(keysIn(scan.partitions).and(keys::contains))
                .limit(ScanApis.MAX_EXCEPTIONS + 1));
        // The next owner of a point reads a partition without an offset from its first record.
        return !heldStarts.isEmpty() || own.partitions().size() > ScanApis.MAX_EXCEPTIONS
                ? Optional.empty()
                : Optional.of(new ResumePoint(scan.partitions, at, RangeSet.EMPTY, own, List.of()));
    }

    /** Ignores the topic ids, because the previous owner may have missed a deletion. */
    @Override
    IntStream exceptionsOf(ResumePoint point) {
        version = Math.max(version, point.namedExceptions().version());
        return point.namedExceptions().in(point.partitions()).partitions().stream()
                .mapToInt(name -> keys.use(name.topic(), name.partition()));
    }

    // ---- routing

    void onRouting(RoutingTable newer) {
        table = newer;
    }

    /** Adopts a route unless it is older than the current one. Returns whether it did. */
    boolean onRoute(PatternRoute newer, long newDigest) {
        if (newer.fetched().version() <= routeVersion()) {
            return false;
        }
        shards = newer;
        digest = newDigest;
        version = Math.max(version, routeVersion());
        return true;
    }

    private long routeVersion() {
        return shards == null ? -1 : shards.fetched().version();
    }

    /** Returns the keys of the partitions in some slots that scans omit. */
    RangeSet fetchedIn(RangeSet slots) {
        Matches own = shards.fetched().in(slots);
        return RangeSet.of(IntStream.range(0, own.partitions().size())
                .map(index -> keyOf(own, index))
                .filter(key -> key != PatternKeys.NONE));
    }

    /** Returns whether no response is certain to bring the route that a scan waits for. */
    boolean needsRoute() {
        for (Scan scan : scans) {
            for (ScanCursor cursor : scan.cursors.values()) {
                if (cursor.failures > 0 || cursor.position == null || cursor.leader == AssignedPartition.NO_BROKER) {
                    return true;
                }
            }
        }
        return !isRouted(RangeSet.EMPTY);
    }

    @Override
    boolean isRouted(RangeSet slots) {
        return shards != null;
    }

    @Override
    List<PatternRoute.Leader> leaders(RoutingTable current) {
        return shards.shards();
    }

    @Override
    ShardPosition startOfNewShard(int shard) {
        return ShardPosition.start(shard);
    }

    @Override
    int shardOf(int key) {
        NamedPartition name = keys.get(key);
        return table.topic(name.topic()).orElse(null) instanceof PlacedTopic placed
                        && placed.id().equals(name.topicId())
                ? placed.shardOf(name.partition())
                : -1;
    }

    @Override
    ScanFetchRequest.Selection select(RangeSet slots, long movedDigest) {
        return new ScanFetchRequest.Selection(Uuid.ZERO_UUID, slots, digest, new ArrayList<>(), regex, routeVersion());
    }
}
