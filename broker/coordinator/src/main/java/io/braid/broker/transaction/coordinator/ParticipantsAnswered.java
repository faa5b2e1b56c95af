package io.braid.broker.transaction.coordinator;

import io.braid.broker.transaction.Participant;
import java.util.List;

/**
 * What participants said when they were told of an end. Immutable.
 *
 * @param ended for them the transaction is over
 * @param notYet they must be told again
 */
record ParticipantsAnswered(String key, long stamp, List<Participant> ended, List<Participant> notYet)
        implements TransactionRequest {
    ParticipantsAnswered {
        ended = List.copyOf(ended);
        notYet = List.copyOf(notYet);
    }

    @Override
    public void decide(TransactionTurn turn) {
        turn.answered(this);
    }
}
