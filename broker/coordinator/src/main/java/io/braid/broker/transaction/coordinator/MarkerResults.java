package io.braid.broker.transaction.coordinator;

import io.braid.broker.transaction.Participant;
import java.util.List;

/**
 * The participants' responses to a transaction's outcome. Immutable.
 *
 * @param ended the participants that have completed the transaction
 * @param failed the participants that need a retry
 */
record MarkerResults(String key, long stamp, List<Participant> ended, List<Participant> failed)
        implements TransactionRequest {
    MarkerResults {
        ended = List.copyOf(ended);
        failed = List.copyOf(failed);
    }

    @Override
    public void decide(TransactionContext context) {
        context.onMarkerResults(this);
    }
}
