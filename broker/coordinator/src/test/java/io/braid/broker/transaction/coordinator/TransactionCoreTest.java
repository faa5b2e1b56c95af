package io.braid.broker.transaction.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.coordinator.CoordinatorMemory;
import io.braid.broker.transaction.Joined;
import io.braid.broker.transaction.Participant;
import io.braid.broker.transaction.coordinator.TransactionDriver.Sent;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the rules of the transaction coordinator. Old clients add partitions explicitly and keep their epoch; KIP-890
 * clients do neither.
 */
class TransactionCoreTest {
    private final TransactionDriver driver = new TransactionDriver();

    private ProducerIdentity begin(String id) {
        return driver.init(id).response;
    }

    private static ProducerIdentity in(ProducerIdentity producer, int epoch) {
        return new ProducerIdentity(producer.id(), (short) epoch);
    }

    // ---- producers

    @Test
    void newProducerBumpsEpochAndFencesPreviousProducer() {
        ProducerIdentity first = begin("t");
        ProducerIdentity second = begin("t");
        assertThat(first).isEqualTo(new ProducerIdentity(100, (short) 0));
        assertThat(second).isEqualTo(in(first, 1));
        assertThat(driver.add("t", first, 1)).isEqualTo(Errors.PRODUCER_FENCED);
        assertThat(driver.end("t", first, true, false).error).isEqualTo(Errors.PRODUCER_FENCED);
        assertThat(driver.join("t", first, 1, false).response.error()).isEqualTo(Errors.PRODUCER_FENCED);
        assertThat(driver.init("t", first).error).isEqualTo(Errors.PRODUCER_FENCED);
        assertThat(driver.add("t", second, 1)).isEqualTo(Errors.NONE);
    }

    @Test
    void recoveringProducerBumpsEpochOnceDespiteRetries() {
        ProducerIdentity first = begin("t");
        assertThat(driver.init("t", first).response).isEqualTo(in(first, 1));
        assertThat(driver.init("t", first).response).isEqualTo(in(first, 1));
        driver.restart();
        assertThat(driver.init("t", first).response).isEqualTo(in(first, 1));
    }

    @Test
    void producerIdRotatesWhenEpochIsExhausted() {
        ProducerIdentity producer = begin("t");
        while (producer.epoch() < TransactionState.LAST_EPOCH) {
            producer = driver.init("t").response;
        }
        ProducerIdentity next = driver.init("t", producer).response;
        assertThat(next.epoch()).isZero();
        assertThat(next.id()).isNotEqualTo(producer.id());
        assertThat(driver.init("t", producer).response).as("retry").isEqualTo(next);
    }

    @Test
    void initIsRetriableWhenNoProducerIdsAreAvailable() {
        driver.noProducerIds = true;
        assertThat(driver.init("t").error).isEqualTo(Errors.COORDINATOR_LOAD_IN_PROGRESS);
        driver.noProducerIds = false;
        assertThat(driver.init("t").error).isEqualTo(Errors.NONE);
    }

    @Test
    void newProducerWaitsForAbortOfPreviousTransaction() {
        ProducerIdentity first = begin("t");
        driver.add("t", first, 1, 2);
        Sent<ProducerIdentity> second = driver.init("t");
        assertThat(second.isDone()).isFalse();
        assertThat(driver.markerRequests.peek().end().commit()).isFalse();
        assertThat(driver.markerRequests.peek().end().producerEpoch())
                .as("fencing epoch")
                .isEqualTo((short) 1);
        driver.acknowledgeMarkers();
        assertThat(second.response).isEqualTo(in(first, 2));
    }

    @Test
    void timeoutAboveBrokerMaximumIsRejected() {
        Sent<ProducerIdentity> sent = driver.submit(reply -> new InitProducer(
                "t",
                driver.user,
                driver.config.maxTimeoutMs() + 1,
                java.util.Optional.empty(),
                InitProducer.NOT_REQUESTED,
                reply,
                producerId -> {}));
        assertThat(sent.error).isEqualTo(Errors.INVALID_TRANSACTION_TIMEOUT);
    }

    // ---- participants

