package io.braid.broker.shard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.braid.broker.shard.append.AppendTask;
import io.braid.broker.shard.component.ShardEvents;
import io.braid.broker.shard.directory.LogDirectories;
import io.braid.broker.shard.read.ColdPartitions;
import io.braid.broker.shard.read.PartitionSnapshot;
import io.braid.broker.shard.replica.FetchResult;
import io.braid.broker.shard.replica.FollowerPosition;
import io.braid.broker.shard.replica.PartitionAppend;
import io.braid.broker.shard.replica.ReplicaConfig;
import io.braid.broker.shard.replica.ReplicaFetch;
import io.braid.broker.shard.replica.TestBatches;
import io.braid.broker.transaction.Joined;
import io.braid.controller.Command;
import io.braid.controller.MetadataVersion;
import io.braid.controller.NewTopic;
import io.braid.controller.PoolPolicy;
import io.braid.controller.state.LocalController;
import io.braid.image.placement.ShardImage;
import io.braid.log.LogDirectory;
import io.braid.log.config.FlushMode;
import io.braid.log.config.LogConfig;
import io.braid.log.config.LogListener;
import io.braid.log.disk.SegmentStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.awaitility.core.ConditionFactory;

/**
 * The shards of two brokers, one of which leads, with real logs and threads. Fetches and responses pass between them
 * only when the test delivers them. Owned by the test thread.
 */
public final class TwoBrokers implements AutoCloseable {
    public static final long TIMEOUT_S = 60;
    static final ConditionFactory WAIT = await().pollInSameThread()
            .pollDelay(Duration.ZERO)
            .pollInterval(Duration.ofMillis(1))
            .atMost(Duration.ofSeconds(TIMEOUT_S));

    static final LogConfig NO_ROOM = LogConfig.defaults().withMinFreeBytes(Long.MAX_VALUE / 2);

    /** Longer than any test, so that a follower lags only in {@link #advanceClockUntilFollowerLags}. */
    private static final long MAX_LAG_MS = 600_000;

    private final Path dir;
    final AtomicLong skippedMs = new AtomicLong();
    public final LocalController controller = new LocalController();
    private final List<LogDirectory> directories = new ArrayList<>();
    final long[] brokerEpochs = new long[4];
    final List<String> followed = new CopyOnWriteArrayList<>();
    public Shards leader;
    public Shards follower;
    public int shard;

    /** The source of sealed segments for brokers that are reopened. */
    SegmentStore segments = SegmentStore.LOCAL;

    public volatile CompletableFuture<Joined> joined =
            CompletableFuture.completedFuture(Joined.failed(Errors.INVALID_TXN_STATE));
    private final int firstFollowerId;

    public TwoBrokers(Path dir) throws Exception {
        this.dir = dir;
        controller.apply(new Command.CreateCluster("test", MetadataVersion.LATEST));
        Shards[] shards = new Shards[3];
        for (int id = 1; id <= 2; id++) {
            register(id);
            shards[id] = shards(id, LogConfig.defaults());
        }
        controller.apply(new Command.CreateTopics(
                List.of(NewTopic.of(TestBatches.TOPIC, "t", 2, 2, Map.of())), new PoolPolicy(1, 2), false));
        ShardImage image = controller.image().shards().get(0);
        shard = image.id();
        leader = shards[image.leader()];
        firstFollowerId = 3 - image.leader();
        follower = shards[firstFollowerId];
        apply();
    }

    @Override
    public void close() throws IOException {
        leader.close();
        follower.close();
        for (LogDirectory directory : directories) {
            directory.close();
        }
    }

    void register(int id) {
        brokerEpochs[id] = controller
                .apply(new Command.RegisterBroker(
                        id,
                        new Uuid(id, 1),
                        "",
                        List.of(),
                        List.of(),
                        Optional.empty(),
                        MetadataVersion.supported(),
                        -1))
                .value();
        controller.apply(new Command.UnfenceBroker(id, brokerEpochs[id]));
    }

    /** Reopens a broker with other settings. */
    Shards reopen(Shards old, int id, LogConfig config) throws Exception {
        old.close();
        directories.get(id - 1).close();
        return shards(id, config);
    }

