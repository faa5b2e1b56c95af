package io.braid.broker.writer;

import io.braid.broker.data.Sender;
import io.braid.broker.data.WriteResult;
import io.braid.image.CreationStamps;
import io.braid.image.TopicImage;
import io.braid.protocol.keys.KeyPartitioner;
import io.braid.protocol.keys.KeyPlacement;
import io.braid.protocol.records.CommandId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/**
 * Finds the batches of an earlier command without writing. The {@linkplain CommandClaim arbiter} of each topic knows whether there
 * are any, so only a repeated command queries further partitions. Each search fails with the exception of a Kafka error, which is
 * retriable while a transaction with the id is open. Runs on the sender's loop.
 */
public record CommandSearch(SharedWriter writer, Sender from, CommandId id) {
    private static final int MAX_CONCURRENT_QUERIES = 256;

    /** The last record of a batch. */
    public record Position(String topic, int partition, long offset) {}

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

    /** Returns whether partition 0 may have been the only one, and so may be an arbiter without a claim. */
    static boolean hasGrown(TopicImage topic) {
        return !CreationStamps.earlierCounts(topic).isEmpty();
    }

    /** Finds the id's batches in some topics, whatever their content. */
    public CompletableFuture<List<Position>> positions(List<TopicImage> topics) {
        List<Position> found = new ArrayList<>();
        return SharedWriter.forAll(topics, topic -> locate(topic, id)).thenCompose(first -> {
            CompletableFuture<Void> done = CompletableFuture.completedFuture(null);
            if (first.stream().anyMatch(Optional::isPresent)) {
                // A transaction that has committed meanwhile can have written to a topic that has already responded.
                for (TopicImage topic : topics) {
                    done = done.thenCompose(earlier -> locate(topic, id))
                            .thenCompose(stored -> stored.map(used -> addPositions(topic, used, found))
                                    .orElseGet(() -> CompletableFuture.completedFuture(null)));
                }
            }
            return done.thenApply(all -> found.stream()
                    .sorted(Comparator.comparing(Position::topic).thenComparingInt(Position::partition))
                    .toList());
        });
    }

    private CompletableFuture<Void> addPositions(TopicImage topic, CommandId used, List<Position> found) {
        return inWindows(
                0,
                topic.partitionCount(),
                partition -> query(topic, partition, used.asVoid()).thenAccept(result -> {
                    if (result.error() == CommandId.REUSED) {
                        found.add(new Position(
                                topic.name(), partition, result.endOffset().orElseThrow() - 1));
                    }
                }));
    }

    /** Returns the result of the request if an earlier attempt has stored it. Fails with {@link CommandId#REUSED} if the content differs. */
    public CompletableFuture<Optional<KeysAppended>> result(List<KeyWrite> request) {
        Map<Uuid, TopicImage> written = new LinkedHashMap<>();
        request.stream()
                .filter(key -> !key.records().isEmpty())
                .forEach(key -> written.put(key.topic().id(), key.topic()));
        List<TopicImage> topics = List.copyOf(written.values());
        return SharedWriter.forAll(topics, topic -> locate(topic, id))
                .thenCompose(all -> all.stream()
                        .flatMap(Optional::stream)
                        .findFirst()
                        .map(used -> compare(request, topics, used).thenApply(Optional::of))
                        .orElseGet(() -> CompletableFuture.completedFuture(Optional.empty())));
    }

    /** Queries the partitions that each placement would have chosen. */
    private CompletableFuture<KeysAppended> compare(List<KeyWrite> request, List<TopicImage> topics, CommandId used) {
        List<List<List<PartitionGroup>>> layouts =
                topics.stream().map(topic -> layouts(request, topic)).toList();
        List<PartitionGroup> groups = layouts.stream()
                .flatMap(List::stream)
                .flatMap(List::stream)
                .distinct()
                .toList();
        Map<PartitionGroup, WriteResult> results = new HashMap<>();
        return inWindows(0, groups.size(), index -> {
                    PartitionGroup group = groups.get(index);
                    return query(group.topic(), group.partition(), group.idIn(used))
                            .thenAccept(result -> results.put(group, result));
                })
                .thenApply(done -> {
                    Map<Integer, KeysAppended.Stored> stored = new TreeMap<>();
                    layouts.forEach(ways -> ways.stream()
                            .filter(layout -> layout.stream()
                                    .allMatch(group -> results.get(group).error() == Errors.NONE))
                            .findFirst()
                            .orElseThrow(CommandId.REUSED::exception)
                            .forEach(group -> group.addTo(stored, request, results.get(group))));
                    return new KeysAppended(stored, Map.of());
                });
    }

    private static List<List<PartitionGroup>> layouts(List<KeyWrite> request, TopicImage topic) {
        return placements(topic).stream()
                .map(placement -> PartitionGroup.of(
                        request,
                        other -> Optional.of(placement).filter(any -> other.id().equals(topic.id()))))
                .toList();
    }

    /** Returns the id or the successor under which a topic has stored a command. */
    private CompletableFuture<Optional<CommandId>> locate(TopicImage topic, CommandId next) {
        return arbiters(topic, next)
                .thenCompose(arbiters -> SharedWriter.forAll(arbiters, one -> query(topic, one, next.asVoid())))
                .thenCompose(results -> {
                    if (results.stream().anyMatch(result -> result.error() == CommandId.REUSED)) {
                        return CompletableFuture.completedFuture(Optional.of(next));
                    }
                    return results.stream().anyMatch(result -> result.error() == Errors.NONE)
                            ? locate(topic, next.next())
                            : CompletableFuture.completedFuture(Optional.empty());
                });
    }

    private CompletableFuture<List<Integer>> arbiters(TopicImage topic, CommandId next) {
        if (topic.partitionCount() == 1) {
            return CompletableFuture.completedFuture(List.of(0));
        }
        return writer.claim(from, next.claim(topic.id(), 0).asVoid(), false).thenApply(result -> {
            List<Integer> arbiters = new ArrayList<>(hasGrown(topic) ? List.of(0) : List.of());
            if (result.error() != CommandId.UNKNOWN) {
                arbiters.add(CommandClaim.arbiterIn(result, topic));
            }
            return arbiters;
        });
    }

    /** Completes with NONE if the partition has the id with this digest, and otherwise with REUSED or UNKNOWN. */
    private CompletableFuture<WriteResult> query(TopicImage topic, int partition, CommandId probe) {
        return writer.query(from, topic, partition, probe).thenApply(result -> {
            Errors error = result.error();
            if (error != Errors.NONE && error != CommandId.UNKNOWN && error != CommandId.REUSED) {
                throw PartitionGroup.failure(topic, partition, result);
            }
            return result;
        });
    }

    private CompletableFuture<Void> inWindows(int first, int count, IntFunction<CompletableFuture<Void>> query) {
        if (first == count) {
            return CompletableFuture.completedFuture(null);
        }
        if (from.abandoned().getAsBoolean()) {
            return CompletableFuture.failedFuture(Errors.REQUEST_TIMED_OUT.exception("the client has disconnected"));
        }
        int end = first + Math.min(count - first, MAX_CONCURRENT_QUERIES);
        return SharedWriter.forAll(IntStream.range(first, end).boxed().toList(), query::apply)
                .thenComposeAsync(done -> inWindows(end, count, query), from.loop());
    }
}