    @Test
    void oldClientCannotWriteToShardThatWasNotAdded() {
        ProducerIdentity producer = begin("t");
        assertThat(driver.join("t", producer, 1, true).response.error()).isEqualTo(Errors.INVALID_TXN_STATE);
        driver.add("t", producer, 1);
        assertThat(driver.join("t", producer, 1, true).response.error()).isEqualTo(Errors.NONE);
        assertThat(driver.join("t", producer, 2, true).response.error()).isEqualTo(Errors.INVALID_TXN_STATE);
    }

    @Test
    void clientMayChangeToOldProtocolBeforeItsLastBatch() {
        ProducerIdentity producer = begin("t");
        driver.join("t", producer, 1, false);
        assertThat(driver.join("t", producer, 2, true).response.error()).isEqualTo(Errors.NONE);
        assertThat(driver.state("t").participants().contains(Participant.shard(2)))
                .isTrue();
    }

    @Test
    void lateBatchIsRejectedAfterChangeToOldProtocol() {
        ProducerIdentity producer = begin("t");
        driver.join("t", producer, 1, false);
        driver.end("t", producer, true, false);
        driver.acknowledgeMarkers();
        assertThat(driver.join("t", producer, 1, true).response.error()).isEqualTo(Errors.INVALID_TXN_STATE);
    }

    @Test
    void firstBatchOfNewClientStartsTransaction() {
        ProducerIdentity producer = begin("t");
        assertThat(driver.join("t", producer, 7, false).response.error()).isEqualTo(Errors.NONE);
        int records = driver.log.size();
        assertThat(driver.join("t", producer, 7, false).response.error()).isEqualTo(Errors.NONE);
        assertThat(driver.log).as("a known participant is not written again").hasSize(records);
        assertThat(driver.state("t").status()).isEqualTo(TransactionStatus.ONGOING);
    }

    @Test
    void requestForNextTransactionWaitsUntilPreviousCompletes() {
        ProducerIdentity producer = begin("t");
        long stamp = driver.join("t", producer, 1, false).response.stamp();
        ProducerIdentity next = driver.end("t", producer, true, true).response;
        Sent<Joined> join = driver.join("t", next, 1, false);
        assertThat(join.isDone()).isFalse();
        driver.acknowledgeMarkers();
        assertThat(join.response.error()).isEqualTo(Errors.NONE);
        assertThat(join.response.stamp()).isGreaterThan(stamp);
    }

    @Test
    void waitingRequestTimesOut() {
        ProducerIdentity producer = begin("t");
        driver.add("t", producer, 1);
        driver.end("t", producer, true, false);
        Sent<Errors> next = driver.adding("t", producer, 1);
        driver.advance(OpenTransaction.MAX_WAIT_MS);
        assertThat(next.error).isEqualTo(Errors.CONCURRENT_TRANSACTIONS);
    }

    // ---- completing transactions

    @Test
    void eachShardReceivesOneMarkerRequestForAllItsPartitions() {
        ProducerIdentity producer = begin("t");
        driver.add("t", producer, 5, 3, 5);
        driver.add("t", producer, 3, 4);
        assertThat(driver.end("t", producer, true, false).response).isEqualTo(producer);
        Effects.MarkerRequest order = driver.markerRequests.peek();
        assertThat(order.participants())
                .containsExactly(Participant.shard(3), Participant.shard(4), Participant.shard(5));
        assertThat(order.end().commit()).isTrue();
        assertThat(driver.state("t").status()).isEqualTo(TransactionStatus.PREPARE_COMMIT);
        driver.acknowledgeMarkers();
        assertThat(driver.state("t").status()).isEqualTo(TransactionStatus.COMPLETE_COMMIT);
        assertThat(driver.state("t").participants().toList().isEmpty()).isTrue();
    }