    /** Returns whether the follower rejected entries because its disk is full. */
    boolean fetchIsRejected() {
        try {
            FetchResult response = serve(position().fetch(followerId(), brokerEpochs[followerId()], 1 << 20), null);
            CompletableFuture<FollowerPosition> position = new CompletableFuture<>();
            follower.replication().apply(response, position::complete);
            return position.get(TIMEOUT_S, TimeUnit.SECONDS).error() != Errors.NONE;
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }

    private Shards shards(int id, LogConfig config) throws Exception {
        Path path = Files.createDirectories(data(id));
        LogDirectory directory = LogDirectory.open(path, config, LogListener.NONE, segments);
        directory.pollSpace();
        directories.add(directory);
        Shards created = new Shards(
                TestClocks.ahead(skippedMs::get),
                new ReplicaConfig(id, FlushMode.REPLICATED, MAX_LAG_MS),
                new LogDirectories(List.of(path), Map.of(path, directory)),
                1,
                controller::submit,
                ShardEvents.NONE);
        FollowListener following = new FollowListener() {
            @Override
            public void follow(int shardId, int leaderId, int leaderEpoch, boolean inSync) {
                note("follow " + (leaderId == 3 - id) + " " + inSync);
            }

            @Override
            public void unfollow(int shardId) {
                note("unfollow");
            }

            private void note(String event) {
                if (id == firstFollowerId) {
                    followed.add(event);
                }
            }
        };
        created.recover(new ShardServices(join -> joined, new WithoutMoves(), following), 1);
        return created;
    }

    /** Returns the data directory of a broker. */
    Path data(int id) {
        return dir.resolve("broker-" + id);
    }

    int leaderId() {
        return controller.image().shard(shard).orElseThrow().leader();
    }

    public int followerId() {
        return 3 - leaderId();
    }

    /** Makes a broker the preferred leader, and elects it. */
    public void elect(int id) {
        controller.apply(new Command.MoveShards(List.of(new Command.ShardMove(shard, List.of(id, 3 - id)))));
        controller.apply(new Command.ElectLeaders(Command.Election.PREFERRED, List.of(shard)));
        assertThat(leaderId()).isEqualTo(id);
    }

    void swap() {
        Shards old = leader;
        leader = follower;
        follower = old;
    }

    void apply() throws Exception {
        leader.apply(controller.image());
        follower.apply(controller.image());
        leader.drain();
        follower.drain();
    }

    static void awaitLatch(CountDownLatch latch) {
        try {
            assertThat(latch.await(TIMEOUT_S, TimeUnit.SECONDS)).isTrue();
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Advances the brokers' clock until the follower, which must lack an entry, has left the ISR. */
    void advanceClockUntilFollowerLags() throws Exception {
        WAIT.until(() -> {
            skippedMs.addAndGet(MAX_LAG_MS / 50);
            return controller.image().shard(shard).orElseThrow().isr().size() == 1;
        });
        apply();
    }

    void awaitInSync(int members) throws Exception {
        WAIT.until(() -> {
            if (controller.image().shard(shard).orElseThrow().isr().size() == members) {
                return true;
            }
            if (members == 2) {
                replicate();
            }
            return false;
        });
        apply();
    }

    public CompletableFuture<PartitionAppend> append(PartitionAppend append) {
        return append(leader, append);
    }

    CompletableFuture<PartitionAppend> append(Shards to, PartitionAppend append) {
        CompletableFuture<PartitionAppend> done = new CompletableFuture<>();
        to.append(
                shard,
                new AppendTask(
                        List.of(append), append.durability().minInSyncReplicas() != 0, () -> done.complete(append)));
        return done;
    }

    FollowerPosition position() throws Exception {
        CompletableFuture<FollowerPosition> position = new CompletableFuture<>();
        follower.replication().position(shard, position::complete);
        return position.get(TIMEOUT_S, TimeUnit.SECONDS);
    }

    FetchResult serve(ReplicaFetch fetch, ReplicaInterest interest) throws Exception {
        CompletableFuture<FetchResult> response = new CompletableFuture<>();
        leader.replication().serve(fetch, interest, Runnable::run, response::complete);
        return response.get(TIMEOUT_S, TimeUnit.SECONDS);
    }

    CompletableFuture<FetchResult> waitingFetch(ReplicaFetch fetch, ReplicaInterest interest) {
        CompletableFuture<FetchResult> response = new CompletableFuture<>();
        leader.replication().serve(fetch, interest, Runnable::run, response::complete);
        return response;
    }

    /** Runs one follower fetch and returns whether it had entries. */
    public boolean replicate() throws Exception {
        int id = followerId();
        FetchResult response = serve(position().fetch(id, brokerEpochs[id], 1 << 20), null);
        boolean entries = !response.entries().isEmpty();
        CompletableFuture<FollowerPosition> position = new CompletableFuture<>();
        follower.replication().apply(response, position::complete);
        assertThat(position.get(TIMEOUT_S, TimeUnit.SECONDS).error()).isEqualTo(Errors.NONE);
        return entries;
    }

    public void replicateUntil(CompletableFuture<?> done) throws Exception {
        while (!done.isDone()) {
            replicate();
        }
    }

    PartitionSnapshot read(Shards from, boolean anyReplica) throws Exception {
        CompletableFuture<PartitionSnapshot> found = new CompletableFuture<>();
        ColdPartitions cold = new ColdPartitions();
        from.read(
                shard,
                (snapshots, removal) ->
                        snapshots.take(TestBatches.TOPIC, 0, -1, anyReplica, null, cold, found::complete),
                cold::load);
        return found.get(TIMEOUT_S, TimeUnit.SECONDS);
    }

    public int partitions(Shards of) throws Exception {
        return of.inspect(shard, log -> log.partitions().size())
                .get(TIMEOUT_S, TimeUnit.SECONDS)
                .orElseThrow();
    }
}
