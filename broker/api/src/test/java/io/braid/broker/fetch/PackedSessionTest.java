package io.braid.broker.fetch;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.handler.MetadataSource;
import io.braid.broker.handler.ReadQuota;
import io.braid.broker.shard.ShardAccess;
import io.braid.broker.shard.Shards;
import io.braid.broker.shard.erasure.ErasureIndex;
import io.braid.broker.shard.read.ColdPartitions;
import io.braid.broker.shard.read.CommittedLog;
import io.braid.broker.shard.read.HeldPartition;
import io.braid.broker.shard.read.PartitionSnapshot;
import io.braid.broker.shard.read.RangeSnapshot;
import io.braid.broker.shard.read.ShardSnapshots;
import io.braid.broker.shard.read.SharedLogSnapshot;
import io.braid.broker.shard.replica.FetchInterest;
import io.braid.broker.shard.replica.FetchInterests;
import io.braid.broker.view.SkippedRecords;
import io.braid.broker.view.TopicNames;
import io.braid.controller.Command;
import io.braid.controller.CommandResult;
import io.braid.image.ClusterImage;
import io.braid.image.MetadataRecord;
import io.braid.image.TopicImage;
import io.braid.image.config.Configs;
import io.braid.image.placement.Location;
import io.braid.image.placement.Placement;
import io.braid.image.placement.Placements;
import io.braid.image.placement.PoolClass;
import io.braid.image.placement.Relocation;
import io.braid.image.placement.Relocations;
import io.braid.image.placement.ShardImage;
import io.braid.log.keys.KeyIndexView;
import io.braid.log.read.PartitionProducers;
import io.braid.log.read.ReadableRecords;
import io.braid.log.read.TopicRanges;
import io.braid.log.table.AbortedRanges;
import io.braid.protocol.fetch.FetchKey;
import io.braid.protocol.keys.KeyPlacement;
import io.braid.protocol.runtime.NodeRuntime;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.util.concurrent.ImmediateEventExecutor;
import java.lang.management.ManagementFactory;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import javax.management.JMException;
import javax.management.ObjectName;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the rounds of a large session against shards that have real registrations, but no records. */
@Tag("integration")
class PackedSessionTest {
    private static final int SHARDS = 16;
    private static final int PARTITIONS = 3000;

    private final Map<Integer, FakeShard> shards = new HashMap<>();
    private final Map<Integer, Long> highWatermarks = new HashMap<>();
    private final ArrayDeque<Runnable> delayedRemovals = new ArrayDeque<>();
    private final FetchSession session = new FetchSession(1, false, Runnable::run);
    private final Map<Integer, Errors> errors = new HashMap<>();
    private boolean hasLiveSession = true;
    private CompletableFuture<Boolean> confirmed = CompletableFuture.completedFuture(true);
    private final FetchService service = new FetchService(
            new FakeShards(),
            new Metadata(),
            () -> hasLiveSession,
            shardId -> confirmed,
            new TopicNames(),
            new SkippedRecords(NodeRuntime.SYSTEM),
            new ReplicaSelector(1, false),
            Runnable::run,
            UnpooledByteBufAllocator.DEFAULT,
            null,
            new FetchBudget(1 << 20),
            new AtomicInteger());
    private TopicImage topic;
    private ClusterImage image;
    private Errors shardError = Errors.NONE;

    @BeforeEach
    void createTopic() {
        publish(topic(1));
    }

    @Test
    void idlePartitionUsesAtMost48BytesInTheSessionAndItsShard() throws JMException {
        int partitions = 300_000;
        open(PARTITIONS);
        long before = usedHeap();

        IntStream.range(PARTITIONS, PARTITIONS + partitions).forEach(partition -> list(3 * partition));
        round();

        assertThat((usedHeap() - before) / partitions).isLessThanOrEqualTo(48);
        assertThat(session.heapBytes() / session.size()).isEqualTo(48);
    }

    @Test
    void isolatedLeaderDoesNotReportALaterOffsetAsOutOfRange() {
        hasLiveSession = false;
        list(6);
        session.addOrGet(key(7)).update(10, 1, -1, -1);
        round();
        assertThat(errors).isEqualTo(Map.of(7, Errors.OFFSET_NOT_AVAILABLE));

        hasLiveSession = true;
        round();
        assertThat(errors).isEqualTo(Map.of(7, Errors.OFFSET_OUT_OF_RANGE));
    }