    @Test
    void newClientsBumpEpochWithEachTransaction() {
        ProducerIdentity producer = begin("t");
        driver.join("t", producer, 1, false);
        ProducerIdentity next = driver.end("t", producer, true, true).response;
        assertThat(next).isEqualTo(in(producer, 1));
        assertThat(driver.markerRequests.peek().end().producerEpoch()).isEqualTo((short) 1);
        assertThat(driver.end("t", producer, true, true).response).as("retry").isEqualTo(next);
        driver.acknowledgeMarkers();
        assertThat(driver.end("t", producer, true, true).response)
                .as("later retry")
                .isEqualTo(next);
        assertThat(driver.end("t", producer, false, true).error).isEqualTo(Errors.INVALID_TXN_STATE);
        assertThat(driver.join("t", producer, 1, false).response.error())
                .as("late batch")
                .isEqualTo(Errors.PRODUCER_FENCED);
    }

    @Test
    void transactionInLastEpochRotatesProducerId() {
        ProducerIdentity producer = begin("t");
        while (producer.epoch() < TransactionState.LAST_EPOCH) {
            producer = driver.init("t").response;
        }
        driver.join("t", producer, 1, false);
        ProducerIdentity next = driver.end("t", producer, true, true).response;
        assertThat(next.epoch()).isZero();
        assertThat(driver.markerRequests.peek().end().producerId()).isEqualTo(producer.id());
        assertThat(driver.markerRequests.peek().end().producerEpoch()).isEqualTo(Short.MAX_VALUE);
        Sent<Joined> join = driver.join("t", next, 1, false);
        driver.acknowledgeMarkers();
        assertThat(join.response.error()).isEqualTo(Errors.NONE);
        assertThat(driver.end("t", producer, true, true).error).isEqualTo(Errors.INVALID_PRODUCER_ID_MAPPING);
    }

    @Test
    void noTransactionStartsInTheEpochThatFencesTheLastOne() {
        ProducerIdentity producer = begin("t");
        while (producer.epoch() < TransactionState.LAST_EPOCH) {
            producer = driver.init("t").response;
        }
        driver.add("t", producer, 1);
        driver.advance(TimeUnit.HOURS.toMillis(1));
        assertThat(driver.markerRequests.peek().end().producerEpoch()).isEqualTo(Short.MAX_VALUE);
        driver.acknowledgeMarkers();

        ProducerIdentity fencing = in(producer, Short.MAX_VALUE);

        assertThat(driver.adding("t", fencing, 1).response).isEqualTo(Errors.PRODUCER_FENCED);
        assertThat(driver.join("t", fencing, 1, false).response.error()).isEqualTo(Errors.PRODUCER_FENCED);
        assertThat(driver.init("t").response.epoch()).isZero();
    }

    @Test
    void abortWithoutTransactionBumpsEpochOfNewClient() {
        ProducerIdentity producer = begin("t");
        assertThat(driver.end("t", producer, false, true).response).isEqualTo(in(producer, 1));
        assertThat(driver.end("t", in(producer, 1), true, true).error).isEqualTo(Errors.INVALID_TXN_STATE);
        assertThat(driver.markerRequests).isEmpty();
    }

    @Test
    void oldClientCanOnlyEndStartedTransaction() {
        ProducerIdentity producer = begin("t");
        assertThat(driver.end("t", producer, true, false).error).isEqualTo(Errors.INVALID_TXN_STATE);
        driver.add("t", producer, 1);
        driver.end("t", producer, false, false);
        assertThat(driver.end("t", producer, false, false).response).as("retry").isEqualTo(producer);
        assertThat(driver.end("t", producer, true, false).error).isEqualTo(Errors.INVALID_TXN_STATE);
    }

    @Test
    void markersAreResentToUnreachableParticipants() {
        ProducerIdentity producer = begin("t");
        driver.add("t", producer, 1, 2);
        driver.end("t", producer, true, false);
        Effects.MarkerRequest order = driver.markerRequests.poll();
        driver.respond(new MarkerResults(
                "t", order.end().stamp(), List.of(Participant.shard(1)), List.of(Participant.shard(2))));
        assertThat(driver.markerRequests).isEmpty();
        driver.advance(200);
        assertThat(driver.markerRequests.peek().participants()).containsExactly(Participant.shard(2));
        driver.failMarkers();
        driver.advance(1000);
        driver.acknowledgeMarkers();
        assertThat(driver.state("t").status()).isEqualTo(TransactionStatus.COMPLETE_COMMIT);
    }

