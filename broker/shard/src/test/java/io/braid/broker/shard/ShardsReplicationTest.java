package io.braid.broker.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.shard.append.AppendTask;
import io.braid.broker.shard.read.PartitionSnapshot;
import io.braid.broker.shard.replica.FetchResult;
import io.braid.broker.shard.replica.FollowerPosition;
import io.braid.broker.shard.replica.PartitionAppend;
import io.braid.broker.shard.replica.ReplicaFetch;
import io.braid.broker.shard.replica.TestBatches;
import io.braid.controller.Command;
import io.braid.log.config.LogConfig;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests replication between the shards of two brokers, and what clients observe. */
class ShardsReplicationTest {
    private TwoBrokers brokers;

    @BeforeEach
    void start(@TempDir Path dir) throws Exception {
        brokers = new TwoBrokers(dir);
    }

    @AfterEach
    void stop() throws Exception {
        brokers.close();
    }

    @Test
    void acknowledgementWaitsForTheFollowerWhichGetsIdenticalEntries() throws Exception {
        CompletableFuture<PartitionAppend> ack = brokers.append(TestBatches.plain(0, 3, 2));
        assertThat(brokers.replicate()).isTrue();
        assertThat(ack).isNotDone();

        brokers.replicate();

        assertThat(ack.get(TwoBrokers.TIMEOUT_S, TimeUnit.SECONDS).error()).isEqualTo(Errors.NONE);
        brokers.replicate(); // Delivers the commit LSN.
        PartitionSnapshot copy = brokers.read(brokers.follower, true);
        assertThat(copy.highWatermark()).isEqualTo(3);
        assertThat(copy.leads()).isFalse();
        assertThat(copy.check(3)).isEqualTo(Errors.NONE);
        assertThat(copy.check(4)).isEqualTo(Errors.OFFSET_NOT_AVAILABLE);
        assertThat(brokers.read(brokers.leader, false).highWatermark()).isEqualTo(3);
        assertThat(brokers.read(brokers.follower, false).error()).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
    }

    @Test
    void emptyFetchIsCompletedByTheNextAppendAndNotifiedOfCommits() throws Exception {
        var unused = brokers.append(TestBatches.plain(0, 3, 2));
        while (brokers.replicate()) {}
        brokers.replicate();
        List<Long> commits = new CopyOnWriteArrayList<>();
        ReplicaInterest interest = (id, epoch, lsn) -> commits.add(lsn);
        FollowerPosition at = brokers.position();
        ReplicaFetch fetch = at.fetch(brokers.followerId(), brokers.brokerEpochs[brokers.followerId()], 1 << 20);
        CompletableFuture<FetchResult> replaced = brokers.waitingFetch(fetch, interest);
        CompletableFuture<FetchResult> waiting = brokers.waitingFetch(fetch, interest);
        TwoBrokers.WAIT.until(() -> commits.contains(at.fetchLsn()));
        assertThat(waiting).isNotDone();

        var unusedToo = brokers.append(TestBatches.plain(0, 3, 2));

        FetchResult response = waiting.get(TwoBrokers.TIMEOUT_S, TimeUnit.SECONDS);
        assertThat(response.entries().firstLsn()).isEqualTo(at.fetchLsn());
        assertThat(response.entries().endLsn()).isEqualTo(at.fetchLsn() + 3);
        response.entries().release();
        assertThat(replaced).as("a later fetch replaced it").isNotDone();
    }