    @ParameterizedTest
    @ValueSource(ints = {-1, 5, 6})
    void replacedLeaderWithALiveSessionDoesNotRedirectAClientThatIsAhead(int lastFetchedEpoch) {
        confirmed = new CompletableFuture<>();
        session.addOrGet(key(7)).update(10, 1, -1, lastFetchedEpoch);
        list(7 + SHARDS);
        assertThat(start()).as("the response before the confirmation").isEmpty();

        confirmed.complete(false);

        assertThat(errors).isEqualTo(Map.of(7, Errors.OFFSET_NOT_AVAILABLE));
        assertThat(session.addOrGet(key(7)).divergence()).isEmpty();
    }

    @Test
    void signalRestoresTheClientsParameters() {
        open(PARTITIONS);
        highWatermarks.put(7, 1L << 40);
        session.addOrGet(key(7)).update(1L << 40, 11, 5, 4);
        round();
        assertThat(session.unpacked()).isEmpty();

        append(7);

        assertThat(session.takeReady())
                .singleElement()
                .extracting(
                        FetchPartition::key,
                        FetchPartition::fetchOffset,
                        FetchPartition::maxBytes,
                        FetchPartition::currentLeaderEpoch,
                        FetchPartition::lastFetchedEpoch)
                .containsExactly(key(7), 1L << 40, 11, 5, 4);
    }

    @Test
    void leaderChangeReachesAllPartitionsWithoutUnpackingThemAtOnce() {
        open(PARTITIONS);
        long idleBytes = session.heapBytes();
        shardError = Errors.NOT_LEADER_OR_FOLLOWER;
        shards.values().forEach(shard -> shard.interests.changed());

        Set<Integer> failed = new HashSet<>();
        for (int i = 0; i < 3; i++) {
            Set<Integer> reported = round();
            assertThat(reported).hasSize(1024);
            assertThat(session.heapBytes()).isEqualTo(idleBytes);
            failed.addAll(reported);
        }

        assertThat(failed).hasSize(PARTITIONS);
    }

    @Test
    void lateRemovalDoesNotSilenceAPartitionThatWasAddedAgain() {
        open(PARTITIONS);
        forget(7);
        list(7);
        round();
        runRemovals();
        round();

        append(7);

        assertThat(round()).containsExactly(7);
    }

    @Test
    void movedPartitionIsSignaledByItsNewShard() {
        open(PARTITIONS);
        FakeShard old = shard(topic.shardOf(7));
        Location home = new Location(topic.shardOf(8), Relocations.NONE.nextStoredAs());
        Relocation moved = new Relocation(7, home, 0, 0, Optional.empty(), List.of());
        publish(topic.withRelocations(Relocations.NONE.with(List.of(moved), home.storedAs() + 1)));
        old.interests.changed(topic.id(), 7);
        round();

        append(7);

        assertThat(round()).containsExactly(7);
        assertClosingLeavesNoRegistration();
    }

