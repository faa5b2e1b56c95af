package io.braid.broker.transaction.coordinator;

import io.braid.broker.transaction.Participant;
import java.util.List;

/**
 * The participants' responses to a transaction's outcome. Immutable.
 *
 * @param ended the participants that have completed the transaction
 * @param notYet the participants that need a retry
 */
record ParticipantsAnswered(String key, long stamp, List<Participant> ended, List<Participant> notYet)
        implements TransactionRequest {
    ParticipantsAnswered {
        ended = List.copyOf(ended);
        notYet = List.copyOf(notYet);
    }

    @Override
    public void decide(TransactionTurn context) {
        context.answered(this);
    }
}