    @Test
    void delayedReadReturnsNoEntriesOfAnotherLeader() throws Exception {
        while (brokers.replicate()) {}
        FollowerPosition at = brokers.position();
        BlockingQueue<Runnable> reads = new LinkedBlockingQueue<>();
        CompletableFuture<FetchResult> response = fetch(at, reads);
        var unused = brokers.append(TestBatches.plain(0, 3, 2));
        Runnable read = reads.take();
        brokers.controller.apply(new Command.FenceBroker(brokers.leaderId(), brokers.brokerEpochs[brokers.leaderId()]));
        brokers.apply();
        brokers.swap();
        brokers.append(TestBatches.plain(0, 5, 1)).get(TwoBrokers.TIMEOUT_S, TimeUnit.SECONDS);
        for (int i = 0; i < 4; i++) {
            brokers.replicate(); // The first leader truncates its log and replicates the second leader's entries.
        }

        read.run();
        while (!response.isDone()) {
            Runnable again = reads.poll(1, TimeUnit.MILLISECONDS);
            if (again != null) {
                again.run();
            }
        }

        assertThat(response.get().error()).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
        assertThat(response.get().entries().isEmpty()).isTrue();
    }

    /** Sends a follower fetch whose reads the caller must run. */
    private CompletableFuture<FetchResult> fetch(FollowerPosition at, Queue<Runnable> reads) {
        CompletableFuture<FetchResult> response = new CompletableFuture<>();
        ReplicaFetch fetch = at.fetch(brokers.followerId(), brokers.brokerEpochs[brokers.followerId()], 1 << 20);
        brokers.leader.replication().serve(fetch, (id, epoch, lsn) -> {}, reads::add, response::complete);
        return response;
    }

    @Test
    void waitingFetchLearnsThatItsAcknowledgementCommitted() throws Exception {
        var unused = brokers.append(TestBatches.plain(0, 3, 2));
        FollowerPosition at = brokers.position();
        FetchResult sent = brokers.serve(
                at.fetch(brokers.followerId(), brokers.brokerEpochs[brokers.followerId()], 1 << 20), null);
        long end = sent.entries().endLsn();
        sent.entries().release();
        ReplicaFetch ahead = new ReplicaFetch(
                brokers.shard,
                brokers.followerId(),
                brokers.brokerEpochs[brokers.followerId()],
                at.leaderEpoch(),
                end,
                ReplicaFetch.CONTINUES,
                at.fetchLsn(),
                1 << 20);
        List<Long> commits = new CopyOnWriteArrayList<>();
        CompletableFuture<FetchResult> waiting = brokers.waitingFetch(ahead, (id, epoch, lsn) -> commits.add(lsn));

        brokers.replicate();
        FollowerPosition acked = brokers.position();
        assertThat(brokers.leader
                        .replication()
                        .acknowledge(acked.fetch(brokers.followerId(), brokers.brokerEpochs[brokers.followerId()], 0)))
                .isTrue();
        TwoBrokers.WAIT.until(() -> commits.contains(end));
        assertThat(waiting).isNotDone();
    }

    @Test
    void waitingFetchLearnsOfANewLeaderUnlessCanceled() throws Exception {
        while (brokers.replicate()) {}
        ReplicaFetch fetch =
                brokers.position().fetch(brokers.followerId(), brokers.brokerEpochs[brokers.followerId()], 1 << 20);
        ReplicaInterest removed = (id, epoch, lsn) -> {};
        CompletableFuture<FetchResult> forgotten = brokers.waitingFetch(fetch, removed);
        CompletableFuture<FetchResult> waiting = brokers.waitingFetch(fetch, (id, epoch, lsn) -> {});
        brokers.leader.replication().forget(brokers.shard, removed);

        brokers.controller.apply(new Command.FenceBroker(brokers.leaderId(), brokers.brokerEpochs[brokers.leaderId()]));
        brokers.apply();

        assertThat(waiting.get(TwoBrokers.TIMEOUT_S, TimeUnit.SECONDS).error())
                .isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
        assertThat(forgotten).isNotDone();
    }

