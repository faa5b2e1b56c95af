package io.braid.client.consumer;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.client.consumer.AssignedPartition.Stage;
import io.braid.protocol.scan.RangeSet;
import io.braid.protocol.scan.ResumePoint;
import io.braid.protocol.scan.ScanFetchResponse;
import io.braid.protocol.scan.ShardPosition;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchResponseData;
import org.junit.jupiter.api.Test;

/**
 * A scan delivers each partition's next record, whatever the order of responses, commits and application calls, and
 * after a crash continues from its resume points with exactly the committed offsets.
 */
class ScanPropertyTest {
    private static final int PARTITIONS = SimulatedShards.PARTITIONS;
    private static final FetchSettings SETTINGS =
            new FetchSettings(4_000, 600, 16_000, 300, 20, 100, 500, true, false, OffsetReset.earliest());

    /** One randomized run. */
    private static final class World {
        final Random random;
        final SimulatedShards shards;
        final List<SimulatedBroker> brokers;
        final Fetcher fetcher = new Fetcher(SETTINGS, 1);
        final List<Runnable> inFlight = new ArrayList<>();
        final Queue<Runnable> commits = new ArrayDeque<>();
        final Map<TopicPartition, OffsetAndMetadata> committed = new HashMap<>();
        final long[] positions = new long[PARTITIONS];
        List<ResumePoint> points = List.of();
        long nowNs;

        World(long seed) {
            random = new Random(seed);
            shards = new SimulatedShards(random);
            brokers = IntStream.range(0, 2)
                    .mapToObj(id -> new SimulatedBroker(id, Tables.ID, shards.logs, random))
                    .toList();
            fetcher.scans.subscribed(true);
            fetcher.onRouting(shards.routing(), nowNs);
            assign(SimulatedShards.ALL);
        }

        ScannedTopic topic() {
            return fetcher.scans.topics().iterator().next();
        }

        void assign(RangeSet partitions) {
            fetcher.add(PartitionSet.ofRanges("t", partitions), false, nowNs);
            partitions.stream()
                    .forEach(p -> positions[p] = committed
                            .getOrDefault(topic().name(p), new OffsetAndMetadata(0))
                            .offset());
            fetcher.scans.start(
                    topic().scanOf(partitions.first()),
                    cut(partitions),
                    RangeSet.of(committed.keySet().stream().mapToInt(TopicPartition::partition)),
                    false,
                    nowNs);
            // A survey may return any position that is early enough.
            topic().scans
                    .forEach(scan -> scan.cursors.forEach((shard, cursor) ->
                            cursor.position = Objects.requireNonNullElse(cursor.position, ShardPosition.start(shard))));
        }

        List<ResumePoint> cut(RangeSet to) {
            return points.stream()
                    .map(point -> new ResumePoint(
                                    point.partitions().intersect(to), point.positions(), point.exceptions())
                            .withFences(point.fences()))
                    .filter(point -> !point.partitions().isEmpty())
                    .toList();
        }

        void work() {
            nowNs += random.nextInt(50_000_000);
            fetcher.tick(nowNs);
            switch (random.nextInt(12)) {
                case 0, 1 -> send();
                case 2, 3 -> read();
                case 4 -> commit();
                case 5, 6, 7, 8 -> Optional.ofNullable(commits.poll()).ifPresent(Runnable::run);
                default -> {
                    for (int i = 0; i < 2 && !inFlight.isEmpty(); i++) {
                        inFlight.remove(random.nextInt(inFlight.size())).run();
                    }
                }
            }
        }

        void disturb() {
            int p = random.nextInt(PARTITIONS);
            TopicPartition name = topic().name(p);
            switch (random.nextInt(24)) {
                case 0 -> fetcher.pause(fetcher.detach(name, nowNs), true, nowNs);
                case 1, 2, 3 -> fetcher.resume(name, nowNs);
                case 4 -> {
                    positions[p] = random.nextLong(shards.logs.get(p).end() + 1);
                    fetcher.positions.seek(fetcher.detach(name, nowNs), positions[p], -1, nowNs);
                }
                case 5 -> fetcher.position(name, nowNs);
                case 6 -> shards.elect(p % SimulatedShards.SHARDS, random.nextInt(2));
                case 7, 8, 9 -> fetcher.onRouting(shards.routing(), nowNs);
                case 10 -> lose(RangeSet.range(p, random.nextBoolean() ? PARTITIONS : p + 1));
                case 12 -> handOver(RangeSet.range(p, PARTITIONS));
                case 11 ->
                    shards.moved =
                            random.nextInt(10) == 0 ? shards.moved.union(RangeSet.range(p, p + 1)) : shards.moved;
                default -> shards.append(random.nextInt(p + 1));
            }
        }

