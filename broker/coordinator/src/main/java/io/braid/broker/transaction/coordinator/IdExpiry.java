package io.braid.broker.transaction.coordinator;

import io.braid.broker.coordinator.DeadlineHeap;
import java.util.ArrayList;
import java.util.List;

/**
 * Deletes expired transactional ids. Scans a few ids per poll, and every id once per interval. Owned by the core's
 * thread.
 */
final class IdExpiry {
    private static final int IDS_A_POLL = 1000;

    private final TransactionConfig config;
    private final List<String> left = new ArrayList<>();
    private long nextRoundMs = DeadlineHeap.NEVER;
    private long polledMs;

    IdExpiry(TransactionConfig config) {
        this.config = config;
    }

    void start(long nowMs) {
        nextRoundMs = nowMs + config.expirationIntervalMs();
    }

    long nextMs() {
        return left.isEmpty() ? nextRoundMs : polledMs;
    }

    void poll(TransactionTurn turn, TransactionStates states) {
        polledMs = turn.nowMs();
        if (turn.nowMs() >= nextRoundMs) {
            nextRoundMs = turn.nowMs() + config.expirationIntervalMs();
            left.clear();
            left.addAll(states.keys());
        }
        for (int i = 0; i < IDS_A_POLL && !left.isEmpty(); i++) {
            String id = left.remove(left.size() - 1);
            states.get(id).filter(state -> isExpired(state, turn.nowMs())).ifPresent(state -> turn.remove(id));
        }
    }

    private boolean isExpired(TransactionState state, long nowMs) {
        boolean idle =
                state.status() != TransactionStatus.ONGOING && !state.status().isEnding();
        return idle && state.deferred().isEmpty() && nowMs - state.updatedMs() >= config.idExpirationMs();
    }
}
