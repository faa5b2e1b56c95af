package io.braid.broker.writer;

import io.braid.broker.data.Sender;
import io.braid.broker.data.WriteResult;
import io.braid.broker.handler.Futures;
import io.braid.image.CreationStamps;
import io.braid.image.TopicImage;
import io.braid.protocol.keys.KeyPartitioner;
import io.braid.protocol.keys.KeyPlacement;
import io.braid.protocol.records.CommandId;
import io.braid.protocol.stream.StreamChange;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.SimpleRecord;

/**
 * Finds the batches of an earlier attempt without writing. A partition recognizes only its own duplicates, so the search also
 * queries the partitions that earlier placements would have chosen. Owned by the sender's loop.
 */
public final class CommandSearch {
    public static final int MAX_QUERIES = 1_000;
    private static final List<SimpleRecord> PLACEHOLDER = List.of(new SimpleRecord(0, new byte[0]));

    private final SharedWriter writer;
    private final Sender from;
    private final List<KeyWrite> request;
    private final CommandId id;

    /** For each written topic, the different ways in which its keys may have been grouped. */
    private final Map<Uuid, Set<List<PartitionGroup>>> layouts = new LinkedHashMap<>();

    private final Map<PartitionGroup, CompletableFuture<WriteResult>> queries = new LinkedHashMap<>();

    CommandSearch(SharedWriter writer, Sender from, List<KeyWrite> request, CommandId id) {
        this.writer = writer;
        this.from = from;
        this.request = request;
        this.id = id;
        for (KeyWrite key : request) {
            if (!key.records().isEmpty()) {
                layouts.computeIfAbsent(key.topic().id(), unused -> layoutsOf(key.topic()));
            }
        }
    }

    /** Returns the current placement, and then those that the topic may have had. */
    public static Set<KeyPlacement> placements(TopicImage topic) {
        KeyPlacement current = topic.keyPlacement();
        Set<KeyPlacement> all = new LinkedHashSet<>(List.of(current));
        List<KeyPartitioner> partitioners = current.epoch() > 0
                ? List.of(KeyPartitioner.values())
                : List.of(current.partitioner(), KeyPartitioner.NONE);
        if (current.epoch() > 0) {
            partitioners.forEach(each -> all.add(new KeyPlacement(each, current.partitionCount(), current.epoch())));
        }
        for (int count : CreationStamps.earlierCounts(topic)) {
            partitioners.forEach(each -> all.add(new KeyPlacement(each, count, 0)));
        }
        return all;
    }

    /** Returns whether the keys of a topic may have had other partitions. */
    static boolean hasChanged(TopicImage topic) {
        return topic.keyPlacement().epoch() > 0
                || !CreationStamps.earlierCounts(topic).isEmpty();
    }

    private Set<List<PartitionGroup>> layoutsOf(TopicImage topic) {
        Set<List<PartitionGroup>> all = new LinkedHashSet<>();
        for (KeyPlacement placement : placements(topic)) {
            all.add(PartitionGroup.of(
                    request,
                    other -> Optional.of(placement).filter(any -> other.id().equals(topic.id()))));
        }
        return all;
    }

    /** Returns whether the current partitions might not recognize a retry. */
    boolean mayBeElsewhere() {
        return layouts.values().stream().anyMatch(ways -> ways.size() > 1);
    }

    /** Completes with empty if no partition has the command. May be called once. */
    CompletableFuture<Optional<KeysAppended>> find() {
        List<PartitionGroup> groups = layouts.values().stream()
                .flatMap(Set::stream)
                .flatMap(List::stream)
                .distinct()
                .toList();
        if (groups.size() > MAX_QUERIES) {
            throw Errors.RECORD_LIST_TOO_LARGE.exception(
                    "an earlier attempt could have stored these records in more than " + MAX_QUERIES
                            + " partitions; send fewer keys in one request");
        }
        for (PartitionGroup group : groups) {
            queries.put(group, query(writer, from, group.topic(), group.partition(), group.idIn(id)));
        }
        return Futures.all(List.copyOf(queries.values())).thenApply(done -> decide());
    }

    static CompletableFuture<WriteResult> query(
            SharedWriter writer, Sender from, TopicImage topic, int partition, CommandId id) {
        return writer.append(
                from, Append.of(topic, partition, PLACEHOLDER).with(StreamChange.QUERY), id, OptionalInt.empty());
    }

    private Optional<KeysAppended> decide() {
        boolean known = false;
        for (PartitionGroup group : queries.keySet()) {
            Errors error = result(group).error();
            if (error != Errors.NONE && error != CommandId.UNKNOWN && error != CommandId.REUSED) {
                throw group.failure(result(group));
            }
            known |= error != CommandId.UNKNOWN;
        }
        if (!known) {
            return Optional.empty();
        }
        Map<Integer, KeysAppended.Stored> stored = new TreeMap<>();
        for (Set<List<PartitionGroup>> ways : layouts.values()) {
            ways.stream()
                    .filter(layout ->
                            layout.stream().allMatch(group -> result(group).error() == Errors.NONE))
                    .findFirst()
                    .orElseThrow(CommandId.REUSED::exception)
                    .forEach(group -> group.addTo(stored, request, result(group)));
        }
        return Optional.of(new KeysAppended(stored, Map.of()));
    }

    private WriteResult result(PartitionGroup group) {
        return queries.get(group).join();
    }
}
