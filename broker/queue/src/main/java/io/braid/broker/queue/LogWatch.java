package io.braid.broker.queue;

import io.braid.broker.coordinator.ThreadTimer;
import io.braid.broker.shard.replica.FetchInterest;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.Uuid;

/** Notifies a queue of the first commit after each of its forward scans. Owned by the shard thread, except for {@link #onScanned}. */
final class LogWatch implements FetchInterest {
    /** Every commit in its shard signals a view. After this many scans without a record, the next ones are spaced out. */
    private static final int MAX_EMPTY_SCANS = 8;

    private static final long PAUSE_MS = 2;

    /** Acknowledgements signal a view only after this many bytes, which bounds the scan before its next record. */
    private static final int MAX_STATE_BYTES = 32 << 10;

    private final Runnable onNewRecords;
    private final ThreadTimer timer;
    private final AtomicInteger emptyScans = new AtomicInteger();
    private final Uuid stateTopicId;
    private long stateBytes;
    private boolean armed;

    LogWatch(Runnable onNewRecords, ThreadTimer timer, Uuid stateTopicId) {
        this.stateTopicId = stateTopicId;
        this.onNewRecords = onNewRecords;
        this.timer = timer;
    }

    void arm() {
        armed = true;
        stateBytes = 0;
    }

    void onScanned(boolean foundRecords) {
        emptyScans.updateAndGet(count -> foundRecords ? 0 : Math.min(MAX_EMPTY_SCANS, count + 1));
    }

    @Override
    public void onData(int bytes) {
        onChange();
    }

    @Override
    public void onShardData(long topicIdMsb, long topicIdLsb, int storedAs, int bytes) {
        boolean state = topicIdMsb == stateTopicId.getMostSignificantBits()
                && topicIdLsb == stateTopicId.getLeastSignificantBits();
        stateBytes += bytes;
        if (!state || stateBytes > MAX_STATE_BYTES) {
            onChange();
        }
    }

    @Override
    public void onChange() {
        if (!armed) {
            return;
        }
        armed = false;
        if (emptyScans.get() < MAX_EMPTY_SCANS) {
            onNewRecords.run();
        } else {
            timer.after(PAUSE_MS, onNewRecords);
        }
    }
}
