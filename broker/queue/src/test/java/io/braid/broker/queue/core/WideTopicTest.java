package io.braid.broker.queue.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.config.key.QueueSettings;
import io.braid.broker.config.value.QueueOrdering;
import io.braid.broker.coordinator.CoordinatorDecision;
import io.braid.broker.coordinator.CoordinatorMemory;
import io.braid.broker.coordinator.DeadlineHeap;
import io.braid.broker.coordinator.DeferredResponse;
import io.braid.broker.coordinator.Reply;
import io.braid.broker.queue.core.QueueFixture.Job;
import io.braid.broker.queue.store.QueueRecord;
import io.braid.broker.queue.store.QueueRecordFormat;
import io.braid.broker.share.Acknowledgement;
import io.braid.broker.share.PartitionBits;
import io.braid.broker.share.QueueDelivery;
import io.braid.broker.share.QueueDelivery.Availability;
import io.braid.broker.share.QueueEvents;
import io.braid.broker.share.QueueId;
import io.braid.broker.share.QueueWaiter;
import io.braid.broker.share.TopicWaiter;
import io.braid.controller.MetadataVersion;
import io.braid.image.ClusterImage;
import io.braid.image.MetadataRecord;
import io.braid.image.TopicImage;
import io.braid.image.config.Configs;
import io.braid.image.placement.Placement;
import io.braid.image.placement.Placements;
import io.braid.log.retention.RetentionHolds;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Runs groups of several users on a wide topic in one shard. Each group has the name of its user, and a fixture models each partition's log. */
class WideTopicTest {
    private static final int BUDGET_BYTES = 4 << 20;
    private static final int PARTITIONS = 2000;
    private static final Uuid TOPIC = new Uuid(7, 7);
    private static final QueueRecordFormat FORMAT = new QueueRecordFormat();

    private final Map<Integer, QueueFixture> logs = new TreeMap<>();
    private final List<QueueRecord> stateLog = new ArrayList<>();
    private final ArrayDeque<Runnable> inbox = new ArrayDeque<>();
    private final Set<TopicIo.Listener> watches = new LinkedHashSet<>();
    private ClusterImage image = newImage();

    /** The partition of each record, by LSN. */
    private final List<Integer> shardLog = new ArrayList<>();

    private boolean surveysWait;
    private long nowMs = 1_000_000;
    private CoordinatorMemory memory;
    private QueueCore core;

    /** Visits a partition again only if it is woken or not registered, so a lost wakeup loses records. */
    private final class Session implements TopicWaiter {
        final String user;
        final int partitions;
        final TreeSet<Integer> ready = new TreeSet<>();

        Session(String user, int partitions) {
            this.user = user;
            this.partitions = partitions;
            wakeAll(TOPIC);
        }

        @Override
        public void wake(Uuid topicId, int partition) {
            if (partition < partitions) {
                ready.add(partition);
            }
        }

        @Override
        public void wakeAll(Uuid topicId) {
            IntStream.range(0, partitions).forEach(ready::add);
        }

        /** Accepts the available records, and returns them as partition@offset. */
        List<String> drain() {
            List<String> delivered = new ArrayList<>();
            for (completeIo(); !ready.isEmpty(); completeIo()) {
                Waiter waiter = new Waiter(new QueueId(user, TOPIC, ready.pollFirst()), this);
                Acquisition result = call(c -> c.acquire(
                                new QueueDelivery.Demand("m", "User:" + user, 100, 1 << 20, true), List.of(waiter)))
                        .get(0);
                assertThat(result.error()).isEqualTo(Errors.NONE);
                if (result.availability() == Availability.READY || result.availability() == Availability.READING) {
                    waiter.wake();
                }
                for (long offset : QueueFixture.offsets(result)) {
                    delivered.add(waiter.queue.partition() + "@" + offset);
                    call(c -> c.acknowledge(
                            waiter.queue,
                            "m",
                            List.of(new Acknowledgement(offset, offset, Acknowledgement.Type.ACCEPT))));
                }
            }
            return delivered;
        }
    }

    private record Waiter(QueueId queue, TopicWaiter topicWaiter) implements QueueWaiter {
        @Override
        public boolean wake() {
            topicWaiter.wake(TOPIC, queue.partition());
            return true;
        }
    }

    @Test
    void emptyPartitionsHaveNoStateAndDrainedOnesOnlyACursor() {
        produce(5, 2, 0);
        Session shop = new Session("shop", PARTITIONS);
        assertThat(shop.drain()).isEmpty();
        long idleBytes = memory.usedBytes();
        assertThat(idleBytes).isLessThan(2000);
        assertThat(stateLog).hasSize(4);

        produce(5, 1, 0);
        produce(9, 1, 0);
        assertThat(shop.drain()).containsExactly("5@2", "9@0");
        advance(60_000);

        assertThat(shop.drain()).isEmpty();
        assertThat(memory.usedBytes()).isEqualTo(idleBytes);
        assertThat(core.nextDeadlineMs()).isEqualTo(DeadlineHeap.NEVER);
        call(c -> c.delete("shop", Set.of()));
        failOver();
        assertThat(memory.usedBytes()).isZero();
    }