    @Test
    void sessionFollowsATopicThatIsCreatedAgain() {
        open(PARTITIONS);
        shards.values().forEach(shard -> shard.interests.topicDeleted(topic.id()));
        publish(topic(2));
        drain();

        IntStream.range(0, PARTITIONS).forEach(this::append);

        assertThat(drain()).hasSize(PARTITIONS);
        assertClosingLeavesNoRegistration();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4})
    void everyAppendIsReportedWhileTheSessionGrowsAndShrinks(int seed) {
        Random random = new Random(seed);
        Set<Integer> listed = new HashSet<>();
        Set<Integer> unreported = new HashSet<>();
        for (int step = 0; step < 300; step++) {
            int from = random.nextInt(3) == 0 ? 0 : random.nextInt(PARTITIONS);
            IntStream range = IntStream.range(from, from + random.nextInt(random.nextBoolean() ? 2 * PARTITIONS : 50));
            switch (random.nextInt(6)) {
                case 0 -> range.filter(listed::add).forEach(this::list);
                case 1 -> range.filter(listed::remove).forEach(this::forget);
                case 2 ->
                    range.forEach(partition -> {
                        append(partition);
                        unreported.add(partition);
                    });
                case 3 -> runRemovals();
                default -> {}
            }
            unreported.retainAll(listed);
            Set<Integer> reported = round();
            assertThat(listed.containsAll(reported)).isTrue();
            unreported.removeAll(reported);
            assertThat(unreported.isEmpty() || session.hasBacklog())
                    .as("step %d", step)
                    .isTrue();
            assertThat(session.size()).isEqualTo(listed.size());
        }

        listed.forEach(this::forget);
        runRemovals();
        assertThat(session.heapBytes()).isZero();
        assertThat(shards.values()).allMatch(shard -> shard.interests.isEmpty());
    }

    private void assertClosingLeavesNoRegistration() {
        InterestRemovals.removeAll(session, service.shards());
        assertThat(shards.values()).allMatch(shard -> shard.interests.isEmpty());
    }

    private void open(int partitions) {
        IntStream.range(0, partitions).forEach(this::list);
        round();
    }

    private void list(int partition) {
        session.addOrGet(key(partition)).update(0, 1, -1, -1);
    }

    private void forget(int partition) {
        InterestRemovals removals = new InterestRemovals(session);
        session.forget(key(partition), removals);
        removals.submit(new FakeShards() {
            @Override
            public void read(int shardId, Shards.ShardRead look, Runnable onDone) {
                delayedRemovals.add(() -> super.read(shardId, look, onDone));
            }
        });
    }

    private void runRemovals() {
        delayedRemovals.forEach(Runnable::run);
        delayedRemovals.clear();
    }

    private void append(int partition) {
        highWatermarks.merge(topic.storedAs(partition), 1L, Long::sum);
        shard(topic.shardOf(partition)).interests.data(topic.id(), topic.storedAs(partition), 1);
    }

    /** Returns the partitions in the response to an incremental fetch. */
    private Set<Integer> round() {
        Set<Integer> reported = start();
        session.endRound();
        return reported;
    }

    private Set<Integer> start() {
        Set<Integer> reported = new HashSet<>();
        FetchParams params = new FetchParams(
                true, false, false, 0, 1, 0, name -> true, view -> true, "", "", false, null, service.budget());
        new FetchRound(
                        service,
                        session,
                        ImmediateEventExecutor.INSTANCE,
                        params,
                        ReadQuota.NONE,
                        found -> found.forEach(p -> {
                            reported.add(p.key().partition());
                            if (p.error() != Errors.NONE) {
                                errors.put(p.key().partition(), p.error());
                            }
                            p.markSent();
                        }))
                .start();
        return reported;
    }

    private Set<Integer> drain() {
        Set<Integer> reported = round();
        while (session.hasBacklog()) {
            reported.addAll(round());
        }
        return reported;
    }

    /** Runs every read on the calling thread. */
    private class FakeShards implements ShardAccess {
        @Override
        public void read(int shardId, Shards.ShardRead look, Runnable onDone) {
            look.run(shard(shardId), shard(shardId).interests::remove);
            onDone.run();
        }

        @Override
        public void readInline(int shardId, Shards.ShardRead look, Runnable onDone) {
            read(shardId, look, onDone);
        }

        @Override
        public <T> void readInSlices(
                int shardId, List<T> items, Function<List<T>, Shards.ShardRead> look, Runnable onDone) {
            read(shardId, look.apply(items), onDone);
        }

        @Override
        public <T> void unregister(
                int shardId, List<T> items, Function<List<T>, Shards.ShardRead> removal, Runnable onDone) {
            readInSlices(shardId, items, removal, onDone);
        }
    }

    private FakeShard shard(int id) {
        return shards.computeIfAbsent(id, any -> new FakeShard());
    }

    private void publish(TopicImage current) {
        topic = current;
        List<MetadataRecord> records = new ArrayList<>();
        records.add(new MetadataRecord.PoolCreated(0, PoolClass.ORDINARY, 1, true));
        for (int i = 0; i < SHARDS; i++) {
            records.add(new MetadataRecord.ShardChanged(
                    new ShardImage(ShardImage.id(0, i), List.of(1), List.of(1), 1, 5, 0, 1)));
        }
        records.add(new MetadataRecord.TopicCreated(current));
        image = ClusterImage.EMPTY.apply(1, records);
    }

    private static TopicImage topic(int id) {
        return new TopicImage(
                new Uuid(1, id),
                "wide",
                1_000_000,
                false,
                Placements.of(new Placement(0, 0, 0, 1, SHARDS)),
                Configs.EMPTY);
    }

    private static FetchKey key(int partition) {
        return new FetchKey(Uuid.ZERO_UUID, "wide", partition);
    }

    /** The serial collector removes all dead objects only in every fourth collection. */
    private static long usedHeap() throws JMException {
        long least = Long.MAX_VALUE;
        for (int i = 0; i < 4; i++) {
            least = Math.min(least, liveBytes());
        }
        return least;
    }

    /** Sums the live objects. The heap's usage would include the unused ends of the collector's regions. */
    private static long liveBytes() throws JMException {
        String histogram = (String) ManagementFactory.getPlatformMBeanServer()
                .invoke(
                        new ObjectName("com.sun.management:type=DiagnosticCommand"),
                        "gcClassHistogram",
                        new Object[] {new String[0]},
                        new String[] {String[].class.getName()});
        return histogram
                .lines()
                .map(line -> line.strip().split(" +", -1))
                .filter(columns -> columns[0].endsWith(":") && !columns[3].contains("Filler"))
                .mapToLong(columns -> Long.parseLong(columns[2]))
                .sum();
    }

    private final class Metadata implements MetadataSource {
        @Override
        public ClusterImage image() {
            return image;
        }

        @Override
        public NodeRuntime runtime() {
            return NodeRuntime.SYSTEM;
        }

        @Override
        public CompletableFuture<CommandResult> submit(Command command) {
            throw new AssertionError("a fetch submits no command");
        }
    }

    private final class FakeShard implements ShardSnapshots {
        final FetchInterests interests = new FetchInterests();

        @Override
        public void take(
                Uuid topicId,
                int partition,
                int clientLeaderEpoch,
                boolean fromFollower,
                FetchInterest interest,
                ColdPartitions cold,
                Consumer<PartitionSnapshot> receiver) {
            interests.add(topicId, partition, interest);
            long end = highWatermarks.getOrDefault(partition, 0L);
            receiver.accept(new PartitionSnapshot(
                    shardError, 5, 0, end, end, AbortedRanges.NONE, true, true, Optional.empty()));
        }

        @Override
        public PartitionSnapshot sharedLog(
                Uuid topicId,
                int clientLeaderEpoch,
                long fromOffset,
                Function<SharedLogSnapshot, ReadableRecords> reading,
                FetchInterest interest) {
            throw new AssertionError("no view exists");
        }

        @Override
        public void watchTopic(Uuid topicId, FetchInterest interest) {
            throw new UnsupportedOperationException();
        }

        @Override
        public RangeSnapshot range(TopicRanges selected) {
            throw new AssertionError("a fetch reads no ranges");
        }

        @Override
        public Optional<CommittedLog> committedLog(long fromOffset, FetchInterest interest) {
            throw new AssertionError("a fetch does not scan");
        }

        @Override
        public long archivedLsn() {
            throw new AssertionError("a fetch does not need this");
        }

        @Override
        public void takeCopy(Uuid topicId, int storedAs, ColdPartitions cold, Consumer<PartitionSnapshot> receiver) {
            throw new AssertionError("a fetch does not need this");
        }

        @Override
        public KeyIndexView keyIndex() {
            throw new AssertionError("a fetch does not need this");
        }

        @Override
        public ErasureIndex erasures() {
            return new ErasureIndex();
        }

        @Override
        public boolean isCached(Uuid topicId, int storedAs) {
            throw new AssertionError("a fetch does not need this");
        }

        @Override
        public boolean isSettledLeader() {
            throw new AssertionError("a fetch does not need this");
        }

        @Override
        public boolean hasCommittedBefore(Uuid topicId, KeyPlacement placement) {
            throw new AssertionError("a fetch does not need this");
        }

        @Override
        public Map<Long, Long> undecided(Uuid topicId, int storedAs) {
            throw new AssertionError("a fetch does not need this");
        }

        @Override
        public List<HeldPartition> held() {
            return List.of();
        }

        @Override
        public Optional<PartitionProducers> producers(Uuid topicId, int partition) {
            return Optional.empty();
        }
    }
}
