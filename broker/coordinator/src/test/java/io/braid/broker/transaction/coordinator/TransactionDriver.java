package io.braid.broker.transaction.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.coordinator.CoordinatorDecision;
import io.braid.broker.coordinator.CoordinatorMemory;
import io.braid.broker.coordinator.DeferredResponse;
import io.braid.broker.coordinator.Reply;
import io.braid.broker.transaction.Join;
import io.braid.broker.transaction.Joined;
import io.braid.broker.transaction.Participant;
import io.braid.broker.transaction.TransactionEnd;
import io.braid.broker.transaction.coordinator.Effects.MarkerRequest;
import io.braid.image.ClusterImage;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.LongFunction;
import org.apache.kafka.common.protocol.Errors;

/** Drives a core with an in-memory log, participants that respond on demand, and a manual clock. */
final class TransactionDriver {
    private static final TransactionConfig DEFAULT_CONFIG = new TransactionConfig(900_000, 604_800_000, 3_600_000);

    static final int TIMEOUT_MS = 60_000;

    /** The result of a request; the fields are null while it is pending. */
    static final class Sent<R> implements Reply<R> {
        R response;
        Errors error;

        @Override
        public void send(R value) {
            assertThat(isDone()).as("completed twice").isFalse();
            response = value;
            error = Errors.NONE;
        }

        @Override
        public void fail(Errors reason) {
            assertThat(isDone()).as("completed twice").isFalse();
            error = reason;
        }

        boolean isDone() {
            return error != null;
        }
    }

    final List<TransactionRecord> log = new ArrayList<>();
    final ArrayDeque<Effects.MarkerRequest> markerRequests = new ArrayDeque<>();
    final List<String> timedOut = new ArrayList<>();
    final TransactionConfig config = DEFAULT_CONFIG;
    final List<Effects.MarkerRequest> deferred = new ArrayList<>();
    CoordinatorMemory memory = CoordinatorMemory.unlimited();
    String user = "User:ANONYMOUS";
    TransactionCore core;
    ClusterImage image = ClusterImage.EMPTY;
    long nowMs = 1_000_000;
    long producerIds = 100;
    boolean noProducerIds;
    boolean recordsAreStricter;
    private long stamps;
    private final ArrayDeque<TransactionRequest> next = new ArrayDeque<>();

    private final Effects effects = new Effects() {
        @Override
        public void sendMarkers(MarkerRequest request) {
            markerRequests.add(request);
        }

        @Override
        public void onDeferred(MarkerRequest request) {
            deferred.add(request);
        }

        @Override
        public void onTimedOut(String transactionalId) {
            timedOut.add(transactionalId);
        }

        @Override
        public void allocateProducerId(LongFunction<TransactionRequest> then) {
            next.add(then.apply(noProducerIds ? -1 : producerIds++));
        }
    };

    TransactionDriver() {
        core = newCore();
        core.onLoaded(image, nowMs);
    }

    private TransactionCore newCore() {
        return new TransactionCore(
                config, effects, () -> ++stamps, (any, participant) -> recordsAreStricter, memory.open());
    }

    /** Loads a new coordinator from the log and fails the requests that waited on the old one. */
    void restart() {
        core.onUnload(Errors.NOT_COORDINATOR).forEach(DeferredResponse::send);
        markerRequests.clear();
        core = newCore();
        TransactionRecordFormat format = new TransactionRecordFormat();
        log.forEach(record -> core.apply(format.read(format.key(record), format.value(record))));
        core.onLoaded(image, nowMs);
    }

    void advance(long ms) {
        long end = nowMs + ms;
        while (core.nextDeadlineMs() <= end) {
            nowMs = Math.max(nowMs, core.nextDeadlineMs());
            take(core.tick(image, nowMs));
            if (core.nextDeadlineMs() <= nowMs) {
                nowMs++;
            }
        }
        nowMs = Math.max(nowMs, end);
    }

    private void take(CoordinatorDecision<TransactionRecord, TransactionRequest> decision) {
        log.addAll(decision.records());
        decision.responses().forEach(DeferredResponse::send);
        while (!next.isEmpty()) {
            take(core.decide(next.poll(), image, nowMs));
        }
    }

    <R> Sent<R> submit(Function<Reply<R>, TransactionRequest> request) {
        Sent<R> sent = new Sent<>();
        take(core.decide(request.apply(sent), image, nowMs));
        return sent;
    }

    // ---- requests

    Sent<ProducerIdentity> init(String id) {
        return submit(reply -> new InitProducer(
                id, user, TIMEOUT_MS, Optional.empty(), InitProducer.NOT_REQUESTED, reply, producerId -> {}));
    }

    Sent<ProducerIdentity> init(String id, ProducerIdentity as) {
        return submit(reply -> new InitProducer(
                id, user, TIMEOUT_MS, Optional.of(as), InitProducer.NOT_REQUESTED, reply, producerId -> {}));
    }

    Errors add(String id, ProducerIdentity producer, int... shards) {
        return adding(id, producer, shards).response;
    }

    Sent<Errors> adding(String id, ProducerIdentity producer, int... shards) {
        List<Participant> participants =
                java.util.Arrays.stream(shards).mapToObj(Participant::shard).toList();
        return submit(reply -> new AddParticipants(id, producer, participants, false, reply));
    }

    Sent<Joined> join(String id, ProducerIdentity producer, int shard, boolean announced) {
        return submit(reply -> new JoinTransaction(
                new Join(id, producer.id(), producer.epoch(), Participant.shard(shard), announced), reply));
    }

    Sent<ProducerIdentity> end(String id, ProducerIdentity producer, boolean commit, boolean epochs) {
        return submit(reply -> new EndTransaction(id, producer, commit, epochs, InitProducer.NOT_REQUESTED, reply));
    }

    /** Acknowledges all pending markers. */
    void acknowledgeMarkers() {
        while (!markerRequests.isEmpty()) {
            Effects.MarkerRequest order = markerRequests.poll();
            take(core.decide(
                    new MarkerResults(order.transactionalId(), order.end().stamp(), order.participants(), List.of()),
                    image,
                    nowMs));
        }
    }

    /** Like {@link #acknowledgeMarkers}, but also passes each marker to {@code participants}. */
    void acknowledgeMarkersWith(BiConsumer<Participant, TransactionEnd> participants) {
        while (!markerRequests.isEmpty()) {
            Effects.MarkerRequest order = markerRequests.poll();
            order.participants().forEach(one -> participants.accept(one, order.end()));
            respond(new MarkerResults(order.transactionalId(), order.end().stamp(), order.participants(), List.of()));
        }
    }

    /** Fails all pending markers. */
    void failMarkers() {
        for (Effects.MarkerRequest order : List.copyOf(markerRequests)) {
            markerRequests.remove(order);
            take(core.decide(
                    new MarkerResults(order.transactionalId(), order.end().stamp(), List.of(), order.participants()),
                    image,
                    nowMs));
        }
    }

    void respond(MarkerResults responded) {
        take(core.decide(responded, image, nowMs));
    }

    TransactionState state(String id) {
        return core.state().get(id).orElseThrow();
    }
}
