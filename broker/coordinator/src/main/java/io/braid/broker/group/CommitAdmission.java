package io.braid.broker.group;

import io.braid.broker.coordinator.CoordinatorFootprint;
import io.braid.broker.coordinator.CoordinatorMemory.Growth;
import io.braid.broker.group.store.OffsetChanges;
import io.braid.image.TopicImage;
import org.apache.kafka.common.protocol.Errors;

/** Decides, offset by offset, whether the coordinator has memory and disk space for an offset commit. Used for one request. */
public final class CommitAdmission {
    /** A request may write this many bytes even while the queue of uncommitted records is full. */
    private static final int SMALL_REQUEST_BYTES = 64 << 10;

    /** The approximate size of an offset's record, excluding its names and metadata. */
    public static final int RECORD_BYTES = 64;

    private final GroupState state;
    private final long nowMs;
    private final String groupId;
    private final String user;

    // Sampled once, so that the first slices of a request never cause the rejection of its others.
    private final boolean flushBehind;
    private final boolean queueFull;
    private final long diskBytes;

    private long storedBytes;
    private long recordBytes;
    private long repeatedNameBytes;

    public CommitAdmission(DecisionContext context, String groupId, String user) {
        this.state = context.state();
        this.nowMs = context.nowMs();
        this.groupId = groupId;
        this.user = user;
        this.flushBehind = state.store().isBehind();
        this.queueFull = state.memory().isQueueFull();
        this.diskBytes = state.store().storage().diskBytes();
    }

    /** Checks an offset outside a transaction; the metadata may be null. */
    public Errors check(TopicImage topic, int partition, String metadata) {
        GroupOffsets offsets = state.offsets(groupId);
        return check(topic, partition, metadata, GroupOffsets.growth(offsets, groupId, topic, partition, metadata));
    }

    /** Checks an offset that the given producer commits in a transaction. */
    public Errors checkPending(long producerId, TopicImage topic, int partition, String metadata) {
        return check(
                topic, partition, metadata, state.pending().growth(groupId, producerId, topic, partition, metadata));
    }

    private Errors check(TopicImage topic, int partition, String metadata, long moreBytes) {
        // Every record repeats the group id and the topic name, so a small request can produce huge batches.
        int names = groupId.length() + topic.name().length();
        recordBytes += RECORD_BYTES + names + (metadata == null ? 0 : metadata.length());
        repeatedNameBytes += CoordinatorFootprint.ofRepeatedNames(names);
        if (!state.memory().mayQueue(groupId, user, repeatedNameBytes, nowMs)) {
            return Errors.INVALID_COMMIT_OFFSET_SIZE;
        }
        if (recordBytes > SMALL_REQUEST_BYTES && (queueFull || state.memory().isQueueFullWithout(recordBytes))) {
            return Errors.COORDINATOR_LOAD_IN_PROGRESS;
        }
        GroupOffsets committed = state.offsets(groupId);
        boolean known = committed != null && committed.has(topic.name(), topic.id(), partition);
        boolean overflows = committed != null && committed.goesToOverflow(topic.name());
        if (overflows || (committed != null && committed.goesToStore(topic.name(), topic.id(), partition))) {
            storedBytes += overflows ? OffsetChanges.VALUE_BYTES + topic.name().length() : 0;
            // Only a read would show whether an offset in the overflow is new, so it counts as growth of an existing
            // one.
            Errors error = checkStore(known, overflows, metadata == null ? "" : metadata);
            if (error != Errors.NONE) {
                return error;
            }
        }
        return state.memory().admits(groupId, user, moreBytes, known ? Growth.EXISTING : Growth.NEW, nowMs)
                ? Errors.NONE
                : Errors.INVALID_COMMIT_OFFSET_SIZE;
    }

    private Errors checkStore(boolean known, boolean mayGrow, String metadata) {
        if (flushBehind) {
            return Errors.COORDINATOR_LOAD_IN_PROGRESS;
        }
        // A flush may not end before the request does, so all its values must fit on the heap.
        storedBytes += OffsetChanges.VALUE_BYTES + CoordinatorFootprint.of(metadata);
        boolean fits = state.memory().mayHold(groupId, user, storedBytes, nowMs)
                && state.store().storage().admits(diskBytes, known, mayGrow || !metadata.isEmpty(), nowMs);
        return fits ? Errors.NONE : Errors.INVALID_COMMIT_OFFSET_SIZE;
    }
}