    @Test
    void deposedLeaderFailsPendingAppendsAndReplicatesTheNewLeadersLog() throws Exception {
        var unused = brokers.append(TestBatches.plain(0, 3, 2));
        brokers.replicate();
        brokers.replicate();
        brokers.replicate();
        CompletableFuture<PartitionAppend> lost = brokers.append(TestBatches.plain(0, 2, 2));
        brokers.leader.drain();

        brokers.controller.apply(new Command.FenceBroker(brokers.leaderId(), brokers.brokerEpochs[brokers.leaderId()]));
        brokers.apply();

        assertThat(lost.get(TwoBrokers.TIMEOUT_S, TimeUnit.SECONDS).error()).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
        assertThat(brokers.followed).contains("unfollow");
        brokers.swap();
        PartitionAppend mine = brokers.append(TestBatches.plain(0, 5, 1)).get(TwoBrokers.TIMEOUT_S, TimeUnit.SECONDS);
        assertThat(mine.baseOffset()).isEqualTo(3);
        for (int i = 0; i < 4; i++) {
            brokers.replicate();
        }
        assertThat(brokers.read(brokers.follower, true).highWatermark()).isEqualTo(8);
        assertThat(brokers.read(brokers.follower, true).view().orElseThrow().nextOffset())
                .isEqualTo(8);
    }

    @Test
    void reelectedLeaderCompletesPendingAppends() throws Exception {
        CompletableFuture<PartitionAppend> waiting = brokers.append(TestBatches.plain(0, 3, 2));
        brokers.leader.drain();
        int epoch =
                brokers.controller.image().shard(brokers.shard).orElseThrow().leaderEpoch();

        brokers.elect(brokers.followerId());
        brokers.elect(brokers.followerId());
        brokers.apply();
        assertThat(brokers.controller.image().shard(brokers.shard).orElseThrow().leaderEpoch())
                .isGreaterThan(epoch);
        assertThat(waiting).isNotDone();
        brokers.replicateUntil(waiting);

        assertThat(waiting.get().error()).isEqualTo(Errors.NONE);
        assertThat(waiting.get().baseOffset()).isZero();
    }

    /**
     * A leader without followers and controllers makes clients look for another leader instead of waiting for their
     * timeouts.
     */
    @Test
    void isolatedLeaderFailsAppendsThatCannotBeCommitted() throws Exception {
        CompletableFuture<PartitionAppend> helped = brokers.append(TestBatches.plain(0, 3, 2));
        brokers.leader.onCutOff();
        brokers.replicateUntil(helped);
        brokers.leader.onCutOff();
        assertThat(helped.get().error()).isEqualTo(Errors.NONE);

        CompletableFuture<PartitionAppend> waiting = new CompletableFuture<>();
        PartitionAppend append = TestBatches.plain(0, 3, 2);
        long deadlineMs = System.currentTimeMillis() + TimeUnit.MINUTES.toMillis(5);
        brokers.leader.append(
                brokers.shard, new AppendTask(List.of(append), true, deadlineMs, () -> waiting.complete(append)));
        brokers.leader.drain();
        brokers.leader.onCutOff();
        brokers.leader.drain();
        assertThat(waiting)
                .as("entries may have been committed since the last check")
                .isNotDone();
        while (!waiting.isDone()) { // The first check may have preceded the append.
            brokers.leader.onCutOff();
            brokers.leader.drain();
        }

        assertThat(waiting.get(TwoBrokers.TIMEOUT_S, TimeUnit.SECONDS).error()).isEqualTo(Errors.NETWORK_EXCEPTION);
        CompletableFuture<PartitionAppend> rejected = brokers.append(TestBatches.plain(0, 3, 2));
        brokers.leader.drain();
        assertThat(rejected.get(TwoBrokers.TIMEOUT_S, TimeUnit.SECONDS).error())
                .as("a retry does not wait again")
                .isEqualTo(Errors.NETWORK_EXCEPTION);

        while (brokers.replicate()) {}
        CompletableFuture<PartitionAppend> later = brokers.append(TestBatches.plain(0, 3, 2));
        brokers.replicateUntil(later);
        assertThat(later.get().error()).as("the isolation has ended").isEqualTo(Errors.NONE);
    }