        void handOver(RangeSet partitions) {
            fetcher.hold(topic().named(partitions), AssignedPartition.HELD_BY_GROUP, true, nowNs);
            commit();
            lose(partitions);
        }

        /** Reassigns partitions without a final commit. */
        void lose(RangeSet partitions) {
            if (partitions.equals(SimulatedShards.ALL)) {
                commits.clear();
            }
            while (!commits.isEmpty()) {
                commits.remove().run();
            }
            fetcher.remove(topic().named(partitions), nowNs);
            assign(partitions);
        }

        void send() {
            for (ScanFetches.Call call : fetcher.scanFetches.next(nowNs)) {
                ScanFetchResponse response = shards.respond(call);
                inFlight.add(() -> {
                    fetcher.scanFetches
                            .unknownPositions(call, response)
                            .forEach((scan, unknown) -> scan.topic.remember(unknown, committed));
                    fetcher.scanFetches.onResponse(call, response, nowNs);
                    fetcher.scanFetches.onDone(call);
                });
            }
            for (FetchSession session : fetcher.sessions.sendable(nowNs)) {
                FetchSession.Call call = fetcher.sessions.next(session, (short) 17);
                FetchResponseData response = brokers.get(session.broker).respond(call.request());
                int bytes = response.responses().stream()
                        .flatMap(topic -> topic.partitions().stream())
                        .mapToInt(data -> data.records().sizeInBytes())
                        .sum();
                inFlight.add(() -> fetcher.onResponse(call, response, new Frame(bytes, () -> {}), nowNs));
            }
            for (Stage stage : List.of(Stage.NEEDS_COMMITTED, Stage.NEEDS_OFFSET, Stage.NEEDS_VALIDATION)) {
                fetcher.positions.takeUnsettled(stage).forEach(row -> inFlight.add(lookup(row, row.lookups)));
            }
        }

        Runnable lookup(AssignedPartition row, int serial) {
            OffsetAndMetadata at = committed.get(row.name);
            return switch (row.stage) {
                case NEEDS_COMMITTED ->
                    () -> fetcher.lookups.onCommitted(row, serial, at == null ? -1 : at.offset(), -1, nowNs);
                case NEEDS_OFFSET -> () -> fetcher.lookups.onOffset(row, serial, 0, -1, nowNs);
                default ->
                    () -> fetcher.lookups.onEpochEnd(
                            row, serial, 0, shards.logs.get(row.partition).end(), nowNs);
            };
        }

        /** Reads a part of a chunk, and hands it back later, as a handler does. */
        void read() {
            Chunk chunk = fetcher.take();
            if (chunk == null) {
                return;
            }
            chunk.reader = chunk.reader != null ? chunk.reader : new RecordReader(chunk, true, false);
            List<Long> offsets = new ArrayList<>();
            int most = 1 + random.nextInt(20);
            while (offsets.size() < most && chunk.reader.next()) {
                offsets.add(chunk.reader.offset());
            }
            boolean done = offsets.size() < most;
            long next = done ? chunk.nextOffset : chunk.reader.offset() + 1;
            int p = chunk.partition.partition;
            inFlight.add(() -> {
                if (fetcher.finish(chunk, next, chunk.nextEpoch, done, false, nowNs)) {
                    assertThat(offsets)
                            .isEqualTo(shards.logs.get(p).offsets.stream()
                                    .filter(offset -> offset >= positions[p] && offset < next)
                                    .toList());
                    positions[p] = next;
                }
            });
        }

