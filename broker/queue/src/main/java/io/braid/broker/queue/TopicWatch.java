package io.braid.broker.queue;

import io.braid.broker.queue.core.TopicIo;
import io.braid.broker.shard.replica.FetchInterest;
import io.braid.broker.share.PartitionBits;
import io.braid.log.index.PartitionKey;
import io.braid.protocol.limit.ConcurrencyLimiter;
import java.util.concurrent.Executor;
import org.apache.kafka.common.protocol.Errors;

/** Passes the commits of a wide topic to its core, with one request for all that occur in the meantime. Owned by the shard thread. */
final class TopicWatch implements FetchInterest {
    private final TopicIo.Listener listener;
    private final Executor inbox;
    private final PartitionBits written = new PartitionBits();
    private boolean ended;

    private TopicWatch(TopicIo.Listener listener, Executor inbox) {
        this.listener = listener;
        this.inbox = inbox;
    }

    /** Returns the {@link TopicIo} of a shard. {@code limit} bounds the concurrent surveys. */
    static TopicIo of(QueueService.Node node, int shardId, Executor inbox, ConcurrencyLimiter limit) {
        TopicSurveys surveys = new TopicSurveys(node, limit);
        return (topicId, timestampMs, listener) -> {
            TopicWatch watch = new TopicWatch(listener, inbox);
            var unused = surveys.survey(shardId, topicId, timestampMs, snapshots -> {
                        // The removal of a watch that ended while its survey waited has already run.
                        if (!watch.ended) {
                            snapshots.watchTopic(topicId, watch);
                        }
                    })
                    .whenComplete((survey, thrown) -> watch.post(
                            thrown == null
                                    ? () -> listener.onSurvey(survey)
                                    : () -> listener.onFailure(Errors.maybeUnwrapException(thrown))));
            return () -> {
                watch.ended = true;
                node.shards()
                        .unregister(shardId, (snapshots, removal) -> removal.remove(topicId, ALL_PARTITIONS, watch));
            };
        };
    }

    @Override
    public void onPartitionData(int storedAs, int bytes) {
        if (ended || storedAs >= PartitionKey.FIRST_MOVED) {
            return;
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