    @Test
    void newCoordinatorResendsDecidedOutcomes() {
        ProducerIdentity producer = begin("t");
        driver.add("t", producer, 1, 2);
        driver.end("t", producer, true, false);
        Effects.MarkerRequest before = driver.markerRequests.peek();
        driver.restart();
        driver.advance(200);
        assertThat(driver.markerRequests.peek().participants()).isEqualTo(before.participants());
        assertThat(driver.markerRequests.peek().end().commit()).isTrue();
        assertThat(driver.markerRequests.peek().end().stamp())
                .isGreaterThan(before.end().stamp());
        driver.acknowledgeMarkers();
        assertThat(driver.state("t").status()).isEqualTo(TransactionStatus.COMPLETE_COMMIT);
    }

    @Test
    void responseToEarlierMarkerIsIgnored() {
        ProducerIdentity producer = begin("t");
        driver.add("t", producer, 1);
        driver.end("t", producer, true, false);
        Effects.MarkerRequest first = driver.markerRequests.peek();
        driver.acknowledgeMarkers();
        driver.add("t", producer, 1);
        driver.end("t", producer, true, false);
        driver.respond(new MarkerResults("t", first.end().stamp(), first.participants(), List.of()));
        assertThat(driver.state("t").status()).isEqualTo(TransactionStatus.PREPARE_COMMIT);
    }

    // ---- timeouts

    @Test
    void timedOutTransactionIsAbortedAndProducerFenced() {
        ProducerIdentity producer = begin("t");
        driver.add("t", producer, 1);
        long startMs = driver.nowMs;
        driver.advance(TransactionDriver.TIMEOUT_MS - 1);
        assertThat(driver.markerRequests).isEmpty();
        assertThat(driver.timedOut).isEmpty();
        assertThat(driver.core.state().oldestStartMs()).isEqualTo(startMs);
        driver.advance(1);
        assertThat(driver.markerRequests.peek().end().commit()).isFalse();
        assertThat(driver.timedOut).containsExactly("t");
        driver.acknowledgeMarkers();
        assertThat(driver.core.state().oldestStartMs()).isEqualTo(Long.MAX_VALUE);
        assertThat(driver.end("t", producer, true, false).error).isEqualTo(Errors.PRODUCER_FENCED);
    }

    @Test
    void timeoutKeepsRunningAcrossFailover() {
        ProducerIdentity producer = begin("t");
        driver.add("t", producer, 1);
        driver.advance(TransactionDriver.TIMEOUT_MS / 2);
        driver.restart();
        driver.advance(TransactionDriver.TIMEOUT_MS / 2);
        assertThat(driver.state("t").status()).isEqualTo(TransactionStatus.PREPARE_ABORT);
    }

    @Test
    void unusedIdsExpire() {
        ProducerIdentity old = begin("old");
        driver.advance(driver.config.idExpirationMs() / 2);
        begin("young");
        driver.advance(driver.config.idExpirationMs() / 2 + 2 * driver.config.expirationIntervalMs());
        assertThat(driver.core.state().keys()).containsExactly("young");
        assertThat(driver.add("old", old, 1)).isEqualTo(Errors.INVALID_PRODUCER_ID_MAPPING);
    }

    @Test
    void transactionTimesOutWhenNewCoordinatorClockIsBehind() {
        driver.add("t", begin("t"), 1);
        driver.nowMs -= 10 * TransactionDriver.TIMEOUT_MS;
        driver.restart();

        driver.advance(TransactionDriver.TIMEOUT_MS - 1);
        assertThat(driver.timedOut).isEmpty();
        driver.advance(1);
        assertThat(driver.timedOut).containsExactly("t");
    }

    // ---- recovery after a timeout (KIP-588)

    private ProducerIdentity beginInEpoch(int epoch) {
        ProducerIdentity producer = begin("t");
        while (producer.epoch() < epoch) {
            producer = begin("t");
        }
        driver.log.subList(0, driver.log.size() - 1).clear();
        return producer;
    }

    private void timeOut(ProducerIdentity producer, boolean epochs) {
        if (!epochs) {
            driver.add("t", producer, 1);
        }
        driver.join("t", producer, 1, !epochs);
        driver.advance(TransactionDriver.TIMEOUT_MS);
        driver.acknowledgeMarkers();
    }

