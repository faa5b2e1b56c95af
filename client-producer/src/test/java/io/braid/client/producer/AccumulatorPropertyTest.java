package io.braid.client.producer;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.client.routing.PlacedTopic;
import io.braid.client.routing.RoutingTable;
import io.braid.client.routing.ShardTable;
import io.braid.protocol.AppendCondition;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Tag;
import org.apache.kafka.common.errors.DisconnectException;
import org.apache.kafka.common.protocol.Errors;

/** Every record is written once and in order, regardless of lost requests, lost responses and leader changes. */
@Tag("integration")
class AccumulatorPropertyTest {
    private static final int PARTITIONS = 6;
    private static final int BROKERS = 3;
    private static final int RECORDS = 400;
    private static final int TOGETHER = 2;
    /** The value written by competing producers. */
    private static final int RIVALS = -1;

    /** One randomized run. */
    private static final class World {
        final Random random;
        final BufferPool pool = new BufferPool(UnpooledByteBufAllocator.DEFAULT, 64 << 10, 2048);
        final Accumulator accumulator;
        final TopicState topic;
        final SimulatedPartition[] partitions = new SimulatedPartition[PARTITIONS];
        final int[] leaders = new int[PARTITIONS];
        final List<List<Integer>> sent = new ArrayList<>();
        final Map<Integer, CompletedBatch> ended = new HashMap<>();
        /** The in-flight requests per broker. They complete in order and are lost together. */
        final Map<Lane, ArrayDeque<List<Batch>>> connections = new HashMap<>();

        int epoch;
        long nowNs = 1_000_000_000;
        boolean calm;

        /** If not empty, a packed topic stands in for each partition. */
        final Map<Integer, TopicState> handles = new HashMap<>();

        World(long seed, boolean expiring) {
            this.random = new Random(seed);
            long deliveryNs = expiring ? 300 : 1_000_000_000_000L;
            AccumulatorSettings settings = new AccumulatorSettings(
                    700, 1500, 10, random.nextBoolean(), deliveryNs, 5, Integer.MAX_VALUE, 20, 100, true);
            accumulator =
                    new Accumulator(settings, pool, bound -> random.nextInt(bound), seed % 2 == 0 ? 0 : Long.MAX_VALUE);
            accumulator.reroute(table());
            topic = accumulator.newTopic(table().topic("t").orElseThrow());
            for (int p = 0; p < PARTITIONS; p++) {
                partitions[p] = new SimulatedPartition();
                sent.add(new ArrayList<>());
            }
            accumulator.identity(new ProducerIdentity(7, (short) (Short.MAX_VALUE - random.nextInt(3))));
        }

        RoutingTable table() {
            List<ShardTable.Entry> shards = new ArrayList<>();
            List<PlacedTopic> placed = new ArrayList<>();
            for (int p = 0; p < PARTITIONS; p++) {
                shards.add(new ShardTable.Entry(p, leaders[p], epoch));
                placed.add(placed(p));
            }
            return Tables.of("t", epoch, leaders)
                    .withTopics(new RoutingTable.Delta(0, false, "cluster", List.of(), shards, placed, List.of()));
        }

        static PlacedTopic placed(int partition) {
            return PlacedTopic.inShard("p" + partition, Tables.ID, partition);
        }

        void pack(int partition) {
            handles.put(partition, accumulator.pack(placed(partition), 0));
        }

        /** Refreshes a packed topic, which may evict the others, or tracks it while its old handle remains in use. */
        void repack() {
            int partition = random.nextInt(PARTITIONS);
            if (random.nextInt(10) == 0) {
                accumulator.newTopic(placed(partition));
            } else if (accumulator.topics().tracked(placed(partition).name()) == null) {
                pack(partition);
            }
        }

        void send(int value) {
            int partition = random.nextInt(PARTITIONS);
            byte[] bytes =
                    ByteBuffer.allocate(4 + random.nextInt(200)).putInt(value).array();
            Integer listener = value;
            while (accumulator.append(
                            handles.getOrDefault(partition, topic),
                            handles.isEmpty() ? partition : 0,
                            nowNs / 1000,
                            null,
                            bytes,
                            List.of(),
                            listener,
                            () -> nowNs)
                    == Accumulator.Appended.NO_MEMORY) {
                accumulator.waiting(1);
                step();
                accumulator.waiting(-1);
            }
            sent.get(partition).add(value);
        }

