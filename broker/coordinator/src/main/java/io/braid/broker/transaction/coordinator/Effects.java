package io.braid.broker.transaction.coordinator;

import io.braid.broker.transaction.Participant;
import io.braid.broker.transaction.TransactionEnd;
import java.util.List;
import java.util.function.LongFunction;

/**
 * The side effects that a core requests. The core returns each as a deferred response, so an effect starts only after
 * the records that it depends on are committed.
 */
interface Effects {
    /**
     * A request to send a transaction's outcome to participants. The result returns as a {@link MarkerResults}.
     * Immutable.
     *
     * @param participants the participants; never empty
     */
    record MarkerRequest(String transactionalId, TransactionEnd end, List<Participant> participants) {
        public MarkerRequest {
            participants = List.copyOf(participants);
        }

        MarkerResults results(List<Participant> ended, List<Participant> failed) {
            return new MarkerResults(transactionalId, end.stamp(), ended, failed);
        }
    }

    void sendMarkers(MarkerRequest request);

    /** Reports that a transaction completed without these participants; see {@link DeferredMarker}. */
    void onDeferred(MarkerRequest request);

    /** Reports that the transaction of an id was aborted because it timed out. */
    void onTimedOut(String transactionalId);

    /**
     * Allocates a producer id. The function receives the id, or -1 if none is available, and returns the follow-up
     * request.
     */
    void allocateProducerId(LongFunction<TransactionRequest> then);
}
