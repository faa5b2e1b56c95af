package io.braid.broker.shard;

import io.braid.broker.move.MoveEnvironment;
import io.braid.broker.shard.append.AppendTask;
import io.braid.broker.shard.component.ShardContext;
import io.braid.broker.shard.component.ShardEvents;
import io.braid.broker.shard.component.StateCounters;
import io.braid.broker.shard.erasure.ErasureIndex;
import io.braid.broker.shard.replica.FetchResult;
import io.braid.broker.shard.replica.FollowerPosition;
import io.braid.broker.shard.replica.OpenTransactionLimit;
import io.braid.broker.shard.replica.PartitionAppend;
import io.braid.broker.shard.replica.ReplicaConfig;
import io.braid.broker.shard.replica.ShardAssignment;
import io.braid.broker.shard.replica.TestBatches;
import io.braid.broker.shard.retention.ExpiryKeys;
import io.braid.broker.transaction.Joined;
import io.braid.log.LogDirectory;
import io.braid.log.SharedLog;
import io.braid.log.config.FlushMode;
import io.braid.log.config.LogConfig;
import io.braid.log.config.LogListener;
import io.braid.log.disk.CachedPages;
import io.braid.log.disk.DiskDriver;
import io.braid.log.disk.DocumentQueue;
import io.braid.log.disk.SegmentStore;
import io.braid.log.disk.SharedMemory;
import io.braid.log.keys.KeyIndexPolicy;
import io.braid.log.retention.ExpiryMarks;
import io.braid.log.state.StateBudget;
import io.braid.protocol.runtime.NodeRuntime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.Errors;

/** A shard with a real log and a small state budget, whose threads and clock the test runs step by step. */
public final class ManualShard implements AutoCloseable {
    public static final long BUDGET_BYTES = 16 << 10;

    public final StateBudget budget = new StateBudget(BUDGET_BYTES);
    public final StateCounters counters = new StateCounters();
    public final OpenTransactionLimit transactionLimit = new OpenTransactionLimit();
    final ErasureIndex erasures = new ErasureIndex();
    public final List<Runnable> reads = new ArrayList<>();
    public final ArrayDeque<Runnable> background = new ArrayDeque<>();
    final ShardThread thread = new ShardThread(TestClocks.steady(() -> 0), "manual");
    /** Never started; see {@link #fsync}. */
    final FlushThread flusher;

    public final int brokerId;
    private final MoveEnvironment moves;
    private final Path path;
    private final LogDirectory directory;
    public ShardHost host;
    public boolean diskFull;
    public long nowMs = 1_700_000_000_000L;

    /** The stamp with which the coordinator responds to joins. */
    public long stamp = 1;

    public ManualShard(Path parent, int brokerId) throws Exception {
        this(parent, brokerId, new WithoutMoves());
    }

    public ManualShard(Path parent, int brokerId, MoveEnvironment moves) throws Exception {
        this.moves = moves;
        this.brokerId = brokerId;
        this.path = Files.createDirectories(parent.resolve("broker-" + brokerId));
        this.directory = LogDirectory.open(
                path,
                LogConfig.defaults().withSegmentBytes(1 << 20, 1 << 20).withState(budget),
                LogListener.NONE,
                SegmentStore.LOCAL,
                NodeRuntime.SYSTEM,
                new Disk(),
                SharedMemory.NONE);
        this.flusher = new FlushThread(NodeRuntime.SYSTEM, "manual", directory);
        directory.pollSpace();
        open();
    }

    private void open() throws IOException {
        host = new ShardHost(
                0,
                directory.open(0),
                thread,
                new RowReads(thread, reads::add),
                flusher,
                new ExpiryKeys(),
                new ShardContext(
                        new ReplicaConfig(brokerId, FlushMode.REPLICATED, Long.MAX_VALUE / 2),
                        background::add,
                        command -> new CompletableFuture<>(),
                        position -> {},
                        ShardEvents.NONE,
                        join -> CompletableFuture.completedFuture(new Joined(Errors.NONE, stamp)),
                        transactionLimit,
                        counters,
                        () -> moves,
                        reads::add,
                        () -> KeyIndexPolicy.NONE,
                        erasures));
        thread.add(host);
    }

