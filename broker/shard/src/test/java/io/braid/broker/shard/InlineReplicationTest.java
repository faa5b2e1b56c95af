package io.braid.broker.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.shard.append.AppendTask;
import io.braid.broker.shard.component.ShardMessage;
import io.braid.broker.shard.replica.FetchResult;
import io.braid.broker.shard.replica.ReplicaFetch;
import io.braid.broker.shard.replica.TestBatches;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests which steps of replication an event loop runs in place of the shard thread. */
class InlineReplicationTest {
    private ManualShard leader;
    private ManualShard follower;
    private final AtomicInteger completed = new AtomicInteger();
    private final AppendTask.Response response = completed::incrementAndGet;

    @BeforeEach
    void start(@TempDir Path dir) throws Exception {
        leader = new ManualShard(dir, 1);
        follower = new ManualShard(dir, 2);
        leader.assign(ManualShard.assignment(1, 0, 1, 2));
        follower.assign(ManualShard.assignment(1, 0, 1, 2));
        var unused = leader.append(TestBatches.plain(0, 1, 1));
        leader.settle();
        replicate();
        replicate();
    }

    @AfterEach
    void stop() throws Exception {
        leader.close();
        follower.close();
    }

    @Test
    void smallWriteIsReplicatedAndCommittedWithoutTheShardThreads() {
        append(1, response);
        assertThat(apply(fetch())).isTrue();
        assertThat(completed).hasValue(0);
        assertThat(acknowledge()).isTrue();
        assertThat(completed).hasValue(1);
        assertThat(apply(fetch())).isTrue();
        assertThat(follower.host.replica().commitLsn()).isEqualTo(leader.log().nextLsn());
    }

    @Test
    void commitThatStartsFurtherWorkIsLeftToTheShardThread() {
        append(1, completed::incrementAndGet);
        replicate();
        assertThat(acknowledge()).isFalse();
        assertThat(completed).hasValue(0);
        replicate();
        assertThat(completed).hasValue(1);
        assertThat(acknowledge()).isTrue();
    }

    @Test
    void topicDeletionIsLeftToTheShardThread() throws Exception {
        long end = follower.log().nextLsn();
        leader.host.replica().appendTopicDeleted(TestBatches.TOPIC, leader.nowMs);
        FetchResult deletion = fetch();
        assertThat(apply(deletion)).isFalse();
        assertThat(follower.log().nextLsn()).isEqualTo(end);
        deletion.entries().release();
    }

    @Test
    void appendThatStartsASegmentIsLeftToTheShardThread() throws Exception {
        follower.reopen();
        follower.assign(ManualShard.assignment(1, 0, 1, 2));
        append(1, response);
        FetchResult entries = fetch();
        assertThat(apply(entries)).isFalse();
        entries.entries().release();
    }

    private void append(int partition, Runnable onDone) {
        AppendTask task = new AppendTask(List.of(TestBatches.plain(partition, 1, 2)), true, onDone);
        assertThat(leader.host.tryAppendInline(task, leader.nowMs)).isTrue();
    }

    private void replicate() {
        var unused = follower.fetchFrom(leader);
        follower.settle();
    }

    private FetchResult fetch() {
        ReplicaFetch fetch = follower.host.following().position().fetch(2, 2, 1 << 20);
        List<FetchResult> results = new ArrayList<>();
        ShardMessage serve = nowMs -> leader.host.followers().add(fetch, null, Runnable::run, results::add, nowMs);
        assertThat(leader.host.tryServeInline(fetch, serve, leader.nowMs)).isTrue();
        return results.get(0);
    }

    private boolean apply(FetchResult result) {
        return follower.host.tryApplyInline(result, position -> {}, follower.nowMs);
    }

    private boolean acknowledge() {
        ReplicaFetch ack = follower.host.following().position().fetch(2, 2, 0);
        return leader.host.tryServeInline(ack, nowMs -> leader.host.followers().acknowledge(ack, nowMs), leader.nowMs);
    }
}