    @Test
    void retentionReadsTheCursorsWithoutCopyingThem() {
        produce(5, 2, 0);
        Session shop = new Session("shop", PARTITIONS);
        shop.drain();
        produce(5, 1, 0);
        shop.drain();
        advance(60_000);
        RetentionHolds holds = call(c -> c.holds(Map.of()));
        assertThat(holds.offset(TOPIC, 5)).isEqualTo(3);
        assertThat(holds.offset(TOPIC, 9)).isZero();

        produce(9, 1, 0);
        shop.drain();
        advance(60_000);

        assertThat(holds.offset(TOPIC, 9)).isEqualTo(1);
        assertThat(holds.offset(new Uuid(8, 8), 9)).isEqualTo(RetentionHolds.NOTHING);
    }

    @Test
    void everyRecordArrivesOnceAcrossPackingSnapshotsAndFailovers() {
        Random random = new Random(1);
        Session shop = new Session("shop", 10);
        List<String> delivered = shop.drain();
        List<String> written = new ArrayList<>();
        for (int step = 0; step < 3000; step++) {
            switch (random.nextInt(8)) {
                case 0 -> failOver();
                case 1 -> {
                    stateLog.clear();
                    core.state().keys().forEach(key -> core.state().snapshot(key, this::append));
                }
                case 2, 3 -> advance(random.nextInt(15_000));
                case 4 -> {
                    delivered.addAll(shop.drain());
                    assertThat(delivered).hasSameSizeAs(written);
                }
                default -> {
                    int partition = random.nextInt(10);
                    written.add(partition + "@" + log(partition).log.size());
                    produce(partition, 1, 0);
                }
            }
        }
        delivered.addAll(shop.drain());
        assertThat(new HashSet<>(delivered)).isEqualTo(new HashSet<>(written));
    }

    @Test
    void delayedJobsStayWithinTheirOwnersShareAcrossAFailoverAndAllRunLater() {
        Session shop = new Session("shop", PARTITIONS);
        shop.drain();
        IntStream.range(1, 1001).forEach(partition -> produce(partition, 10, nowMs + 60_000));
        assertThat(shop.drain()).isEmpty();
        failOver();
        assertThat(shop.drain()).isEmpty();
        assertThat(memory.usedBytes()).isBetween(BUDGET_BYTES / 3L, BUDGET_BYTES * 45L / 100);

        Session bank = new Session("bank", 1);
        bank.drain();
        produce(0, 100, nowMs + 60_000);
        produce(0, 1, 0);
        assertThat(bank.drain()).containsExactly("0@100");

        List<String> delivered = new ArrayList<>();
        for (int i = 0; i < 10; i++) {
            advance(60_000);
            delivered.addAll(shop.drain());
        }
        assertThat(delivered).hasSize(10_101);
    }

    @Test
    void readsTheStoredFormOfMetadataVersion15() {
        produce(5, 3, 0);
        produce(6, 1, 0);
        // The owner 1, the cursor 2 of partition 5, and the start marker.
        stateLog.add(FORMAT.read(
                HexFormat.of().parseHex("03e8" + "0000000000000007".repeat(2) + "ffffffff" + "73686f70"),
                HexFormat.of().parseHex("000000" + "00030202" + "000a0204" + "00010202")));
        failOver();

        assertThat(new Session("shop", 10).drain()).containsExactly("5@2", "6@0");
    }

    @Test
    void theEarliestStoredSubscriptionSelectsTheAddedPartitions() {
        image = image.apply(
                image.version() + 1,
                List.of(new MetadataRecord.ConfigsChanged(
                        (byte) 110, "20 shop", Configs.of(Map.of("t", TOPIC + ":9," + TOPIC + ":6")))));
        produce(5, 1, 0);
        produce(6, 1, 0);

        assertThat(new Session("shop", 10).drain()).containsExactly("6@0");
    }

    @Test
    void startOutlastsAFailoverAndDelaysAMoveUntilItsSurveyEnds() {
        produce(5, 2, 0);
        fetchWithoutASurvey();
        assertThat(HexFormat.of().formatHex(FORMAT.value(stateLog.get(1)))).isEqualTo("000000" + "00050204");
        produce(5, 1, 0);
        produce(6, 1, 0);
        stateLog.clear();
        core.state().keys().forEach(key -> core.state().snapshot(key, this::append));
        surveysWait = false;
        failOver();

        assertThat(this.<Boolean>call(c -> c.moves().awaitsStart(TOPIC))).isTrue();
        completeIo();
        assertThat(this.<Boolean>call(c -> c.moves().awaitsStart(TOPIC))).isFalse();
        assertThat(new Session("shop", 10).drain()).containsExactly("5@2", "6@0");
    }