    /** The former leader learns of the election first. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void fetchThatPrecedesTheElectionUpdateWaitsForIt(boolean inOnePoll) throws Exception {
        while (brokers.replicate()) {}
        brokers.controller.apply(new Command.FenceBroker(brokers.leaderId(), brokers.brokerEpochs[brokers.leaderId()]));
        brokers.register(brokers.followerId());
        brokers.leader.apply(brokers.controller.image());
        brokers.leader.drain();
        brokers.swap();
        ReplicaFetch early =
                brokers.position().fetch(brokers.followerId(), brokers.brokerEpochs[brokers.followerId()], 1 << 20);
        CountDownLatch updated = new CountDownLatch(1);
        if (inOnePoll) {
            brokers.leader.run(brokers.shard, nowMs -> TwoBrokers.awaitLatch(updated));
        }
        CompletableFuture<FetchResult> waiting = brokers.waitingFetch(early, (id, epoch, lsn) -> {});
        if (!inOnePoll) {
            brokers.leader.drain();
        }
        assertThat(waiting).isNotDone();

        brokers.leader.apply(brokers.controller.image());
        updated.countDown();
        var unused = brokers.append(TestBatches.plain(0, 3, 1));

        FetchResult response = waiting.get(TwoBrokers.TIMEOUT_S, TimeUnit.SECONDS);
        assertThat(response.error()).isEqualTo(Errors.NONE);
        assertThat(response.entries().isEmpty()).isFalse();
        long end = response.entries().endLsn();
        response.entries().release();
        ReplicaFetch next = new ReplicaFetch(
                brokers.shard,
                brokers.followerId(),
                early.brokerEpoch(),
                early.leaderEpoch(),
                end,
                ReplicaFetch.CONTINUES,
                end,
                0);
        assertThat(brokers.serve(next, null).error()).isEqualTo(Errors.NONE);
    }

    @Test
    void appendsThatPrecedeTheElectionUpdateWaitForItInOrder() throws Exception {
        CountDownLatch updated = new CountDownLatch(1);
        // The remaining messages are processed in one poll.
        brokers.follower.run(brokers.shard, nowMs -> TwoBrokers.awaitLatch(updated));
        CompletableFuture<PartitionAppend> first = brokers.append(brokers.follower, TestBatches.plain(0, 3, 1));
        CompletableFuture<PartitionAppend> second = brokers.append(brokers.follower, TestBatches.plain(0, 2, 1));
        brokers.controller.apply(new Command.FenceBroker(brokers.leaderId(), brokers.brokerEpochs[brokers.leaderId()]));
        brokers.follower.apply(brokers.controller.image());
        updated.countDown();

        assertThat(first.get(TwoBrokers.TIMEOUT_S, TimeUnit.SECONDS).error()).isEqualTo(Errors.NONE);
        assertThat(second.get(TwoBrokers.TIMEOUT_S, TimeUnit.SECONDS).error()).isEqualTo(Errors.NONE);
        assertThat(first.get().baseOffset()).isZero();
        assertThat(second.get().baseOffset()).isEqualTo(3);
        brokers.leader.apply(brokers.controller.image());
        assertThat(brokers.append(TestBatches.plain(0, 1, 1))
                        .get(TwoBrokers.TIMEOUT_S, TimeUnit.SECONDS)
                        .error())
                .as("an append to the former leader")
                .isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
    }

    @Test
    void leadershipTransferCommitsEarlierAppendsAndRejectsLaterOnes() throws Exception {
        CompletableFuture<PartitionAppend> before = brokers.append(TestBatches.plain(0, 3, 2));
        CompletableFuture<List<Integer>> quiet =
                brokers.leader.quiesce(List.of(brokers.shard), TwoBrokers.TIMEOUT_S * 1000);
        CompletableFuture<PartitionAppend> meanwhile = brokers.append(TestBatches.plain(0, 2, 2));
        brokers.leader.drain();
        assertThat(quiet).isNotDone();

        brokers.replicateUntil(quiet);
        assertThat(quiet.get()).containsExactly(brokers.shard);
        assertThat(before.get(TwoBrokers.TIMEOUT_S, TimeUnit.SECONDS).error()).isEqualTo(Errors.NONE);
        brokers.controller.apply(new Command.FenceBroker(brokers.leaderId(), brokers.brokerEpochs[brokers.leaderId()]));
        brokers.apply();

        assertThat(meanwhile.get(TwoBrokers.TIMEOUT_S, TimeUnit.SECONDS).error())
                .isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
        brokers.swap();
        assertThat(brokers.append(TestBatches.plain(0, 1, 1))
                        .get(TwoBrokers.TIMEOUT_S, TimeUnit.SECONDS)
                        .baseOffset())
                .isEqualTo(3);
    }

    @Test
    void onlyALaterCommitConfirmsTheLeader() throws Exception {
        long timeoutMs = TwoBrokers.TIMEOUT_S * 1000;
        brokers.replicateUntil(brokers.append(TestBatches.plain(0, 3, 2)));
        CompletableFuture<Boolean> idle = brokers.leader.confirmLeader(brokers.shard, timeoutMs);
        CompletableFuture<Boolean> behind = brokers.leader.confirmLeader(brokers.shard, timeoutMs);
        brokers.leader.drain();
        assertThat(idle).isNotDone();
        brokers.replicateUntil(behind);
        assertThat(List.of(idle.get(), behind.get())).containsOnly(true);

        brokers.controller.apply(new Command.FenceBroker(brokers.leaderId(), brokers.brokerEpochs[brokers.leaderId()]));
        brokers.follower.apply(brokers.controller.image());
        CompletableFuture<Boolean> replaced = brokers.leader.confirmLeader(brokers.shard, timeoutMs);
        brokers.leader.drain();
        assertThat(replaced).isNotDone();
        brokers.leader.apply(brokers.controller.image());
        assertThat(replaced.get()).isFalse();
    }

    @Test
    void canceledLeadershipTransferAppendsHeldBatchesInOrder() throws Exception {
        brokers.follower.drain();
        CountDownLatch requested = new CountDownLatch(1);
        // The remaining messages are processed in one poll.
        brokers.leader.run(brokers.shard, nowMs -> TwoBrokers.awaitLatch(requested));
        var unused = brokers.leader.quiesce(List.of(brokers.shard), TwoBrokers.TIMEOUT_S * 1000);
        CompletableFuture<PartitionAppend> first = brokers.append(TestBatches.plain(0, 3, 1));
        CompletableFuture<PartitionAppend> second = brokers.append(TestBatches.plain(0, 2, 1));
        brokers.leader.resume(List.of(brokers.shard));
        requested.countDown();
        brokers.replicateUntil(second);

        assertThat(first.get(TwoBrokers.TIMEOUT_S, TimeUnit.SECONDS).baseOffset())
                .isZero();
        assertThat(second.get(TwoBrokers.TIMEOUT_S, TimeUnit.SECONDS).baseOffset())
                .isEqualTo(3);
    }

    @Test
    void appendsToTheWrongBrokerAreRejected() throws Exception {
        PartitionAppend wrong = brokers.append(brokers.follower, TestBatches.plain(0, 3, 1))
                .get(TwoBrokers.TIMEOUT_S, TimeUnit.SECONDS);

        assertThat(wrong.error()).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
    }

    @Test
    void slowAcknowledgementTimesOut() throws Exception {
        CompletableFuture<PartitionAppend> done = new CompletableFuture<>();
        PartitionAppend append = TestBatches.plain(0, 1, 2);
        brokers.leader.append(
                brokers.shard,
                new AppendTask(List.of(append), true, System.currentTimeMillis() - 1, () -> done.complete(append)));

        assertThat(done.get(TwoBrokers.TIMEOUT_S, TimeUnit.SECONDS).error()).isEqualTo(Errors.REQUEST_TIMED_OUT);
    }

    @Test
    void onlyTheLeaderDeletesTopicDataAndTheFollowerReplicatesIt() throws Exception {
        var unused = brokers.append(TestBatches.plain(0, 3, 2));
        for (int i = 0; i < 3; i++) {
            brokers.replicate();
        }
        brokers.controller.apply(new Command.DeleteTopics(List.of(Command.TopicRef.of(TestBatches.TOPIC))));
        brokers.leader.deleteTopics(0, Set.of(TestBatches.TOPIC));
        brokers.follower.deleteTopics(0, Set.of(TestBatches.TOPIC));
        brokers.follower.drain();
        assertThat(brokers.partitions(brokers.follower)).isEqualTo(1);

        brokers.replicate();
        brokers.replicate();

        assertThat(brokers.partitions(brokers.leader)).isZero();
        assertThat(brokers.partitions(brokers.follower)).isZero();
    }

    @Test
    void newLeaderRemovesTopicsThatWereDeletedBeforeItsElection() throws Exception {
        var unused = brokers.append(TestBatches.plain(0, 3, 2));
        for (int i = 0; i < 3; i++) {
            brokers.replicate();
        }
        brokers.apply();
        brokers.controller.apply(new Command.DeleteTopics(List.of(Command.TopicRef.of(TestBatches.TOPIC))));
        brokers.controller.apply(new Command.FenceBroker(brokers.leaderId(), brokers.brokerEpochs[brokers.leaderId()]));
        brokers.apply();

        TwoBrokers.WAIT.until(() -> brokers.partitions(brokers.follower) == 0);
    }

    @Test
    void laggingFollowerLeavesAndRejoinsTheIsr() throws Exception {
        CompletableFuture<PartitionAppend> ack = brokers.append(TestBatches.plain(0, 3, 1));

        // Without fetches, the follower leaves the ISR and the leader's entries are committed.
        brokers.advanceClockUntilFollowerLags();
        assertThat(ack.get(TwoBrokers.TIMEOUT_S, TimeUnit.SECONDS).error()).isEqualTo(Errors.NONE);
        PartitionAppend rejected =
                brokers.append(TestBatches.plain(0, 3, 2)).get(TwoBrokers.TIMEOUT_S, TimeUnit.SECONDS);
        assertThat(rejected.error()).isEqualTo(Errors.NOT_ENOUGH_REPLICAS);
        assertThat(brokers.followed).contains("follow true false");
        brokers.replicate();
        brokers.replicate();

        brokers.awaitInSync(2);
    }

    @Test
    void followerWithAFullDiskLeavesTheIsrImmediatelyAndTheWriteSucceeds() throws Exception {
        brokers.leader = brokers.reopen(brokers.leader, brokers.leaderId(), LogConfig.defaults());
        brokers.follower = brokers.reopen(brokers.follower, brokers.followerId(), TwoBrokers.NO_ROOM);
        brokers.apply();
        CompletableFuture<PartitionAppend> ack = brokers.append(TestBatches.plain(0, 3, 1));
        TwoBrokers.WAIT.until(() -> brokers.fetchIsRejected());

        brokers.awaitInSync(1);

        assertThat(ack.get(TwoBrokers.TIMEOUT_S, TimeUnit.SECONDS).error()).isEqualTo(Errors.NONE);
    }

    @Test
    void leaderWithAFullDiskTransfersLeadership() throws Exception {
        int full = brokers.leaderId();
        brokers.leader = brokers.reopen(brokers.leader, brokers.leaderId(), TwoBrokers.NO_ROOM);
        brokers.follower = brokers.reopen(brokers.follower, brokers.followerId(), LogConfig.defaults());
        brokers.apply();

        PartitionAppend rejected =
                brokers.append(TestBatches.plain(0, 3, 1)).get(TwoBrokers.TIMEOUT_S, TimeUnit.SECONDS);

        assertThat(rejected.error()).isEqualTo(Errors.KAFKA_STORAGE_ERROR);
        TwoBrokers.WAIT.until(() -> brokers.leaderId() == 3 - full);
    }

    @Test
    void shardWithoutEntriesHasNoFiles() throws Exception {
        for (int i = 0; i < 3; i++) {
            brokers.replicate();
        }

        for (int id = 1; id <= 2; id++) {
            try (var files = Files.list(brokers.data(id).resolve("shards"))) {
                assertThat(files).isEmpty();
            }
        }
    }
}
