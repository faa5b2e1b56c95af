package io.braid.broker.mirror.fetch;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.link.CopyEnd;
import io.braid.broker.mirror.fetch.PartitionFetcher.Step;
import io.braid.broker.mirror.source.CopyFault;
import io.braid.broker.shard.replica.CopyPosition;
import io.braid.broker.shard.replica.CopyRejection;
import io.braid.broker.shard.replica.FakeCopy;
import io.braid.broker.shard.replica.PartitionCopy;
import io.braid.log.config.Durability;
import io.braid.log.table.CopyState;
import io.braid.log.table.FillerBatch;
import io.braid.protocol.records.BatchHeader;
import io.braid.protocol.stream.NamedProducer;
import io.braid.protocol.stream.StreamChange;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.FetchResponseData.AbortedTransaction;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MemoryRecordsBuilder;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PartitionFetcherTest {

    private static final long HOUR_MS = 3_600_000;
    private static final Uuid SOURCE_ID = new Uuid(7, 7);
    private static final CopyRules PLAIN = new CopyRules(Durability.replicated(1), false, HOUR_MS, true);
    private static final CopyRules COMPACTED = new CopyRules(Durability.replicated(1), true, HOUR_MS, false);
    private static final SourceLeader NEW = new SourceLeader(true, true, FetchMode.KAFKA);
    private static final SourceLeader OLD = new SourceLeader(false, false, FetchMode.KAFKA);
    private static final SourceLeader BRAID = new SourceLeader(true, true, FetchMode.BRAID);
    private static final ByteBuffer NO_RECORDS = ByteBuffer.allocate(0);

    private long nowMs = 500_000 * HOUR_MS;
    private PartitionFetcher fetcher;

    @Test
    void fetchContinuesWhileAppendsAreInFlightAndRestartsAfterAFailedOne() {
        start(PLAIN, NEW, CopyPosition.EMPTY);
        PartitionCopy first = fetch(batch(3, "a", 0, 1), 10).orElseThrow();
        PartitionCopy second = fetch(batch(4, "a", 2, 3), 10).orElseThrow();
        assertThat(fetcher.fetchOffset()).isEqualTo(4);
        assertThat(fetcher.lastFetchedEpoch()).isEqualTo(4);

        FakeCopy.reject(first, CopyRejection.TOO_MANY_TRANSACTIONS);
        fetcher.onAppended(first, nowMs);
        assertThat(fetcher.step()).isEqualTo(Step.APPEND);
        FakeCopy.reject(second, CopyRejection.WRONG_OFFSET);
        fetcher.onAppended(second, nowMs);

        assertThat(fetcher.step()).isEqualTo(Step.POSITION);
    }

    @Test
    void lagIsTheTimeSinceTheSourceHadNoMoreThanTheCopy() {
        start(PLAIN, NEW, CopyPosition.EMPTY);
        commit(fetch(batch(0, "a", 0, 1), 4));
        nowMs += 7_000;
        commit(fetch(batch(0, "a", 2, 3), 6));
        nowMs += 1_000;
        assertThat(fetcher.progress("t", nowMs).lagRecords()).isEqualTo(2);
        assertThat(fetcher.lagMs(nowMs)).isEqualTo(8_000);

        commit(fetch(batch(0, "a", 4, 5), 6));

        assertThat(fetcher.lagMs(nowMs)).isZero();
        assertThat(fetcher.lagMs(nowMs + 60_000)).as("with a silent source").isEqualTo(60_000);
    }

    @Test
    void divergingEpochStopsThePartition() {
        start(PLAIN, NEW, stored(0));
        assertStops(
                fetcher.onFetched(
                        new SourcePartitionData(10, Errors.NONE, 20, 20, 0, true, NO_RECORDS, List.of()), nowMs),
                CopyFault.TRUNCATED);
    }

    @ParameterizedTest
    @CsvSource({"5, a, 9, false", "6, a, 9, true", "5, b, 9, true", "5, a, 10, true"})
    void oldSourceMustStillHaveTheLastBatch(int epoch, String value, long lastOffset, boolean stops) {
        start(PLAIN, OLD, stored(0));
        assertThat(fetcher.fetchOffset()).isEqualTo(9);

        Optional<PartitionCopy> change = fetch(batch(epoch, value, 8, lastOffset), 20);

        if (stops) {
            assertStops(change, CopyFault.TRUNCATED);
        } else {
            assertThat(fetcher.fetchOffset()).isEqualTo(10);
        }
    }

    @ParameterizedTest
    @CsvSource({"9, 10", "11, 12"})
    void copyContinuesIfTheSourceHasGivenUpItsLastBatch(long givenUp, long next) {
        start(PLAIN, OLD, stored(0));

        fetch(FillerBatch.of(FillerBatch.MIN_READABLE_BYTES, givenUp, givenUp, 4, -1), 20);

        assertThat(fetcher.step()).isEqualTo(Step.FETCH);
        assertThat(fetcher.fetchOffset()).isEqualTo(next);
    }

    @ParameterizedTest
    @CsvSource({"a, NONE, 11", "b, TRUNCATED, 10"})
    void copyGrowsOnlyIfTheSourceHasNotReplacedItsLastBatchWithinAnEpoch(String value, CopyFault fault, long end) {
        connect(PLAIN, NEW, stored(0));
        assertThat(fetch(NO_RECORDS, 10)).isEmpty();
        assertThat(fetcher.fetchOffset()).as("while the partition is idle").isEqualTo(10);

        assertThat(fetch(batch(5, value, 10), 11)).isEmpty();
        assertThat(fetcher.fetchOffset()).isEqualTo(9);
        CopyPosition after = commit(fetch(join(batch(5, value, 8, 9), batch(5, value, 10)), 11));

        assertThat(CopyFault.of(after.copy().fault())).isEqualTo(fault);
        assertThat(after.endOffset()).isEqualTo(end);
    }

    @ParameterizedTest
    @CsvSource({"0, true, false", "0, false, true", "10, false, false"})
    void copyIsUnconfirmedOnlyIfCompactionHasRemovedItsLastBatch(long sourceStart, boolean kept, boolean reported) {
        connect(COMPACTED, NEW, stored(0));
        ByteBuffer next = batch(5, "b", 10);

        commit(fetcher.onFetched(
                        new SourcePartitionData(10, Errors.NONE, 11, 11, sourceStart, false, next, List.of()), nowMs)
                .or(() -> fetch(kept ? join(batch(5, "a", 8, 9), next) : next, 11)));

        assertThat(fetcher.takeUnconfirmedOffset().isPresent()).isEqualTo(reported);
        commit(fetch(batch(5, "b", 15), 16));
        assertThat(fetcher.takeUnconfirmedOffset()).isEmpty();
    }

    @Test
    void expiredCopyIsComparedIfTheSourceHasRecordsBelowItsEndAgain() {
        connect(PLAIN, NEW, new CopyPosition(10, 10, 0, 10, stored(0).copy()));

        assertThat(fetch(batch(5, "b", 10), 11)).isEmpty();

        assertStops(fetch(batch(5, "b", 8, 9), 11), CopyFault.TRUNCATED);
    }

    @Test
    void copyDoesNotPassARemovedMarkerAtTheEndOfTheSource() {
        start(COMPACTED, NEW, stored(1));
        assertThat(fetch(NO_RECORDS, 11)).isEmpty();

        assertStops(fetcher.onQuiet(nowMs, true), CopyFault.MARKER_MISSING);
    }

    @Test
    void partitionThatAFeedReportsIsComparedDespiteEqualEnds() {
        connect(PLAIN, BRAID, stored(0));
        fetcher.onSuspectedChange(5);
        fetch(NO_RECORDS, 10);
        assertThat(fetcher.caughtUp()).isFalse();

        assertStops(fetch(batch(5, "b", 8, 9), 10), CopyFault.TRUNCATED);
    }

    @Test
    void comparisonDoesNotHideTheLossOfTheLastOffset() {
        connect(PLAIN, BRAID, stored(0));
        fetcher.onSuspectedChange(5);

        fetch(NO_RECORDS, 9);

        assertThat(fetcher.fetchOffset()).isEqualTo(10);
    }

    @Test
    void offsetBeyondTheSourceStopsOnlyIfItRepeats() {
        start(PLAIN, NEW, stored(0));
        for (int i = 0; i < 2; i++) {
            assertThat(outOfRange(0)).isEmpty();
            reconnect();
        }
        assertStops(outOfRange(0), CopyFault.TRUNCATED);
    }

    @Test
    void retentionThatOvertakesTheCopyStopsIt() {
        start(PLAIN, NEW, stored(0));
        assertStops(outOfRange(50), CopyFault.OVERTAKEN);
    }

    @Test
    void firstCopySkipsAheadAfterARestartUntilItHasCaughtUp() {
        start(PLAIN, NEW, CopyPosition.EMPTY);
        start(PLAIN, NEW, commit(fetch(batch(0, "a", 0, 1), 51)));
        assertThat(outOfRange(50)).isEmpty();

        start(PLAIN, NEW, commit(fetch(batch(0, "a", 50), 51)));

        assertStops(outOfRange(70), CopyFault.OVERTAKEN);
    }

    @ParameterizedTest
    @CsvSource({"0, NONE", "2, COMPACTED"})
    void firstCopyRemembersItsStartAfterARestart(int hours, CopyFault fault) {
        start(COMPACTED, NEW, CopyPosition.EMPTY);
        start(COMPACTED, NEW, commit(fetch(batch(0, "a", 0, 1), 20)));
        nowMs += hours * HOUR_MS;

        assertThat(commit(fetch(batch(0, "a", 15), 20)).copy().fault()).isEqualTo(fault.code());
    }

    @Test
    void firstCopyStoresAQuarterOfItsTime() {
        start(new CopyRules(Durability.replicated(1), false, HOUR_MS, true), NEW, CopyPosition.EMPTY);

        assertThat(commit(fetch(batch(0, "a", 0), 20)).copy().syncedMs()).isEqualTo(450_000_000_000L);
    }

    @Test
    void revisitedPartitionDoesNotCountItsIdleTimeAsLag() {
        start(COMPACTED, NEW, stored(0));
        nowMs += 5 * HOUR_MS;
        start(COMPACTED, NEW, commit(fetch(NO_RECORDS, 10)));
        nowMs += HOUR_MS / 2;

        assertThat(commit(fetch(batch(5, "a", 15), 20)).endOffset()).isEqualTo(16);
    }

    @Test
    void copyFollowsRecordsThatAnApplicationDeleted() {
        start(new CopyRules(Durability.replicated(1), false, HOUR_MS, false), NEW, stored(0));
        outOfRange(50);
        assertThat(fetcher.lastFetchedEpoch()).isEqualTo(-1);

        CopyPosition after = commit(fetcher.onFetched(
                new SourcePartitionData(50, Errors.NONE, 51, 51, 50, false, batch(9, "a", 49, 50), List.of()), nowMs));

        assertThat(after.logStartOffset()).isEqualTo(50);
        assertThat(after.endOffset()).isEqualTo(51);
    }

    @Test
    void emptyCopySkipsToTheLogStartOnlyIfNoBatchSpansIt() {
        start(PLAIN, NEW, CopyPosition.EMPTY);
        outOfRange(50);

        assertThat(fetcher.onFetched(
                        new SourcePartitionData(50, Errors.NONE, 60, 60, 50, false, NO_RECORDS, List.of()), nowMs))
                .isEmpty();
        assertThat(commit(fetcher.onFetched(
                                new SourcePartitionData(50, Errors.NONE, 50, 50, 50, false, NO_RECORDS, List.of()),
                                nowMs))
                        .endOffset())
                .isEqualTo(50);
    }

    @Test
    void erasedRecordsStopNeitherALaggingCopyNorItsComparisonWithAnUnerasedReplica() {
        start(PLAIN, BRAID, stored(0));
        nowMs += 2 * HOUR_MS;
        ByteBuffer erased = batch(5, "a", 10, 12);

        assertThat(CopyFault.of(commit(fetch(erased, 20)).copy().fault())).isEqualTo(CopyFault.NONE);
        assertThat(LastBatch.at(erased, 0).contradictedBy(batch(5, "a", 10, 11, 12), 13, false))
                .isFalse();
        assertThat(LastBatch.at(erased, 0).contradictedBy(batch(6, "a", 10, 11, 12), 13, false))
                .isTrue();
    }

    @ParameterizedTest
    @CsvSource({"2, 10, false", "0, 15, false", "2, 15, true"})
    void gapStopsOnlyACopyThatLaggedLongerThanTombstonesLast(int hours, long nextOffset, boolean stops) {
        start(COMPACTED, NEW, stored(0));
        nowMs += hours * HOUR_MS;

        CopyPosition after = commit(fetch(batch(5, "a", nextOffset), 20));

        assertThat(CopyFault.of(after.copy().fault())).isEqualTo(stops ? CopyFault.COMPACTED : CopyFault.NONE);
    }

    @Test
    void markerOfAnErasedRecordMatchesAnUnerasedReplica() {
        ByteBuffer original = batch(5, "a", 10);
        ByteBuffer marker = markerFor(original);

        assertThat(LastBatch.at(marker, 0).contradictedBy(original, 11, false)).isFalse();
        assertThat(LastBatch.at(marker, 0).contradictedBy(batch(6, "a", 10), 11, false))
                .isTrue();
    }

    @ParameterizedTest
    @CsvSource({"true, COMPACTED", "false, NONE"})
    void streamMarkerStopsALaggingCopyOnlyIfItMayReplaceATombstone(boolean replaces, CopyFault expected) {
        start(COMPACTED, new SourceLeader(true, true, FetchMode.BRAID_COMMITTED), stored(0));
        nowMs += 2 * HOUR_MS;
        ByteBuffer closing = StreamChange.of(null, null, true).marker(1_000);
        BatchHeader.setBaseOffset(closing, 0, 10);

        CopyPosition after = commit(fetch(replaces ? markerFor(batch(5, "a", 10)) : closing, 11));

        assertThat(CopyFault.of(after.copy().fault())).isEqualTo(expected);
    }

    @Test
    void copyPassesAGapAtTheEndOfACompactedSource() {
        start(COMPACTED, NEW, stored(0));
        assertThat(fetch(NO_RECORDS, 14)).isEmpty();

        assertThat(commit(fetcher.onQuiet(nowMs, true)).endOffset()).isEqualTo(14);
    }

    @Test
    void transactionThatEndedWithoutAMarkerStopsThePartition() {
        start(COMPACTED, NEW, stored(1));
        assertThat(fetch(NO_RECORDS, 10)).isEmpty();

        assertStops(fetcher.onQuiet(nowMs + PartitionFetcher.CONFIRM_MS, false), CopyFault.MARKER_MISSING);
    }

    @ParameterizedTest
    @CsvSource({"UNKNOWN_TOPIC_OR_PARTITION, 0, DELETED", "NONE, 8, RECREATED"})
    void missingTopicStopsOnlyIfItStaysMissing(Errors error, long id, CopyFault fault) {
        fetcher = new PartitionFetcher(Uuid.ONE_UUID, 0, SOURCE_ID, PLAIN, nowMs);
        fetcher.onPosition(stored(0));
        assertThat(fetcher.onTopic(error, new Uuid(id, id), nowMs)).isEmpty();
        fetcher.onLeader(NEW, nowMs);
        assertThat(fetcher.step()).isEqualTo(Step.LEADER);
        assertThat(fetcher.doubtsMetadata(nowMs)).isFalse();
        assertThat(fetcher.doubtsMetadata(nowMs + 1_000)).isTrue();

        assertStops(fetcher.onTopic(error, new Uuid(id, id), nowMs + PartitionFetcher.CONFIRM_MS), fault);
    }

    @Test
    void corruptBatchIsFetchedAgainBeforeItStopsThePartition() {
        start(PLAIN, NEW, CopyPosition.EMPTY);
        ByteBuffer corrupt = batch(0, "a", 0);
        corrupt.put(corrupt.limit() - 2, (byte) 'x');
        for (int i = 0; i < 2; i++) {
            assertThat(fetch(corrupt, 1)).isEmpty();
            reconnect();
        }
        assertStops(fetch(corrupt, 1), CopyFault.INVALID_BATCH);
    }

    @ParameterizedTest
    @CsvSource({"0, NONE", "0, GZIP", "1, NONE", "1, SNAPPY", "1, LZ4"})
    void oldFormatsKeepTheirOffsetsAndCodec(byte magic, CompressionType codec) {
        start(PLAIN, OLD, CopyPosition.EMPTY);

        PartitionCopy copy = fetch(records(magic, codec, -1, "a", 3, 5), 6).orElseThrow();

        MemoryRecords converted = MemoryRecords.readableRecords(copy.batches().bytes());
        assertThat(converted.records()).extracting(Record::offset).containsExactly(3L, 5L);
        assertThat(converted.records()).extracting(Record::timestamp).containsOnly(magic == 0 ? -1L : 1_000L);
        assertThat(converted.batches()).allMatch(batch -> batch.magic() == 2 && batch.compressionType() == codec);
    }

    @ParameterizedTest
    @CsvSource({"KAFKA, true", "BRAID_COMMITTED, false"})
    void committedBatchesFromBraidDoNotDependOnMarkers(FetchMode mode, boolean flag) {
        start(COMPACTED, new SourceLeader(true, true, mode), stored(0));
        // Producer 1 has lost the commit markers at 11 and 16. The response starts below the end of the copy.
        ByteBuffer log =
                join(abort(1, 9), data(1, 10), data(1, 12), data(2, 13), abort(1, 14), data(1, 15), data(2, 17));
        List<AbortedTransaction> aborted = List.of(aborted(2, 17), aborted(1, 12), aborted(1, 8));

        PartitionCopy copy = fetcher.onFetched(
                        new SourcePartitionData(10, Errors.NONE, 20, 20, 0, false, log, aborted), nowMs)
                .orElseThrow();

        assertThat(MemoryRecords.readableRecords(copy.batches().bytes()).batches())
                .allMatch(RecordBatch::isValid)
                .extracting(RecordBatch::isTransactional)
                .containsExactly(flag, true, flag, true, flag, true);
    }

    @Test
    void gapFromBraidIsFetchedAgainWithReadCommitted() {
        start(PLAIN, BRAID, stored(0));
        Optional<PartitionCopy> inFlight = fetch(batch(5, "a", 10), 20);
        assertThat(fetch(join(data(1, 11), data(1, 13)), 20)).isEmpty();
        assertThat(fetcher.mode(FetchMode.BRAID)).isEqualTo(FetchMode.BRAID);
        commit(inFlight);

        assertThat(fetch(join(data(1, 11), data(1, 13)), 20)).isEmpty();

        assertThat(fetcher.step()).isEqualTo(Step.LEADER);
        assertThat(fetcher.mode(FetchMode.BRAID)).isEqualTo(FetchMode.BRAID_COMMITTED);
        assertThat(fetcher.fetchOffset()).isEqualTo(11);
    }

    @Test
    void topicThatBecomesCompactedSwitchesToReadCommitted() {
        start(PLAIN, BRAID, stored(1));
        fetcher.onRules(COMPACTED);

        assertThat(fetch(data(1, 10), 20)).isEmpty();

        assertThat(fetcher.step()).isEqualTo(Step.LEADER);
        assertThat(fetcher.mode(FetchMode.BRAID)).isEqualTo(FetchMode.BRAID_COMMITTED);
        assertThat(fetcher.mode(FetchMode.KAFKA)).isEqualTo(FetchMode.KAFKA);
    }

    @Test
    void gapFromBraidAfterAnUndecidedTransactionStopsThePartition() {
        start(PLAIN, BRAID, stored(1));
        assertStops(fetch(abort(1, 12), 20), CopyFault.MARKER_MISSING);
    }

    @ParameterizedTest
    @CsvSource({"BRAID_COMMITTED, 11, MARKER_MISSING", "BRAID_COMMITTED, 8, NONE", "KAFKA, 11, NONE"})
    void laterAbortCannotHideATransactionThatLostItsCommitMarker(FetchMode mode, long abortedFrom, CopyFault fault) {
        start(COMPACTED, new SourceLeader(true, true, mode), stored(1));
        ByteBuffer log = join(data(1, 11), abort(1, 12));

        CopyPosition after = commit(fetcher.onFetched(
                new SourcePartitionData(10, Errors.NONE, 13, 13, 0, false, log, List.of(aborted(1, abortedFrom))),
                nowMs));

        assertThat(CopyFault.of(after.copy().fault())).isEqualTo(fault);
    }

    @Test
    void fetchFromAnOldSourceHasNoLastFetchedEpoch() {
        start(PLAIN, new SourceLeader(false, false, FetchMode.KAFKA), stored(0));

        assertThat(fetcher.lastFetchedEpoch()).isEqualTo(-1);
    }

    @Test
    void promotionAsksARecentSourceForADivergingEpoch() {
        SourceEndCheck check = new SourceEndCheck(copyEnd(), true);

        assertThat(check.fetchOffset()).isEqualTo(10);
        assertThat(check.lastFetchedEpoch()).isEqualTo(5);
        assertThat(judge(check, false, join())).isEqualTo(SourceEndCheck.Result.SAME);
        assertThat(judge(check, true, join())).isEqualTo(SourceEndCheck.Result.DIVERGED);
        assertThat(check.judge(failed(10, Errors.OFFSET_OUT_OF_RANGE))).isEqualTo(SourceEndCheck.Result.DIVERGED);
    }

    @Test
    void promotionComparesTheLastBatchOfAnOldSource() {
        SourceEndCheck check = new SourceEndCheck(copyEnd(), false);
        ByteBuffer later = batch(5, "b", 8, 9);
        BatchHeader.set(later, 0, (short) 0, 2_000);

        assertThat(check.fetchOffset()).isEqualTo(9);
        assertThat(judge(check, false, batch(5, "a", 8, 9))).isEqualTo(SourceEndCheck.Result.SAME);
        assertThat(judge(check, false, batch(6, "a", 8, 9))).isEqualTo(SourceEndCheck.Result.DIVERGED);
        assertThat(judge(check, false, later)).isEqualTo(SourceEndCheck.Result.DIVERGED);
        assertThat(judge(check, false, join())).isEqualTo(SourceEndCheck.Result.NO_BATCH);
        assertThat(check.judge(failed(9, Errors.OFFSET_OUT_OF_RANGE))).isEqualTo(SourceEndCheck.Result.SAME);
    }

    private CopyEnd copyEnd() {
        CopyState last = stored(0).copy();
        return new CopyEnd(10, 0, 10, last.lastTimestampMs(), "", last.sourceEpoch(), last.lastCrc());
    }

    private static SourceEndCheck.Result judge(SourceEndCheck check, boolean diverged, ByteBuffer records) {
        return check.judge(
                new SourcePartitionData(check.fetchOffset(), Errors.NONE, 10, 10, 0, diverged, records, List.of()));
    }

    private static ByteBuffer data(long producerId, long offset) {
        return MemoryRecords.withTransactionalRecords(
                        offset, Compression.NONE, producerId, (short) 0, 0, 5, new SimpleRecord(new byte[1]))
                .buffer();
    }

    private static ByteBuffer markerFor(ByteBuffer removed) {
        return StreamChange.of(new NamedProducer(1, 0, 0), null, false).markerFor(removed, 0);
    }

    private static ByteBuffer abort(long producerId, long offset) {
        EndTransactionMarker marker = new EndTransactionMarker(ControlRecordType.ABORT, 0);
        return MemoryRecords.withEndTransactionMarker(offset, 1_000, 5, producerId, (short) 0, marker)
                .buffer();
    }

    private static AbortedTransaction aborted(long producerId, long firstOffset) {
        return new AbortedTransaction().setProducerId(producerId).setFirstOffset(firstOffset);
    }

    private static ByteBuffer join(ByteBuffer... batches) {
        ByteBuffer all = ByteBuffer.allocate(1024);
        for (ByteBuffer batch : batches) {
            all.put(batch);
        }
        return all.flip();
    }

    /** Returns a copy that ends with the offsets 8 and 9 of epoch 5, and that had no lag a moment ago. */
    private CopyPosition stored(int openTransactions) {
        CopyState state = new CopyState(10, 5, BatchHeader.crc(batch(5, "a", 8, 9), 0), 1_000, nowMs, (byte) 0);
        return new CopyPosition(0, 10, openTransactions, openTransactions > 0 ? 8 : 10, state);
    }

    /** Connects, and lets a recent source confirm the last batch of {@link #stored}. */
    private void start(CopyRules rules, SourceLeader leader, CopyPosition position) {
        connect(rules, leader, position);
        if (leader.checksEpochs() && position.copy().lastCrc() != 0) {
            fetcher.onSuspectedChange(5);
            assertThat(fetch(batch(5, "a", 8, 9), 10)).isEmpty();
        }
    }

    private void connect(CopyRules rules, SourceLeader leader, CopyPosition position) {
        fetcher = new PartitionFetcher(Uuid.ONE_UUID, 0, SOURCE_ID, rules, nowMs);
        fetcher.onPosition(position);
        fetcher.onLeader(leader, nowMs);
    }

    private void reconnect() {
        nowMs = fetcher.retryAtMs();
        fetcher.onLeader(NEW, nowMs);
    }

    private Optional<PartitionCopy> fetch(ByteBuffer records, long sourceEnd) {
        return fetcher.onFetched(
                new SourcePartitionData(
                        fetcher.fetchOffset(), Errors.NONE, sourceEnd, sourceEnd, 0, false, records, List.of()),
                nowMs);
    }

    private Optional<PartitionCopy> outOfRange(long logStart) {
        fetcher.onFetched(failed(fetcher.fetchOffset(), Errors.OFFSET_OUT_OF_RANGE), nowMs);
        return fetcher.onLogStart(logStart, nowMs);
    }

    private CopyPosition commit(Optional<PartitionCopy> change) {
        CopyPosition after = FakeCopy.commit(change.orElseThrow());
        fetcher.onAppended(change.orElseThrow(), nowMs);
        return after;
    }

    /** Checks that the change stores the fault, so that the next leader stops too. */
    private void assertStops(Optional<PartitionCopy> change, CopyFault fault) {
        CopyPosition after = commit(change);
        assertThat(fetcher.step()).isEqualTo(Step.POSITION);
        start(PLAIN, NEW, after);
        assertThat(fetcher.step()).isEqualTo(Step.STOPPED);
        assertThat(fetcher.fault()).isEqualTo(fault);
    }

    private static ByteBuffer batch(int epoch, String value, long... offsets) {
        return records((byte) 2, CompressionType.NONE, epoch, value, offsets);
    }

    private static ByteBuffer records(byte magic, CompressionType codec, int epoch, String value, long... offsets) {
        try (MemoryRecordsBuilder builder = MemoryRecords.builder(
                ByteBuffer.allocate(512),
                magic,
                Compression.of(codec).build(),
                TimestampType.CREATE_TIME,
                offsets[0],
                -1,
                epoch)) {
            for (long offset : offsets) {
                builder.appendWithOffset(offset, 1_000, null, value.getBytes(StandardCharsets.UTF_8));
            }
            return builder.build().buffer();
        }
    }

    private static SourcePartitionData failed(long offset, Errors error) {
        return new SourcePartitionData(offset, error, -1, -1, -1, false, ByteBuffer.allocate(0), List.of());
    }
}
