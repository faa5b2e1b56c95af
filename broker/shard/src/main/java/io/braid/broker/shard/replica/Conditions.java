package io.braid.broker.shard.replica;

import io.braid.log.table.StreamState;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The conditions of one batch, in the order of their checks. Owned by the same thread as its {@link PartitionAppend}. */
public final class Conditions {
    static final Conditions NONE = new Conditions(List.of(StreamCheck.PLAIN));

    private final List<Precondition> all;
    private final List<KeyCheck> keys = new ArrayList<>();
    private StreamCheck stream = StreamCheck.PLAIN;

    Conditions(List<Precondition> all) {
        this.all = all;
        for (Precondition condition : all) {
            if (condition instanceof KeyCheck key) {
                keys.add(key);
            } else if (condition instanceof StreamCheck check) {
                stream = check;
            }
        }
    }

    public List<KeyCheck> keys() {
        return keys;
    }

    StreamCheck stream() {
        return stream;
    }

    /** Returns whether a key needs another lookup before {@link #check}; see {@link KeyCheck#checkOutdated}. */
    boolean checkOutdated(long endOffset) {
        for (int i = 0; i < keys.size(); i++) {
            if (keys.get(i).checkOutdated(endOffset)) {
                return true;
            }
        }
        return false;
    }

    /** Returns the last result of {@link #checkOutdated}. */
    boolean isOutdated() {
        for (int i = 0; i < keys.size(); i++) {
            if (keys.get(i).isOutdated()) {
                return true;
            }
        }
        return false;
    }

    /** Returns the verdict of the first condition that keeps the batch out of the log. */
    Optional<Precondition.Verdict> check(StreamState state, long endOffset, int leaderEpoch) {
        for (int i = 0; i < all.size(); i++) {
            Optional<Precondition.Verdict> verdict = all.get(i).check(state, endOffset, leaderEpoch);
            if (verdict.isPresent()) {
                return verdict;
            }
        }
        return Optional.empty();
    }
}