    /** Closes the log and opens it with an empty cache. Returns the previous host. */
    public ShardHost reopen() throws IOException {
        ShardHost previous = host;
        settle();
        thread.remove(previous);
        previous.retire();
        previous.close();
        open();
        return previous;
    }

    /** Returns an assignment in which all replicas are in sync. */
    public static ShardAssignment assignment(int leader, int epoch, Integer... replicas) {
        return new ShardAssignment(
                0,
                leader,
                epoch,
                epoch,
                Arrays.stream(replicas)
                        .map(id -> new ShardAssignment.Replica(id, id, true, false))
                        .toList(),
                List.of(replicas),
                epoch,
                replicas.length,
                -1);
    }

    public void assign(ShardAssignment assignment) {
        host.assign(assignment, nowMs);
        poll();
    }

    public SharedLog log() {
        return host.log();
    }

    long expiryMark(int key) {
        int row = log().partitions().find(ExpiryMarks.TOPIC.getMostSignificantBits(), 0, key);
        return row < 0 ? 0 : log().partitions().logStartOffset(row);
    }

    /** Runs the shard thread until it is idle. */
    public void poll() {
        while (thread.poll(nowMs) > 0) {}
    }

    public void advance(long ms) {
        nowMs += ms;
        poll();
        poll(); // Timers run last, and may leave work.
    }

    /** Runs all threads until they are idle, without advancing the clock. */
    public void settle() {
        for (poll(); !reads.isEmpty() || !background.isEmpty(); poll()) {
            (reads.isEmpty() ? background.remove() : reads.remove(0)).run();
        }
    }

    /** Does the work of the flush thread. */
    void fsync() throws IOException {
        host.log().flusher().flush();
        host.flushed(false);
        settle();
    }

    public CompletableFuture<Void> append(PartitionAppend... batches) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        submit(new AppendTask(List.of(batches), false, () -> done.complete(null)));
        return done;
    }

    public void submit(AppendTask task) {
        thread.submit(atMs -> host.appends().add(task, atMs));
    }

    /** Returns the first batch of the test producer for each of some partitions. */
    public static PartitionAppend[] firstBatches(int partitions) {
        return IntStream.range(0, partitions)
                .mapToObj(partition -> TestBatches.sequenced(partition, 0, 1, 0))
                .toArray(PartitionAppend[]::new);
    }

    /** Sends a fetch to a leader, and submits the response to this follower's thread. */
    public CompletableFuture<FollowerPosition> fetchFrom(ManualShard leader) {
        CompletableFuture<FetchResult> response = new CompletableFuture<>();
        leader.host
                .followers()
                .add(
                        host.following().position().fetch(brokerId, brokerId, 1 << 20),
                        null,
                        Runnable::run,
                        response::complete,
                        leader.nowMs);
        leader.poll();
        FetchResult received = response.getNow(null);
        CompletableFuture<FollowerPosition> next = new CompletableFuture<>();
        thread.submit(atMs -> host.following().apply(received, next::complete, atMs));
        return next;
    }

    /** Overwrites all runs with zeros, so that every later read of one fails. */
    static void corruptRuns(Path under) throws IOException {
        try (Stream<Path> files = Files.walk(under)) {
            for (Path run : files.filter(file -> file.getFileName().toString().matches("state.*[0-9a-f]{16}"))
                    .toList()) {
                Files.write(run, new byte[(int) Files.size(run)]);
            }
        }
    }

    public void corruptRuns() throws IOException {
        corruptRuns(path);
    }

    @Override
    public void close() throws IOException {
        settle();
        host.close();
        directory.close();
    }

    /** The real disk, which has no space for new segments while {@link #diskFull} is set. */
    private final class Disk implements DiskDriver {
        @Override
        public long usableSpace(Path file) throws IOException {
            return diskFull ? 1 : LogDirectory.SYSTEM_DRIVER.usableSpace(file);
        }

        @Override
        public boolean allocate(Path file, long from, long bytes) throws IOException {
            return LogDirectory.SYSTEM_DRIVER.allocate(file, from, bytes);
        }

        @Override
        public DocumentQueue openQueue(Path queue, int firstSegment) throws IOException {
            return LogDirectory.SYSTEM_DRIVER.openQueue(queue, firstSegment);
        }

        @Override
        public CachedPages openCached(Path file) throws IOException {
            return LogDirectory.SYSTEM_DRIVER.openCached(file);
        }
    }
}
