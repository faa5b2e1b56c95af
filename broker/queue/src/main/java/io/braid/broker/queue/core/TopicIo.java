package io.braid.broker.queue.core;

import org.agrona.collections.LongArrayList;
import org.apache.kafka.common.Uuid;

/** Reads and watches all of a topic's partitions in one shard. Called on the shard thread; nothing blocks. */
public interface TopicIo {
    /** The partitions that have ever had a record, in ascending order, each with a start offset and its high watermark. */
    final class Survey {
        private static final int WIDTH = 3;

        private final LongArrayList rows = new LongArrayList();

        public void add(int partition, long startOffset, long endOffset) {
            rows.addLong(partition);
            rows.addLong(startOffset);
            rows.addLong(endOffset);
        }

        int size() {
            return rows.size() / WIDTH;
        }

        int partition(int index) {
            return (int) rows.getLong(index * WIDTH);
        }

        long startOffset(int index) {
            return rows.getLong(index * WIDTH + 1);
        }

        long endOffset(int index) {
            return rows.getLong(index * WIDTH + 2);
        }
    }

    /** Receives the events of a watch, within a {@link QueueRequest}. */
    interface Listener {
        /** Reports the LSN that {@code latest} means for this watch, before its survey. */
        void onStart(long lsn);

        void onSurvey(Survey survey);

        /** Reports a commit that the survey may not include. It can precede {@link #onSurvey}. */
        void onRecords(int partition);

        /** Reports that the watch may miss commits. A {@code NotLeaderOrFollowerException} requires only a new watch. */
        void onFailure(Throwable reason);
    }

    /**
     * Surveys the partitions that have never moved, and then reports their commits.
     *
     * @param timestampMs selects the survey's start offsets; see {@link QueueIo#findOffset}
     * @param startLsn the LSN of an earlier {@link Listener#onStart}, which then selects the start offsets, or -1
     * @return ends the watch; the listener then receives no more events
     */
    Runnable watch(Uuid topicId, long timestampMs, long startLsn, Listener listener);
}
