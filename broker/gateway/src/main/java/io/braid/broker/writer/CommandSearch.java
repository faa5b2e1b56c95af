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
 * Finds the batches of an earlier command without writing. The id's first {@linkplain CommandClaim arbiter} knows whether there
 * are any, so only a repeated command queries further partitions. Each search fails with the exception of a Kafka error, which is
 * retriable while a transaction with the id is open. Runs on the sender's loop.
 */
public record CommandSearch(SharedWriter writer, Sender from, CommandId id) {
    private static final int MAX_CONCURRENT_QUERIES = 256;

    /** The last record of a batch. */
    public record Position(String topic, int partition, long offset) {}

    private record Used(CommandId id, ClaimLog.Claim claim) {
        boolean mayBeIn(TopicImage topic) {
            return claim.lost()
                    || claim.arbiters().stream()
                            .anyMatch(one -> one.topic().id().equals(topic.id()));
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

    /** Finds the id's batches in some topics, whatever their content. */
    public CompletableFuture<List<Position>> positions(List<TopicImage> topics) {
        List<Position> found = new ArrayList<>();
        return locate(id).thenCompose(used -> {
            CompletableFuture<Void> done = CompletableFuture.completedFuture(null);
            for (TopicImage topic : topics) {
                if (used.isPresent() && used.get().mayBeIn(topic)) {
                    done = done.thenCompose(
                            earlier -> addPositions(topic, used.get().id(), found));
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
        if (topics.isEmpty()) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        return locate(id)
                .thenCompose(found -> found.map(
                                used -> compare(request, topics, used.id()).thenApply(Optional::of))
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

    /** Returns the id or the successor under which a command is stored. An id whose claim is lost counts as used. */
    private CompletableFuture<Optional<Used>> locate(CommandId next) {
        return writer.claims().find(from, next).thenCompose(claim -> {
            if (claim.isEmpty()) {
                return CompletableFuture.completedFuture(Optional.empty());
            }
            Optional<Used> used = Optional.of(new Used(next, claim.get()));
            return hasCommand(claim.get(), next)
                    .thenCompose(stored -> stored
                            ? CompletableFuture.completedFuture(used)
                            : locate(next.next())
                                    .thenApply(later ->
                                            later.isEmpty() && claim.get().lost() ? used : later));
        });
    }

    private CompletableFuture<Boolean> hasCommand(ClaimLog.Claim claim, CommandId next) {
        return claim.first()
                .map(arbiter -> query(arbiter.topic(), arbiter.partition(), next.asVoid())
                        .thenApply(result -> result.error() == CommandId.REUSED))
                .orElseGet(() -> CompletableFuture.completedFuture(false));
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
