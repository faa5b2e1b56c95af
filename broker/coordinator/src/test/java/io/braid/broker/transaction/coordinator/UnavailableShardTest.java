package io.braid.broker.transaction.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.peer.OpenPartitionsResponse;
import io.braid.broker.transaction.OpenPartition;
import io.braid.broker.transaction.Participant;
import io.braid.broker.transaction.TransactionEnd;
import io.braid.controller.MetadataVersion;
import io.braid.image.ClusterImage;
import io.braid.image.MetadataRecord;
import io.braid.image.placement.PoolClass;
import io.braid.image.placement.ShardImage;
import io.braid.protocol.records.CommandId;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Transactions that include a shard without a leader. */
class UnavailableShardTest {
    private static final int HEALTHY = 0;
    private static final int LOST = 1;
    private static final int UNREACHABLE = 2;

    private final TransactionDriver driver = new TransactionDriver();

    /** Returns an image in which the shards 0, 1, ... have these leaders. */
    private static ClusterImage image(short metadataVersion, int... leaders) {
        List<MetadataRecord> records = new ArrayList<>();
        records.add(new MetadataRecord.ClusterCreated("cluster", metadataVersion));
        records.add(new MetadataRecord.PoolCreated(0, PoolClass.ORDINARY, 1, false));
        for (int id = 0; id < leaders.length; id++) {
            List<Integer> replicas = List.of(id + 1);
            records.add(
                    new MetadataRecord.ShardChanged(new ShardImage(id, replicas, replicas, leaders[id], 0, 0, id + 1)));
        }
        return ClusterImage.EMPTY.apply(1, records);
    }

    /** Ends a transaction over two shards, of which only the healthy one confirms the marker. */
    private TransactionEnd endWithoutLostShard(ProducerIdentity producer, boolean commit) {
        driver.add("t", producer, HEALTHY, LOST);
        driver.end("t", producer, commit, false);
        TransactionEnd end = driver.markerRequests.remove().end();
        driver.respond(new MarkerResults(
                "t", end.stamp(), List.of(Participant.shard(HEALTHY)), List.of(Participant.shard(LOST))));
        return end;
    }

    private void retryInVain(long ms) {
        for (long passed = 0; passed < ms; passed += 500) {
            driver.advance(500);
            driver.failMarkers();
        }
    }

