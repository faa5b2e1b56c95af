package io.braid.broker.transaction.coordinator;

import io.braid.broker.coordinator.Reply;
import io.braid.broker.transaction.Participant;
import io.braid.broker.transaction.TransactionEnd;
import java.util.List;
import java.util.function.LongFunction;

/** What a core has done elsewhere. It hands these replies out with what is to be done, and each is called when that may begin: once what it rests on is committed. */
interface Effects {
    /**
     * Participants are to be told of a transaction's end; what comes of it returns as a {@link ParticipantsAnswered}. Immutable.
     *
     * @param to at least one
     */
    record Order(String transactionalId, TransactionEnd end, List<Participant> to) {
        public Order {
            to = List.copyOf(to);
        }
    }

    Reply<Order> ending();

    /** Reports that a transaction completed without these participants; see {@link DeferredMarker}. */
    Reply<Order> deferred();

    /** The transaction of this id was aborted because it was open for longer than its time-out. */
    Reply<String> timedOut();

    /** A new producer id is needed: the function makes it, or -1 when there is none now, the next request. */
    Reply<LongFunction<TransactionRequest>> producerId();
}