        /** Sends conditional records for an offset at which the partition may end by then. */
        void sendAt(int first, int count) {
            int partition = random.nextInt(PARTITIONS);
            long end = (long) partitions[partition].log.size() + Math.max(0, random.nextInt(6) - 4);
            List<SharedAccumulator.Append> records = new ArrayList<>();
            for (int value = first; value < first + count; value++) {
                byte[] bytes = ByteBuffer.allocate(4 + random.nextInt(600))
                        .putInt(value)
                        .array();
                records.add(
                        new SharedAccumulator.Append(topic, partition, nowNs / 1000, null, bytes, List.of(), value));
                sent.get(partition).add(value);
            }
            while (accumulator.appendAt(new BatchCondition.EndsAt(end), records, () -> nowNs)
                    == Accumulator.Appended.NO_MEMORY) {
                accumulator.waiting(1);
                step();
                accumulator.waiting(-1);
            }
        }

        /** Appends a record from a competing producer. */
        void rival() {
            partitions[random.nextInt(PARTITIONS)].log.add(RIVALS);
        }

        void step() {
            nowNs += 1 + random.nextInt(20);
            if (!handles.isEmpty() && random.nextInt(40) == 0) {
                repack();
            }
            if (accumulator.identity().equals(ProducerIdentity.NONE)) {
                accumulator.identity(new ProducerIdentity(random.nextLong() & Long.MAX_VALUE, (short) 0));
            }
            accumulator.wakeDelayed(nowNs);
            accumulator.expire(nowNs);
            for (Lane lane : accumulator.lanes()) {
                List<Batch> batches = accumulator.drain(lane, nowNs);
                if (!batches.isEmpty()) {
                    connections.computeIfAbsent(lane, l -> new ArrayDeque<>()).add(batches);
                }
            }
            if (!calm && random.nextInt(30) == 0) {
                leaders[random.nextInt(PARTITIONS)] = random.nextInt(BROKERS + 1) - 1;
                epoch++;
                accumulator.reroute(table());
            }
            List<Lane> busy = connections.keySet().stream()
                    .filter(lane -> !connections.get(lane).isEmpty())
                    .sorted((a, b) -> Integer.compare(a.broker, b.broker))
                    .toList();
            if (!busy.isEmpty()) {
                Lane lane = busy.get(random.nextInt(busy.size()));
                if (!calm && random.nextInt(15) == 0) {
                    lose(lane);
                } else {
                    respond(lane, connections.get(lane).poll());
                }
            }
            for (CompletedBatch one : accumulator.takeFinished()) {
                for (int i = 0; i < one.batch().count; i++) {
                    assertThat(ended.put((Integer) one.batch().listener(i), one))
                            .isNull();
                }
            }
        }

        /** Breaks the connection after the broker has processed some of the requests. */
        void lose(Lane lane) {
            ArrayDeque<List<Batch>> requests = connections.get(lane);
            int taken = random.nextInt(requests.size() + 1);
            while (!requests.isEmpty()) {
                List<Batch> request = requests.poll();
                if (taken-- > 0) {
                    request.forEach(batch -> append(lane, batch));
                }
                accumulator.requestDone(lane);
                request.forEach(batch -> accumulator.lost(batch, new DisconnectException("lost"), nowNs));
            }
        }

        SimulatedPartition.Outcome append(Lane lane, Batch batch) {
            int partition = batch.partition.topic.route() instanceof PlacedTopic placed
                    ? placed.shardOf(0)
                    : batch.partition.partition;
            if (leaders[partition] != lane.broker) {
                return new SimulatedPartition.Outcome(Errors.NOT_LEADER_OR_FOLLOWER, -1);
            }
            WireBatch wire = WireBatch.of(batch, CompressionCodec.NONE);
            return partitions[partition].append(
                    wire.batch.producerId(),
                    wire.batch.producerEpoch(),
                    wire.batch.baseSequence(),
                    wire.ints(),
                    requiredEnd(batch));
        }