        /** Queues the steps of a commit, which may fail, and of its checkpoint. */
        void commit() {
            ScannedTopic topic = topic();
            ProgressTable.Snapshot changed = topic.takeChanged(p -> true);
            ScanCheckpoint checkpoint = ScanCheckpoint.take(topic);
            commits.add(() -> {
                topic.submit(changed);
                points = topic.rewound ? List.of() : points;
                topic.rewound = false;
            });
            commits.add(() -> IntStream.range(0, changed.size()).forEach(i -> {
                int outcome = random.nextInt(10);
                if (outcome > 0) {
                    points = points.stream()
                            .map(point -> point.partitions().contains(changed.partitions[i])
                                    ? point.withFences(List.of())
                                    : point)
                            .toList();
                    committed.put(
                            topic.name(changed.partitions[i]), Commits.offset(changed.offsets[i], changed.epochs[i]));
                }
                if (outcome > 1) {
                    topic.progress.confirm(changed.partitions[i], changed.offsets[i]);
                } else {
                    topic.progress.uncommit(changed.partitions[i]);
                }
            }));
            commits.add(() -> checkpoint
                    .complete()
                    .forEach(point -> points = Stream.concat(
                                    cut(SimulatedShards.ALL.minus(point.partitions())).stream(), Stream.of(point))
                            .toList()));
        }

        long[] ends() {
            return shards.logs.stream().mapToLong(SimulatedLog::end).toArray();
        }

        boolean isIdle() {
            return Arrays.equals(positions, ends())
                    && fetcher.trackedPartitions() == shards.moved.size()
                    && topic().scans.size() == 1;
        }
    }

    @Property(seed = "1", tries = 600)
    void everyRecordIsReadOnceAndOnlyMovedPartitionsKeepState(@ForAll long seed) {
        World world = new World(seed);
        for (int i = 0; i < 1_500; i++) {
            world.work();
            if (world.random.nextInt(6) == 0) {
                world.disturb();
            }
        }
        world.fetcher.onRouting(world.shards.routing(), world.nowNs);
        world.fetcher.paused().toTopicPartitions().forEach(name -> world.fetcher.resume(name, world.nowNs));
        for (int i = 0; i < 10_000 && !world.isIdle(); i++) {
            world.work();
        }

        assertThat(world.positions).isEqualTo(world.ends());
        assertThat(world.fetcher.trackedPartitions()).isEqualTo(world.shards.moved.size());
        assertThat(world.topic().scans).hasSize(1);
    }

    @Test
    void recordOfALaterEpochBelowThePositionStartsATruncationCheck() {
        World world = new World(1);
        world.topic().progress.advance(0, 0, 100, 0);
        world.shards.elect(0, 1);
        world.shards.append(0);
        world.fetcher.onRouting(world.shards.routing(), 0);

        world.send();
        world.inFlight.forEach(Runnable::run);

        assertThat(world.fetcher.positions.takeUnsettled(Stage.NEEDS_VALIDATION))
                .extracting(row -> row.position)
                .containsExactly(100L);
    }

    @Test
    void repeatedStorageErrorsAreRetriedWithoutAnException() {
        World world = new World(1);
        IntStream.range(0, PARTITIONS).forEach(world.shards::append);
        world.shards.storeIsDown = true;

        for (int i = 0; i < 5_000; i++) {
            world.work();
            assertThat(world.fetcher.failure()).isNull();
        }

        assertThat(world.positions).as("fetched by offset").isEqualTo(world.ends());
    }

    @Test
    void unscannableAssignmentThatExceedsTheHeapIsReported() {
        Fetcher fetcher = new Fetcher(SETTINGS, 1);
        fetcher.onRouting(Tables.of("t", Tables.ID, 0, 0), 0);

        fetcher.add(PartitionSet.range("t", Uuid.ZERO_UUID, 0, 1_000_000_000), false, 0);

        assertThat(fetcher.failure()).hasMessageContaining("its 1000000000 assigned partitions do not fit");
        assertThat(fetcher.failure()).as("the next poll fails too").isNotNull();
    }

    @Property(seed = "1", tries = 20)
    void startOffsetsOfAnySizeAreKept(@ForAll long seed) {
        Random random = new Random(seed);
        StartOffsets starts = new StartOffsets();
        long[] expected = new long[5_000];
        for (int i = 0; i < 100; i++) {
            int partition = random.nextInt(expected.length);
            expected[partition] = random.nextLong() >>> (1 + random.nextInt(63));
            starts.set(partition, expected[partition]);
        }
        assertThat(IntStream.range(0, expected.length).mapToLong(starts::get).toArray())
                .isEqualTo(expected);
    }
}
