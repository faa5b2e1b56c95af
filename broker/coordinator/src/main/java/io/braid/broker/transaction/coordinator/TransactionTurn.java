package io.braid.broker.transaction.coordinator;

import io.braid.broker.coordinator.Answer;
import io.braid.broker.coordinator.CoordinatorMemory.Growth;
import io.braid.broker.coordinator.Decision;
import io.braid.broker.coordinator.Reply;
import io.braid.image.ClusterImage;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongFunction;
import org.apache.kafka.common.protocol.Errors;

/**
 * One decision of a core in the making. A state that is {@link #write written} is applied at once, so that later steps of the same turn see it. Owned by
 * the core's thread and used once.
 */
final class TransactionTurn {
    private final TransactionCore core;
    private final ClusterImage image;
    private final long nowMs;
    private final List<TransactionRecord> records = new ArrayList<>();
    private final List<Answer<?>> answers = new ArrayList<>();

    TransactionTurn(TransactionCore core, ClusterImage image, long nowMs) {
        this.core = core;
        this.image = image;
        this.nowMs = nowMs;
    }

    /** Milliseconds since 1970; never goes back from one turn of a core to the next. */
    long nowMs() {
        return nowMs;
    }

    ClusterImage image() {
        return image;
    }

    TransactionConfig config() {
        return core.config();
    }

    Optional<TransactionState> state(String transactionalId) {
        return core.state().get(transactionalId);
    }

    /** The stamp of the transaction that is open or ending. */
    long stamp(String transactionalId) {
        return core.open(transactionalId).stamp();
    }

    /**
     * Returns whether there is memory for the id's next state.
     *
     * @param user the principal, or "" if it is unknown
     */
    boolean admits(String transactionalId, String user, TransactionState next) {
        TransactionStates states = core.state();
        Growth growth = states.get(transactionalId).isPresent() ? Growth.EXISTING : Growth.NEW;
        return states.memory().admits(transactionalId, user, states.growth(transactionalId, next), growth, nowMs);
    }

    /** Changes the state, and has it appended. */
    void write(String transactionalId, TransactionState state) {
        write(new TransactionRecord(transactionalId, Optional.of(state)));
    }

    /** Forgets the id. */
    void remove(String transactionalId) {
        write(new TransactionRecord(transactionalId, Optional.empty()));
    }

    private void write(TransactionRecord record) {
        records.add(record);
        core.state().apply(record);
    }

    /** Has the answer sent when all that was written so far is committed. */
    <R> void answer(Reply<R> to, R answer) {
        answers.add(Answer.of(to, answer));
    }

    /** Has the whole request answered with an error, as {@link #answer}. */
    <R> void fail(Reply<R> to, Errors error) {
        answers.add(Answer.failure(to, error));
    }

    /** Decides the request again when the transaction that is ending has ended; refuses it with CONCURRENT_TRANSACTIONS if that takes long. */
    void awaitEnd(TransactionRequest request) {
        core.open(request.key()).await(request, nowMs);
    }

    /** Goes on with the request that {@code then} makes of a new producer id. */
    void withProducerId(LongFunction<TransactionRequest> then) {
        answer(core.effects().producerId(), then);
    }

    /** The open transaction ends as its state says: its participants are told, or there are none and all is done. */
    void end(String transactionalId) {
        core.end(this, transactionalId);
    }

    /** Participants have answered to an end. */
    void answered(ParticipantsAnswered answers) {
        core.answered(this, answers);
    }

    Decision<TransactionRecord, TransactionRequest> decision() {
        return new Decision<>(records, answers, List.of());
    }
}