    @Test
    void partitionsThatAreWrittenDuringTheFirstSurveyAreChargedForTheWatchToo() {
        fetchWithoutASurvey();
        long before = memory.usedBytes();
        produce(5, 1, 0);
        completeIo();
        PartitionBits written = new PartitionBits();
        written.add(5);
        assertThat(memory.usedBytes() - before).isEqualTo(2 * written.heapBytes());
    }

    private void fetchWithoutASurvey() {
        surveysWait = true;
        Waiter waiter = new Waiter(new QueueId("shop", TOPIC, 0), new Session("shop", 1));
        call(c -> c.acquire(new QueueDelivery.Demand("m", "User:shop", 100, 1 << 20, true), List.of(waiter)));
        completeIo();
    }

    private static ClusterImage newImage() {
        ClusterImage image = ClusterImage.EMPTY.apply(
                1,
                List.of(
                        new MetadataRecord.ClusterCreated("c", MetadataVersion.LATEST),
                        new MetadataRecord.TopicCreated(new TopicImage(
                                TOPIC,
                                "t",
                                PARTITIONS,
                                false,
                                Placements.of(new Placement(0, 0, 0, 1, 1)),
                                Configs.EMPTY))));
        TopicImage topic = image.topic(TOPIC).orElseThrow();
        return QueueFixture.subscribed(QueueFixture.subscribed(image, "bank", topic), "shop", topic);
    }

    @BeforeEach
    void failOver() {
        if (core != null) {
            core.onUnload(Errors.NOT_COORDINATOR);
        }
        inbox.clear();
        memory = new CoordinatorMemory(BUDGET_BYTES, 2L * BUDGET_BYTES, true);
        QueueSettings settings = new QueueSettings(
                30_000,
                5,
                2000,
                1000,
                true,
                QueueSettings.LATEST,
                false,
                QueueOrdering.KEY,
                true,
                QueueSettings.Backoff.NONE,
                new QueueSettings.DeadLetters("", false));
        core = new QueueCore(
                new QueueCore.Environment(
                        0,
                        new Suspensions(),
                        (any, group) -> settings,
                        (id, listener) -> log(id.partition()).open(listener),
                        this::watch,
                        inbox::add,
                        QueueEvents.NONE,
                        new QueueBudget(BUDGET_BYTES)),
                memory.open());
        stateLog.forEach(core::apply);
        core.onLoaded(image, nowMs);
        advance(0);
    }

    private Runnable watch(Uuid topicId, long timestampMs, long startLsn, TopicIo.Listener listener) {
        assertThat(topicId).isEqualTo(TOPIC);
        TopicIo.Survey survey = new TopicIo.Survey();
        int lsn = startLsn >= 0 ? (int) startLsn : timestampMs == QueueSettings.LATEST ? shardLog.size() : 0;
        logs.forEach((partition, one) ->
                survey.add(partition, Collections.frequency(shardLog.subList(0, lsn), partition), one.log.size()));
        if (startLsn < 0 && timestampMs == QueueSettings.LATEST) {
            inbox.add(() -> listener.onStart(lsn));
        }
        watches.add(listener);
        if (!surveysWait) {
            inbox.add(() -> listener.onSurvey(survey));
        }
        return () -> watches.remove(listener);
    }

    private QueueFixture log(int partition) {
        return logs.computeIfAbsent(partition, any -> new QueueFixture(false, BUDGET_BYTES, inbox));
    }

    /** Writes records with distinct keys. */
    private void produce(int partition, int count, long dueMs) {
        int first = log(partition).log.size();
        shardLog.addAll(Collections.nCopies(count, partition));
        watches.forEach(watch -> inbox.add(() -> watch.onRecords(partition)));
        log(partition).produce(count, i -> new Job(1 + first + i, 0, dueMs));
    }

    private void completeIo() {
        while (!inbox.isEmpty()) {
            call(c -> {
                inbox.remove().run();
                return true;
            });
        }
    }

    private void advance(long ms) {
        nowMs += ms;
        commit(core.tick(image, nowMs));
    }

    private <T> T call(Function<QueueCore, T> operation) {
        CompletableFuture<T> result = new CompletableFuture<>();
        commit(core.decide(new QueueRequest<>(operation, Reply.completing(result)), image, nowMs));
        return result.join();
    }

    private void commit(CoordinatorDecision<QueueRecord, QueueRequest<?>> decision) {
        decision.records().forEach(this::append);
        decision.responses().forEach(DeferredResponse::send);
    }

    private void append(QueueRecord record) {
        stateLog.add(FORMAT.read(FORMAT.key(record), FORMAT.value(record)));
    }
}
