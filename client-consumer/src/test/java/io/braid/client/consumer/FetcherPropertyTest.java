package io.braid.client.consumer;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.client.consumer.AssignedPartition.Stage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Tag;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.message.FetchResponseData;

/**
 * Every record is read once, in order and within the memory limit, regardless of lost responses, session resets, leader
 * changes and application calls.
 */
@Tag("integration")
class FetcherPropertyTest {
    private static final int PARTITIONS = 5;
    private static final int BROKERS = 3;
    private static final long PREFETCH = 8_000;
    private static final int FETCH = 2_000;
    // A broker exceeds the limit by less than one partition's data.
    private static final int LARGEST_RESPONSE = FETCH + 700;

    private static final FetchSettings SETTINGS =
            new FetchSettings(FETCH, 600, PREFETCH, 300, 20, 100, 500, false, false, OffsetReset.earliest());

    /** One randomized run. */
    private static final class World {
        final Random random;
        final Fetcher fetcher = new Fetcher(SETTINGS, Integer.MAX_VALUE);
        final List<SimulatedLog> logs = new ArrayList<>();
        final List<SimulatedBroker> brokers = new ArrayList<>();
        final Map<FetchSession.Call, FetchResponseData> responses = new HashMap<>();
        final List<FetchSession.Call> inFlight = new ArrayList<>();
        final List<Runnable> lookups = new ArrayList<>(); // in flight
        final List<List<Long>> read = new ArrayList<>();
        final List<Chunk> taken = new ArrayList<>();
        int framesAlive;
        boolean calm;
        long nowNs = 1_000;

        World(long seed) {
            random = new Random(seed);
            for (int p = 0; p < PARTITIONS; p++) {
                SimulatedLog log = new SimulatedLog();
                log.leader = random.nextInt(BROKERS);
                logs.add(log);
                read.add(new ArrayList<>());
            }
            for (int b = 0; b < BROKERS; b++) {
                brokers.add(new SimulatedBroker(b, Tables.ID, logs, random));
            }
            route();
            fetcher.add(PartitionSet.range("t", Uuid.ZERO_UUID, 0, PARTITIONS), false, nowNs);
        }

        void route() {
            fetcher.onRouting(
                    Tables.of(
                            "t",
                            Tables.ID,
                            logs.stream().mapToInt(log -> log.leader).toArray(),
                            logs.stream().mapToInt(log -> log.leaderEpoch).toArray()),
                    nowNs);
        }

        AssignedPartition partition(int p) {
            return fetcher.get(new TopicPartition("t", p));
        }

        void step() {
            nowNs += random.nextInt(10);
            fetcher.tick(nowNs);
            switch (random.nextInt(16)) {
                case 0, 1, 2 -> logs.get(random.nextInt(PARTITIONS)).append(random);
                case 3, 4, 5 -> send();
                case 6, 7, 8 -> respond();
                case 9, 10, 11 -> read();
                case 12 -> lookUp();
                case 13 -> trouble();
                case 14 -> application();
                default -> giveBack();
            }
            assertThat(fetcher.retainedBytes()).isLessThanOrEqualTo(PREFETCH + LARGEST_RESPONSE + 1_000);
        }

        void send() {
            for (FetchSession session : fetcher.sessions.sendable(nowNs)) {
                FetchSession.Call call = fetcher.sessions.next(session, (short) 17);
                inFlight.add(call);
                if (random.nextInt(12) != 0) { // otherwise the request is lost
                    responses.put(call, brokers.get(session.broker).respond(call.request()));
                }
            }
        }

        void respond() {
            if (inFlight.isEmpty()) {
                return;
            }
            FetchSession.Call call = inFlight.remove(random.nextInt(inFlight.size()));
            FetchResponseData response = responses.remove(call);
            if (response == null || random.nextInt(12) == 0) {
                fetcher.sessions.onLost(call, nowNs);
                return;
            }
            int bytes = response.responses().stream()
                    .flatMap(topic -> topic.partitions().stream())
                    .mapToInt(data -> data.records().sizeInBytes())
                    .sum();
            framesAlive++;
            fetcher.onResponse(call, response, new Frame(bytes, () -> framesAlive--), nowNs);
        }

        void read() {
            Chunk chunk = fetcher.take();
            if (chunk == null) {
                return;
            }
            if (chunk.reader == null) {
                chunk.reader = new RecordReader(chunk, true, false);
            }
            List<Long> offsets = new ArrayList<>();
            int most = 1 + random.nextInt(8);
            boolean done = false;
            while (offsets.size() < most && !done) {
                done = !chunk.reader.next();
                if (!done) {
                    offsets.add(chunk.reader.offset());
                }
            }
            long next = done ? chunk.nextOffset : chunk.reader.offset() + 1;
            if (random.nextInt(5) == 0) {
                application(); // runs while another thread holds a chunk
            }
            if (fetcher.finish(chunk, next, 0, done, random.nextBoolean(), nowNs)) {
                read.get(chunk.partition.partition).addAll(offsets);
            }
        }

        /** Returns a chunk that a slow handler has been holding. */
        void giveBack() {
            if (taken.isEmpty()) {
                Chunk chunk = fetcher.take();
                if (chunk != null) {
                    taken.add(chunk);
                }
            } else {
                fetcher.finish(taken.remove(0), AssignedPartition.NO_OFFSET, 0, false, false, nowNs);
            }
        }