        void respond(Lane lane, List<Batch> request) {
            accumulator.requestDone(lane);
            for (Batch batch : request) {
                int chance = calm ? 100 : random.nextInt(40);
                if (chance == 0) {
                    accumulator.failed(batch, Errors.NOT_ENOUGH_REPLICAS, null, nowNs);
                } else if (chance == 1 && batch.divisible()) {
                    accumulator.failed(batch, Errors.MESSAGE_TOO_LARGE, null, nowNs);
                } else if (chance == 2) {
                    append(lane, batch);
                    accumulator.failed(batch, Errors.REQUEST_TIMED_OUT, null, nowNs);
                } else {
                    SimulatedPartition.Outcome outcome = append(lane, batch);
                    if (outcome.error() == Errors.NONE) {
                        accumulator.succeeded(batch, outcome.baseOffset(), -1, nowNs);
                    } else if (outcome.error() == AppendCondition.CONFLICT) {
                        accumulator.onAppendConflict(
                                batch,
                                new AppendConflictException(
                                        batch.partition.topic.name,
                                        batch.partition.partition,
                                        requiredEnd(batch),
                                        outcome.baseOffset()),
                                nowNs);
                    } else {
                        accumulator.failed(batch, outcome.error(), null, nowNs);
                    }
                }
            }
        }

        void run() {
            for (int i = 0; i < RECORDS; i++) {
                send(i);
                if (random.nextInt(3) == 0) {
                    step();
                }
            }
            end();
        }

        void runWithConditions() {
            for (int i = 0; i < RECORDS; i += TOGETHER) {
                if (random.nextBoolean()) {
                    sendAt(i, TOGETHER);
                } else {
                    for (int value = i; value < i + TOGETHER; value++) {
                        send(value);
                    }
                }
                if (random.nextInt(5) == 0) {
                    rival();
                }
                for (int steps = random.nextInt(12); steps > 0; steps--) {
                    step();
                }
            }
            end();
        }

        private void end() {
            calm = true;
            for (int p = 0; p < PARTITIONS; p++) {
                leaders[p] = random.nextInt(BROKERS);
            }
            epoch++;
            accumulator.reroute(table());
            accumulator.flush();
            for (int steps = 0; accumulator.hasUnfinished(); steps++) {
                assertThat(steps).as("steps until the run terminates").isLessThan(200_000);
                step();
            }
        }
    }

    @Property(seed = "1", tries = 150, shrinking = net.jqwik.api.ShrinkingMode.OFF)
    void everyRecordIsWrittenOnceAndInOrder(@ForAll long seed) {
        World world = new World(seed, false);
        world.run();

        for (int p = 0; p < PARTITIONS; p++) {
            assertThat(world.partitions[p].log).isEqualTo(world.sent.get(p));
        }
        assertThat(world.ended)
                .hasSize(RECORDS)
                .allSatisfy((value, one) -> assertThat(one.failure()).isNull());
        world.ended.forEach((value, one) -> {
            if (one.baseOffset() >= 0) {
                Batch batch = one.batch();
                int index = 0;
                while (!value.equals(batch.listener(index))) {
                    index++;
                }
                List<Integer> log = world.partitions[batch.partition.partition].log;
                assertThat(log.get((int) one.baseOffset() + index)).isEqualTo(value);
            }
        });
        world.accumulator.close();
        assertThat(world.pool.usedBytes()).isZero();
    }

    @Property(seed = "1", tries = 150, shrinking = net.jqwik.api.ShrinkingMode.OFF)
    void packedTopicsKeepTheGuaranteesWhenTheyAreEvictedOrTracked(@ForAll long seed) {
        World world = new World(seed, false);
        IntStream.range(0, PARTITIONS).forEach(world::pack);

        for (int i = 0; i < RECORDS; i++) {
            world.send(i);
            for (int steps = world.random.nextInt(4); steps > 0; steps--) {
                world.step();
            }
        }
        world.end();

        for (int p = 0; p < PARTITIONS; p++) {
            assertThat(world.partitions[p].log).isEqualTo(world.sent.get(p));
        }
        assertThat(world.accumulator.topics().activeNames()).isEmpty();
        world.accumulator.close();
    }