    private TransactionEnd defer(ProducerIdentity producer, boolean commit) {
        driver.image = image(MetadataVersion.LATEST, 1, ShardImage.NO_LEADER);
        TransactionEnd end = endWithoutLostShard(producer, commit);
        retryInVain(OpenTransaction.DEFER_AFTER_MS - 500);
        assertThat(driver.state("t").status().isEnding()).isTrue();
        retryInVain(3000);
        assertThat(driver.state("t").status().isEnding()).isFalse();
        return end;
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void idIsReleasedAndReturningShardReceivesOriginalOutcome(boolean commit) {
        TransactionEnd end = defer(driver.init("t").response, commit);
        Effects.MarkerRequest owed = new Effects.MarkerRequest("t", end, List.of(Participant.shard(LOST)));
        assertThat(driver.deferred).containsExactly(owed);

        ProducerIdentity next = driver.init("t").response;
        driver.add("t", next, HEALTHY);
        driver.end("t", next, !commit, false);
        driver.acknowledgeMarkers();
        driver.restart();
        assertThat(driver.add("t", next, HEALTHY, LOST)).isEqualTo(Errors.CONCURRENT_TRANSACTIONS);
        assertThat(driver.join("t", next, LOST, false).response.error()).isEqualTo(Errors.CONCURRENT_TRANSACTIONS);
        driver.add("t", next, HEALTHY);

        driver.advance(1000);
        assertThat(driver.markerRequests).containsExactly(owed);
        driver.acknowledgeMarkers();

        assertThat(driver.state("t").status()).isEqualTo(TransactionStatus.ONGOING);
        assertThat(driver.join("t", next, LOST, false).response.stamp()).isGreaterThan(end.stamp());
        driver.restart();
        driver.advance(5000);
        assertThat(driver.markerRequests).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void commitOfStricterRecordsIsAcknowledgedOnlyWithAllMarkers(boolean bumpsEpoch) {
        driver.recordsAreStricter = true;
        driver.image = image(MetadataVersion.LATEST, 1, ShardImage.NO_LEADER);
        ProducerIdentity producer = driver.init("t").response;
        driver.add("t", producer, LOST);

        var first = driver.end("t", producer, true, bumpsEpoch);
        retryInVain(2 * OpenTransaction.DEFER_AFTER_MS);
        assertThat(first.error).isEqualTo(Errors.CONCURRENT_TRANSACTIONS);
        driver.restart();
        driver.advance(500);
        var retry = driver.end("t", producer, true, bumpsEpoch);
        assertThat(retry.isDone()).isFalse();

        driver.acknowledgeMarkers();
        assertThat(retry.error).isEqualTo(Errors.NONE);
        assertThat(retry.response.epoch()).isEqualTo((short) (producer.epoch() + (bumpsEpoch ? 1 : 0)));
    }

    @Test
    void idWithDeferredMarkerDoesNotExpire() {
        defer(driver.init("t").response, true);

        driver.nowMs += driver.config.idExpirationMs();
        retryInVain(1000);
        assertThat(driver.core.state().keys()).containsExactly("t");

        driver.advance(1000);
        driver.acknowledgeMarkers();
        driver.advance(driver.config.expirationIntervalMs());
        assertThat(driver.core.state().keys()).isEmpty();
    }

    @Test
    void retriesOfACommandDoNotPostponeItsDeferredMarker() {
        String id = CommandId.of(7, 0).transactionalId();
        driver.image = image(MetadataVersion.LATEST, 1, ShardImage.NO_LEADER);
        ProducerIdentity first = driver.init(id).response;
        driver.add(id, first, LOST);
        driver.end(id, first, false, false);
        retryInVain(OpenTransaction.DEFER_AFTER_MS + 3000);
        assertThat(driver.state(id).deferred()).isNotEmpty();

        for (int attempt = 0; attempt < 20; attempt++) {
            ProducerIdentity retry = driver.init(id).response;
            driver.add(id, retry, HEALTHY);
            driver.end(id, retry, false, false);
            driver.acknowledgeMarkers();
            driver.advance(100);
        }

        assertThat(driver.core.state().get(id).filter(state -> !state.deferred().isEmpty()))
                .isEmpty();
    }

    @Test
    void transactionWaitsForShardThatHasLeader() {
        driver.image = image(MetadataVersion.LATEST, 1, 2);
        endWithoutLostShard(driver.init("t").response, true);

        retryInVain(3 * OpenTransaction.DEFER_AFTER_MS);

        assertThat(driver.state("t").status()).isEqualTo(TransactionStatus.PREPARE_COMMIT);
    }

    @Test
    void storedFormatOfDeferredMarkersIsStable() {
        byte[] key = HexFormat.of().parseHex("0000" + "0001" + "74");
        byte[] value = HexFormat.of()
                .parseHex("0001" + "0000000000000064" + "0000" + "0000ea60" + "00" + "00" + "0000000000000005"
                        + "ffffffffffffffff" + "01" + "eb07" + "15" + "01" + "03" + "0000000000000063" + "0002" + "01"
                        + "0000000400000009");
        TransactionState state = TransactionState.created(100, 60_000, 5)
                .withDeferred(List.of(
                        new DeferredMarker(3, new TransactionEnd(99, (short) 2, true, TransactionEnd.stamp(4, 9)))));
        TransactionRecordFormat format = new TransactionRecordFormat();

        TransactionRecord record = format.read(key, value);

        assertThat(record.state()).contains(state);
        assertThat(format.value(record)).isEqualTo(value);
    }

    @Test
    void descriptionListsAvailablePartitionsAndUnavailableShards() {
        ClusterImage image = image(MetadataVersion.LATEST, 1, ShardImage.NO_LEADER, 3);
        List<OpenPartition> available = List.of(new OpenPartition(new Uuid(1, 2), 0));
        ParticipantCalls partitions = new ParticipantCalls(
                9,
                () -> image,
                new LocalParticipants(null, null),
                (broker, apiKey, request, timeout) -> broker == 1
                        ? CompletableFuture.completedFuture(new OpenPartitionsResponse(Errors.NONE, available))
                        : CompletableFuture.failedFuture(new IOException("unreachable")));
        driver.add("t", driver.init("t").response, HEALTHY, LOST, UNREACHABLE);

        assertThat(partitions.openPartitions(driver.state("t")))
                .isCompletedWithValue(List.of(
                        OpenPartition.ofUnavailableShard(LOST),
                        available.get(0),
                        OpenPartition.ofUnavailableShard(UNREACHABLE)));
    }
}
