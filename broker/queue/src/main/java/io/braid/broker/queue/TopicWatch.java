package io.braid.broker.queue;

import io.braid.broker.config.key.QueueSettings;
import io.braid.broker.queue.core.TopicIo;
import io.braid.broker.queue.read.QueueLog;
import io.braid.broker.shard.Shards;
import io.braid.broker.shard.read.CommittedLog;
import io.braid.broker.shard.read.ShardSnapshots;
import io.braid.broker.shard.replica.FetchInterest;
import io.braid.broker.share.PartitionBits;
import io.braid.log.read.PartitionView;
import io.braid.log.table.PartitionKey;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/** Passes the commits of a wide topic to its core, with one request for all that occur in the meantime. Owned by the shard thread. */
final class TopicWatch implements FetchInterest {
    private final TopicIo.Listener listener;
    private final Executor inbox;
    private final PartitionBits written = new PartitionBits();
    /** The partitions that were written while the survey waited, which the listener charges. Passes to the survey's thread with the snapshot. */
    private final PartitionBits writtenEarly = new PartitionBits();

    /** Null unless the survey is in progress. */
    private CompletableFuture<TopicIo.Survey> survey;

    private boolean registered;
    private boolean awaitsSnapshot;
    private boolean ended;

    private TopicWatch(TopicIo.Listener listener, Executor inbox) {
        this.listener = listener;
        this.inbox = inbox;
    }

    /** Returns the {@link TopicIo} of a shard. */
    static TopicIo of(Shards shards, int shardId, Executor inbox, TopicSurveys surveys) {
        return (topicId, timestampMs, startLsn, listener) -> {
            TopicWatch watch = new TopicWatch(listener, inbox);
            shards.read(
                    shardId,
                    (snapshots, removal) -> watch.begin(snapshots, topicId, timestampMs, startLsn, surveys),
                    () -> {
                        if (!watch.registered) {
                            watch.onChange();
                        }
                    });
            return () -> {
                watch.end();
                shards.unregister(shardId, (snapshots, removal) -> removal.remove(topicId, ALL_PARTITIONS, watch));
            };
        };
    }

    /** Registers the watch and fixes the position of {@code latest}, which must not depend on how long the survey waits. */
    private void begin(ShardSnapshots snapshots, Uuid topicId, long timestampMs, long storedLsn, TopicSurveys surveys) {
        CommittedLog committed = snapshots.committedLog(Long.MAX_VALUE, null).orElse(null);
        if (ended || committed == null) {
            return;
        }
        snapshots.watchTopic(topicId, this);
        boolean resumes = storedLsn >= 0;
        awaitsSnapshot = !resumes && timestampMs == QueueSettings.LATEST;
        long startLsn = resumes ? storedLsn : committed.log().offsets().lsn(committed.endOffset());
        if (awaitsSnapshot) {
            post(() -> listener.onStart(startLsn));
        }
        TopicSurveys.Starts starts = (topic, partition, snapshot) ->
                (resumes && snapshot.view().isPresent()) || writtenEarly.contains(partition)
                        ? ((PartitionView) snapshot.view().orElseThrow()).startOffsetAt(startLsn)
                        : QueueLog.of(topic, partition, snapshot, false).findOffset(timestampMs);
        survey = surveys.survey(committed.log().shardId(), topicId, () -> awaitsSnapshot = false, starts);
        registered = true;
        var unused = survey.whenComplete((result, thrown) -> post(() -> onSurveyed(result, thrown)));
    }

    private void onSurveyed(TopicIo.Survey result, Throwable thrown) {
        survey = null;
        writtenEarly.clear();
        if (thrown == null) {
            listener.onSurvey(result);
        } else {
            listener.onFailure(Errors.maybeUnwrapException(thrown));
        }
    }

    private void end() {
        ended = true;
        if (survey != null) {
            survey.cancel(false);
        }
    }

    @Override
    public void onPartitionData(int storedAs, int bytes) {
        if (ended || storedAs >= PartitionKey.FIRST_MOVED) {
            return;
        }
        if (awaitsSnapshot) {
            writtenEarly.add(storedAs);
        }
        boolean first = written.isEmpty();
        written.add(storedAs);
        if (first) {
            post(() -> {
                while (!written.isEmpty()) {
                    listener.onRecords(written.take());
                }
            });
        }
    }

    @Override
    public void onData(int bytes) {
        onChange();
    }

    @Override
    public void onChange() {
        post(() -> listener.onFailure(Errors.NOT_LEADER_OR_FOLLOWER.exception()));
    }

    /** Callable from any thread. */
    private void post(Runnable event) {
        inbox.execute(() -> {
            if (!ended) {
                event.run();
            }
        });
    }
}
