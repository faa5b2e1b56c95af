package io.braid.broker.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.coordinator.CheckpointPass;
import io.braid.broker.coordinator.CoordinatorEvents;
import io.braid.broker.coordinator.CoordinatorMemory;
import io.braid.broker.coordinator.CoordinatorPartition;
import io.braid.broker.coordinator.MemoryAccount;
import io.braid.broker.coordinator.Reply;
import io.braid.broker.coordinator.Workers;
import io.braid.broker.group.decision.CoreDriver;
import io.braid.broker.group.decision.CoreDriver.Sent;
import io.braid.broker.group.decision.GroupCore;
import io.braid.broker.group.record.GroupRecord;
import io.braid.broker.group.store.OffsetFileLease;
import io.braid.broker.group.store.OffsetFiles;
import io.braid.broker.group.store.OffsetStorage;
import io.braid.log.state.StateBudget;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;
import org.apache.kafka.common.Uuid;

/** A partition of the offsets topic with its log and files in memory, whose background tasks run on demand. */
final class OffsetsPartition implements CoordinatorEvents {
    private static final int STALL_MS = 1000;

    final MemoryLog log = new MemoryLog();
    MemoryOffsetFiles files = new MemoryOffsetFiles();
    MemoryOffsetFiles followerFiles = new MemoryOffsetFiles();
    private final Map<OffsetFiles, OffsetFileLease.Slot> leases = new HashMap<>();
    final ArrayDeque<Runnable> reads = new ArrayDeque<>();
    final ArrayDeque<Runnable> writes = new ArrayDeque<>();
    final CoordinatorMemory memory = new CoordinatorMemory(32 << 20, 64 << 20, false);
    final OffsetStorage storage;
    private final CoreDriver world;
    CoordinatorPartition<GroupCore, GroupRecord, GroupRequest> runtime;
    GroupCore core;

    /** The number of records that the last load replayed. */
    long replayed;

    OffsetsPartition(CoreDriver world, long budgetBytes, OffsetStorage.Limits limits) {
        this.world = world;
        this.storage = new OffsetStorage(MemoryOffsetFiles.ofNode(), new StateBudget(budgetBytes), limits);
        log.afterBatchRead = () -> runAll(writes);
        start();
    }

    void start() {
        runtime = new CoordinatorPartition<>(
                "__consumer_offsets",
                0,
                log,
                memory,
                account -> {
                    core = newCore(account, storage, files);
                    return core;
                },
                world.codec,
                world::image,
                new Workers(Runnable::run, reads::add, writes::add),
                this);
        runtime.start();
        awaitLoad();
    }

    private GroupCore newCore(MemoryAccount account, OffsetStorage shared, OffsetFiles own) {
        OffsetFiles lease =
                leases.computeIfAbsent(own, any -> new OffsetFileLease.Slot()).acquire(own);
        return new GroupCore(
                CoreDriver.PROTOCOLS,
                world.config,
                () -> new Uuid(1, 1),
                account,
                new OffsetStore(shared, lease),
                count -> {});
    }

    /** Advances the checkpoint of a follower that has the same log. */
    CheckpointPass.Result follow() {
        return follow(memory, () -> log.replica());
    }

    CheckpointPass.Result follow(CoordinatorMemory budget, CheckpointPass.Source source) {
        try {
            return new CheckpointPass<GroupRecord, GroupRequest>(
                            source,
                            world.codec,
                            budget,
                            account -> newCore(account, storage.forFollowers(), followerFiles),
                            world.image())
                    .run(log.replica().highWatermark());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Swaps the roles of the leader and the follower. */
    void failOver() {
        MemoryOffsetFiles previous = files;
        files = followerFiles;
        followerFiles = previous;
        restart();
    }

    /** Loads the core, also if the first attempt finds that the checkpoint does not match the log. */
    void awaitLoad() {
        replayed = -1;
        for (int attempt = 0; replayed < 0; attempt++) {
            assertThat(attempt).isLessThan(3);
            runtime.poll(log.nowMs);
            runAll(reads);
        }
    }

    /** Closes the runtime, and leaves its background tasks queued. */
    void stop() {
        runtime.close();
        log.turn();
    }

    void restart() {
        stop();
        start();
    }

    void runAll(ArrayDeque<Runnable> tasks) {
        log.turn();
        while (!tasks.isEmpty()) {
            runOne(tasks);
        }
    }

    void runOne(ArrayDeque<Runnable> tasks) {
        if (!tasks.isEmpty()) {
            tasks.remove().run();
        }
        log.turn();
    }

    /** Runs the timer once, without advancing the clock. */
    void poll() {
        runtime.poll(log.nowMs);
        log.turn();
    }

    /** Runs all long tasks to their end. */
    void settle() {
        do {
            runAll(reads);
            runAll(writes);
            poll();
        } while (!reads.isEmpty() || !writes.isEmpty() || core.nextDeadlineMs() <= log.nowMs);
    }

    /** Advances the clock so far past {@code ms} that the runtime suspects a stall, and then past its quiet period. */
    void advance(long ms) {
        log.nowMs += ms + 2 * STALL_MS;
        poll();
        log.nowMs += STALL_MS;
        poll();
    }

    <R> Sent<R> submit(Function<Reply<R>, GroupRequest> request) {
        Sent<R> sent = new Sent<>();
        runtime.submit(request.apply(sent));
        log.turn();
        return sent;
    }

    /** Submits a request and runs reads until it completes. */
    <R> Sent<R> call(Function<Reply<R>, GroupRequest> request) {
        return await(submit(request));
    }

    <R> Sent<R> await(Sent<R> sent) {
        for (int step = 0; !sent.isDone(); step++) {
            assertThat(step).isLessThan(1000);
            if (reads.isEmpty()) {
                poll();
            }
            runOne(reads);
        }
        return sent;
    }

    @Override
    public void loaded(long records, long millis) {
        replayed = records;
    }

    @Override
    public void failed(RuntimeException reason) {
        throw new AssertionError(reason);
    }
}