    /** All sends use the topic's first state, like a thread that found the topic just before its eviction. */
    @Property(seed = "1", tries = 50, shrinking = net.jqwik.api.ShrinkingMode.OFF)
    void multiPartitionTopicKeepsTheGuaranteesWhenItIsEvicted(@ForAll long seed) {
        World world = new World(seed, false);
        List<String> evicted = new ArrayList<>();
        List<String> trackedAgain = new ArrayList<>();

        for (int i = 0; i < RECORDS; i++) {
            if (i % 5 == 0) {
                evicted.addAll(world.accumulator.evictIdle(
                        List.of(world.accumulator.topics().tracked("t")), route -> trackedAgain.add(route.name())));
            }
            world.send(i);
            for (int steps = world.random.nextInt(12); steps > 0; steps--) {
                world.step();
            }
        }
        world.end();

        for (int p = 0; p < PARTITIONS; p++) {
            assertThat(world.partitions[p].log).isEqualTo(world.sent.get(p));
        }
        assertThat(evicted).isNotEmpty().isEqualTo(trackedAgain);
        world.accumulator.close();
    }

    @Example
    void transactionalProducerEvictsAWrittenTopicOnlyInItsNextEpoch() {
        World world = new World(1, false);
        ProducerIdentity identity = new ProducerIdentity(7, (short) 0, true);
        world.accumulator.identity(identity);
        world.send(0);
        world.end();

        assertThat(world.accumulator.evictIdle(List.of(world.topic), route -> {}))
                .isEmpty();
        world.accumulator.identity(identity.next());

        assertThat(world.accumulator.evictIdle(List.of(world.topic), route -> {}))
                .containsExactly("t");
        assertThat(world.accumulator.identity()).isEqualTo(identity.next());
        world.accumulator.close();
    }

    /** Conditional records are written at their expected offset or not at all. Other records are always written. */
    @Property(seed = "1", tries = 150, shrinking = net.jqwik.api.ShrinkingMode.OFF)
    void conditionalAppendSucceedsAtExpectedOffsetOrWritesNothing(@ForAll long seed) {
        World world = new World(seed, false);
        world.runWithConditions();

        assertThat(world.ended).hasSize(RECORDS);
        for (int p = 0; p < PARTITIONS; p++) {
            List<Integer> expected = world.sent.get(p).stream()
                    .filter(value -> world.ended.get(value).failure() == null)
                    .toList();
            List<Integer> log = world.partitions[p].log;
            assertThat(log.stream().filter(value -> value != RIVALS)).containsExactlyElementsOf(expected);
        }
        world.ended.forEach((value, one) -> {
            Batch batch = one.batch();
            if (one.failure() != null) {
                assertThat(one.failure()).isInstanceOf(AppendConflictException.class);
                assertThat(batch.hasCondition()).isTrue();
            } else if (batch.hasCondition()) {
                int place = (int) requiredEnd(batch) + value % TOGETHER;
                assertThat(world.partitions[batch.partition.partition].log.get(place))
                        .isEqualTo(value);
            }
        });
        world.accumulator.close();
        assertThat(world.pool.usedBytes()).isZero();
    }

    /** Acknowledged records are written exactly once and failed records at most once, all in order. */
    @Property(seed = "1", tries = 150, shrinking = net.jqwik.api.ShrinkingMode.OFF)
    void expiredRecordsAreWrittenAtMostOnceAndInOrder(@ForAll long seed) {
        World world = new World(seed, true);
        world.run();

        for (int p = 0; p < PARTITIONS; p++) {
            List<Integer> log = world.partitions[p].log;
            assertThat(log).doesNotHaveDuplicates().isSorted();
            List<Integer> acknowledged = world.sent.get(p).stream()
                    .filter(value -> world.ended.get(value).failure() == null)
                    .toList();
            assertThat(log).containsAll(acknowledged);
        }
        assertThat(world.ended).hasSize(RECORDS);
        world.accumulator.close();
        assertThat(world.pool.usedBytes()).isZero();
    }

    private static long requiredEnd(Batch batch) {
        return batch.condition instanceof BatchCondition.EndsAt end ? end.offset() : SimulatedPartition.UNCONDITIONAL;
    }
}