    @ParameterizedTest
    @CsvSource({"0, false", "0, true", "32765, false", "32766, false"})
    void producerRecoversFromTimeoutWithInitProducerId(int epoch, boolean epochs) {
        ProducerIdentity producer = beginInEpoch(epoch);
        timeOut(producer, epochs);
        assertThat(driver.add("t", producer, 1)).isEqualTo(Errors.PRODUCER_FENCED);
        driver.restart();

        ProducerIdentity next = driver.init("t", producer).response;

        assertThat(next).isNotNull().isNotEqualTo(producer);
        assertThat(next.epoch()).isBetween((short) 0, TransactionState.LAST_EPOCH);
        assertThat(driver.init("t", producer).response).as("retry").isEqualTo(next);
        assertThat(driver.add("t", next, 1)).isEqualTo(Errors.NONE);
        assertThat(driver.init("t", producer).error).as("delayed retry").isEqualTo(Errors.PRODUCER_FENCED);
        assertThat(driver.end("t", next, true, false).error).isEqualTo(Errors.NONE);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 32765, 32766})
    void newClientRecoversFromTimeoutByAborting(int epoch) {
        ProducerIdentity producer = beginInEpoch(epoch);
        timeOut(producer, true);
        assertThat(driver.end("t", producer, true, true).error)
                .as("INVALID_TXN_STATE would stop Kafka Streams")
                .isEqualTo(Errors.PRODUCER_FENCED);

        ProducerIdentity next = driver.end("t", producer, false, true).response;

        assertThat(next).isNotNull().isNotEqualTo(producer);
        assertThat(driver.end("t", producer, false, true).response).as("retry").isEqualTo(next);
        assertThat(driver.join("t", next, 1, false).response.error()).isEqualTo(Errors.NONE);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void producerReplacedAfterTimeoutStaysFenced(boolean epochs) {
        ProducerIdentity old = begin("t");
        timeOut(old, epochs);
        timeOut(begin("t"), epochs);

        assertThat(driver.init("t", old).error).isEqualTo(Errors.PRODUCER_FENCED);
        assertThat(driver.end("t", old, false, epochs).error).isEqualTo(Errors.PRODUCER_FENCED);
    }

    @Test
    void producerBeingReplacedCannotObtainFencingEpoch() {
        ProducerIdentity old = begin("t");
        driver.join("t", old, 1, false);
        driver.init("t");

        assertThat(driver.end("t", old, false, true).error).isEqualTo(Errors.PRODUCER_FENCED);
        assertThat(driver.init("t", old).error).isEqualTo(Errors.PRODUCER_FENCED);
    }

    @Test
    void fullMemoryRejectsNewIdsButNotTransactionsOfKnownOnes() {
        driver.memory = new CoordinatorMemory(20_000, 40_000, false);
        driver.restart();
        ProducerIdentity producer = driver.init("t").response;
        int ids = 0;
        while (driver.init("id-" + ids).error == Errors.NONE) {
            assertThat(++ids).isLessThan(100);
        }
        long full = driver.memory.usedBytes();

        assertThat(driver.init("id-" + ids).error).isEqualTo(Errors.POLICY_VIOLATION);
        assertThat(full).isBetween(19_000L, 20_000L);
        assertThat(driver.add("t", producer, 1, 2, 3)).isEqualTo(Errors.NONE);
        assertThat(driver.end("t", producer, true, false).error).isEqualTo(Errors.NONE);
        driver.acknowledgeMarkers();
        ProducerIdentity next = driver.init("t").response;
        assertThat(driver.add("t", next, IntStream.range(0, 1000).toArray())).isEqualTo(Errors.POLICY_VIOLATION);
        assertThat(driver.memory.usedBytes()).isEqualTo(full);

        driver.memory = new CoordinatorMemory(1000, 1000, false);
        driver.restart();
        assertThat(driver.memory.usedBytes()).as("replay ignores the budget").isEqualTo(full);
        driver.advance(driver.config.idExpirationMs() + driver.config.expirationIntervalMs());
        assertThat(driver.memory.usedBytes()).isZero();
    }
}