        void lookUp() {
            for (Stage stage : List.of(Stage.NEEDS_OFFSET, Stage.NEEDS_VALIDATION)) {
                for (AssignedPartition partition : fetcher.positions.takeUnsettled(stage)) {
                    lookups.add(lookup(stage, partition, partition.lookups));
                }
            }
            while (!lookups.isEmpty() && random.nextInt(4) != 0) {
                lookups.remove(random.nextInt(lookups.size())).run();
            }
        }

        /** Returns the delayed completion of a lookup: either the result as of now, or a failure. */
        Runnable lookup(Stage stage, AssignedPartition partition, int number) {
            SimulatedLog log = logs.get(partition.partition);
            LookupResponseHandler to = fetcher.lookups;
            int outcome = random.nextInt(8);
            if (outcome == 0) {
                return () -> to.onUnreachable(partition, number, nowNs);
            } else if (outcome == 1) {
                return () -> to.onLookupFailed(partition, number, new TimeoutException("lost"), nowNs);
            } else if (stage == Stage.NEEDS_OFFSET) {
                long offset = partition.reset.kind() == OffsetReset.Kind.EARLIEST ? log.start : log.end();
                return () -> to.onOffset(partition, number, offset, -1, nowNs);
            }
            int epoch = partition.fetchEpoch;
            long end = epoch < 0 ? -1 : log.end(); // no leader knows epoch -1
            return () -> to.onEpochEnd(partition, number, epoch, end, nowNs);
        }

        void trouble() {
            if (random.nextInt(3) == 0) {
                brokers.get(random.nextInt(BROKERS)).forgetSessions();
            } else {
                SimulatedLog log = logs.get(random.nextInt(PARTITIONS));
                log.leader = random.nextInt(BROKERS);
                log.leaderEpoch++;
                if (random.nextBoolean()) {
                    route();
                }
            }
        }

        void application() {
            AssignedPartition partition = partition(random.nextInt(PARTITIONS));
            switch (random.nextInt(5)) {
                case 4 -> reassign();
                case 0 -> fetcher.pause(partition, true, nowNs);
                case 1 -> fetcher.pause(partition, false, nowNs);
                case 2 -> fetcher.hold(partition, AssignedPartition.HELD_BY_GROUP, random.nextBoolean(), nowNs);
                default -> {
                    List<Long> offsets = read.get(partition.partition);
                    if (!offsets.isEmpty()) { // seek back to an offset that was already read
                        int keep = random.nextInt(offsets.size());
                        long offset = offsets.get(keep);
                        offsets.subList(keep, offsets.size()).clear();
                        fetcher.positions.seek(partition, offset, -1, nowNs);
                    }
                }
            }
        }

        /** Removes and reassigns partitions, as a rebalance does. They are read from the beginning again. */
        void reassign() {
            if (calm) {
                return; // otherwise the run might never reach the end
            }
            int from = random.nextInt(PARTITIONS);
            int to = random.nextBoolean() ? PARTITIONS : from + 1;
            PartitionSet some = PartitionSet.range("t", Uuid.ZERO_UUID, random.nextBoolean() ? 0 : from, to);
            fetcher.remove(some, nowNs);
            fetcher.add(some, false, nowNs);
            some.forEachRange((topic, first, end) -> {
                for (int p = first; p < end; p++) {
                    read.get(p).clear();
                }
            });
        }

        /** Runs until all records have been read. */
        void calmDown() {
            calm = true;
            while (!taken.isEmpty()) {
                giveBack();
            }
            route();
            for (int p = 0; p < PARTITIONS; p++) {
                fetcher.pause(partition(p), false, nowNs);
                fetcher.hold(partition(p), AssignedPartition.HELD_BY_GROUP, false, nowNs);
            }
            for (int i = 0; i < 3_000 && !caughtUp(); i++) {
                nowNs += 20;
                fetcher.tick(nowNs);
                lookUp();
                send();
                respond();
                for (Chunk chunk = fetcher.take(); chunk != null; chunk = fetcher.take()) {
                    fetcher.finish(chunk, AssignedPartition.NO_OFFSET, 0, false, true, nowNs);
                    read();
                }
                if (random.nextInt(20) == 0) {
                    route();
                    for (int p = 0; p < PARTITIONS; p++) {
                        fetcher.pause(partition(p), false, nowNs);
                        fetcher.hold(partition(p), AssignedPartition.HELD_BY_GROUP, false, nowNs);
                    }
                }
            }
        }

        boolean caughtUp() {
            for (int p = 0; p < PARTITIONS; p++) {
                if (read.get(p).size() < logs.get(p).offsets.size()) {
                    return false;
                }
            }
            return true;
        }
    }

    @Property(seed = "1", tries = 400)
    void everyRecordIsReadOnceInOrder(@ForAll long seed) {
        World world = new World(seed);
        for (int i = 0; i < 600; i++) {
            world.step();
        }
        world.calmDown();
        for (int p = 0; p < PARTITIONS; p++) {
            assertThat(world.read.get(p)).as("partition %d", p).isEqualTo(world.logs.get(p).offsets);
        }
        world.fetcher.close(world.nowNs);
        assertThat(world.fetcher.retainedBytes()).isZero();
        assertThat(world.fetcher.bufferedBytes()).isZero();
        assertThat(world.framesAlive).isZero();
    }
}
