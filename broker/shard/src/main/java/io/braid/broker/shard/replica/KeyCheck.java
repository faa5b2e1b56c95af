package io.braid.broker.shard.replica;

import io.braid.log.table.StreamState;
import io.braid.protocol.keys.KeyCondition;
import io.braid.protocol.keys.KeyVersion;
import io.braid.protocol.text.KeyText;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.apache.kafka.common.protocol.Errors;

/**
 * The condition of one batch on the version of its key, and the lookup that decides it. Owned by the same thread as its
 * {@link PartitionAppend}.
 */
public final class KeyCheck implements Precondition {
    /**
     * The result of a lookup in the committed log.
     *
     * @param offset the offset of the key's last committed record, or {@link KeyVersion#NO_RECORD}
     * @param highWatermark the end of the records that the lookup covered
     * @param error NONE, or why the version is unknown
     */
    public record Found(long offset, long timestampMs, long highWatermark, Errors error, String message) {
        public static Found at(long offset, long timestampMs, long highWatermark) {
            return new Found(offset, timestampMs, highWatermark, Errors.NONE, null);
        }

        public static Found failed(Errors error, String message) {
            return new Found(KeyVersion.NO_RECORD, -1, -1, error, message);
        }
    }

    private final byte[] key;
    private final int hash;
    private final KeyVersion expected;
    private final Mode mode;
    private final long lastTimestampMs;

    /** The relation of a check to open transactions. Each mode rejects the batch if its lookup finds the key in one. */
    public enum Mode {
        /** The key is the batch's only one, so a transaction that writes it after the lookup does not matter. */
        ALONE,
        /** The key must still be free when the batch is appended. */
        EXCLUSIVE,
        /** Like {@link #EXCLUSIVE}, at any version. */
        ANY_VERSION
    }
    /** Null until the shard starts the first lookup, and after the append has its result. */
    private KeyWatches.Watch watch;

    private LongSupplier lastErasure = () -> 0;
    private Found found;
    private boolean outdated;

    /**
     * @param hash the key's hash, as in {@link ClientAppend#withKeys}
     * @param lastTimestampMs the producer's timestamp of the batch's last record
     */
    public KeyCheck(byte[] key, int hash, KeyVersion expected, Mode mode, long lastTimestampMs) {
        this.key = key;
        this.hash = hash;
        this.expected = expected;
        this.mode = mode;
        this.lastTimestampMs = lastTimestampMs;
    }

    int hash() {
        return hash;
    }

    public byte[] key() {
        return key;
    }

    /** Sets the source of the topic's latest erasure of keys, which must not lag behind the lookups. */
    public void observeErasures(LongSupplier latest) {
        lastErasure = latest;
    }

    void watchWith(KeyWatches.Watch next) {
        release();
        watch = next;
    }

    /** Ends the watch on the key. Must be called once the append has its result. */
    public void release() {
        if (watch != null) {
            watch.release();
            watch = null;
        }
    }

    public void onFound(Found result) {
        found = result;
        outdated = false;
    }

    /** Returns whether the batch was neither appended nor rejected, and needs another lookup. */
    boolean isOutdated() {
        return outdated;
    }

    /**
     * Marks the lookup as outdated, and returns whether it is. A later write cannot undo a conflict, so a key that is
     * written constantly does not delay one.
     */
    boolean checkOutdated(long logEndOffset) {
        boolean met = found.error() == Errors.NONE && isMet() && !(mode == Mode.ALONE && expected.isAnyRecord());
        outdated = watch.isLost() || (met && mayHaveRecordFrom(found.highWatermark(), logEndOffset));
        return outdated;
    }

    /** The watch can be ahead of the log, because a staged batch can fail. */
    boolean mayHaveRecordFrom(long offset, long logEndOffset) {
        return Math.min(watch.writtenBelow(), logEndOffset) > offset;
    }

    /** Decides by the last lookup, which must not be {@linkplain #checkOutdated outdated}. */
    @Override
    public Optional<Verdict> check(StreamState stream, long endOffset, int leaderEpoch) {
        if (found.error() != Errors.NONE) {
            return Optional.of(new Verdict(found.error(), found.message(), false, false, -1, null));
        }
        if (isMet()) {
            return Optional.empty();
        }
        String message = "the key " + KeyText.quote(key) + " is at version " + current() + ", not at " + expected;
        return Optional.of(
                new Verdict(KeyCondition.CONFLICT, message, false, found.offset() <= expected.offset(), -1, null));
    }

    /** Returns the key's version after a successful append or a conflict. */
    public Optional<KeyVersion> versionAfter(PartitionAppend append) {
        if (append.error() == KeyCondition.CONFLICT) {
            return Optional.of(current());
        }
        if (append.error() != Errors.NONE || append.baseOffset() < 0) {
            return Optional.empty();
        }
        long last = append.endOffsetFrom(append.baseOffset()) - 1;
        // A retry has a later log append time than its original, which the lookup has found.
        return Optional.of(
                found != null && found.offset() == last
                        ? current()
                        : expected.withRecord(
                                last, append.logAppendTimeMs() < 0 ? lastTimestampMs : append.logAppendTimeMs()));
    }

    /** Returns the key's current version if the last lookup contradicts the condition. */
    public Optional<KeyVersion> conflict() {
        return found.error() == Errors.NONE && !isMet() ? Optional.of(current()) : Optional.empty();
    }

    private boolean isMet() {
        if (mode == Mode.ANY_VERSION) {
            return true;
        }
        if (expected.lastErasure().isPresent()) {
            return found.offset() == KeyVersion.NO_RECORD
                    && lastErasure.getAsLong() <= expected.lastErasure().getAsLong();
        }
        return expected.isAnyRecord()
                ? found.offset() != KeyVersion.NO_RECORD
                : current().equals(expected);
    }

    private KeyVersion current() {
        return expected.withRecord(found.offset(), found.timestampMs());
    }
}
