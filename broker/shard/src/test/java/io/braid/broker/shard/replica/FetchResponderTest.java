package io.braid.broker.shard.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.image.placement.ShardImage;
import io.braid.log.config.FlushMode;
import io.braid.log.entry.EntryBatch;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Broker 1 leads in epoch 7. Its log: epoch 2 from 0, 4 from 3, 7 from 5, its end at 8. */
class FetchResponderTest {
    private final ReplicaFixture f = new ReplicaFixture();
    private final MemoryStore store = new MemoryStore();
    private final FetchResponder responses = new FetchResponder(0, store, new RequiredFlush(store));
    private final ShardAssignment assignment = f.assignment(1, 7, 1, 2);
    private final LeaderState leader =
            new LeaderState(new ReplicaConfig(1, FlushMode.REPLICATED, ReplicaFixture.LAG_MS), assignment, 8, f.nowMs);

    @BeforeEach
    void fill() throws Exception {
        for (int[] era : new int[][] {{2, 3}, {4, 2}, {7, 3}}) {
            EntryBatch entries = new EntryBatch();
            entries.addEpochStart(era[0]);
            for (int i = 1; i < era[1]; i++) {
                entries.addLogStart(1, 1, 0, era[0], 0);
            }
            store.append(entries, f.nowMs);
        }
        assertThat(store.nextLsn()).isEqualTo(8);
    }

    private FetchResult respond(ReplicaFetch fetch) {
        return responses.respond(leader, assignment, 6, fetch);
    }

    @ParameterizedTest(name = "fetch at {0} after epoch {1}: diverges {2}, epoch {3} ends at {4}")
    @CsvSource({
        "8, 7, false, -1, -1",
        "6, 7, false, -1, -1",
        "5, 4, false, -1, -1",
        "3, 2, false, -1, -1",
        "0, -1, false, -1, -1",
        "9, 7, true, 7, 8",
        "6, 4, true, 4, 5",
        "4, 2, true, 2, 3",
        "6, 5, true, 4, 5",
        "4, 3, true, 2, 3",
        "2, 1, true, -1, 0",
    })
    void divergenceIsDecidedFromTheEpochTable(long fetchLsn, int lastEpoch, boolean diverges, int epoch, long endLsn) {
        ReplicaFetch fetch = f.fetch(2, 7, fetchLsn, lastEpoch);

        FetchResult response = respond(fetch);

        assertThat(response.error()).isEqualTo(Errors.NONE);
        assertThat(responses.matches(leader, assignment, fetch)).isEqualTo(!diverges);
        assertThat(response.divergence().isPresent()).isEqualTo(diverges);
        response.divergence().ifPresent(d -> {
            assertThat(d.leaderEpoch()).isEqualTo(epoch);
            assertThat(d.endLsn()).isEqualTo(endLsn);
        });
    }

    @Test
    void entriesAreSentOnlyIfRequestedAndTheLogsMatch() {
        ReplicaFetch behind = f.fetch(2, 7, 5, 4);
        ReplicaFetch atTheEnd = f.fetch(2, 7, 8, 7);
        ReplicaFetch diverged = f.fetch(2, 7, 6, 4);
        ReplicaFetch forTheStateAlone = new ReplicaFetch(0, 2, 12, 7, 5, 4, 5, 0);

        assertThat(responses.hasEntriesFor(behind, respond(behind))).isTrue();
        assertThat(responses.hasEntriesFor(atTheEnd, respond(atTheEnd))).isFalse();
        assertThat(responses.hasEntriesFor(diverged, respond(diverged))).isFalse();
        assertThat(responses.hasEntriesFor(forTheStateAlone, respond(forTheStateAlone)))
                .isFalse();
    }

    @Test
    void followerCopiesTheLogIfItDivergesAmongForgottenEpochs() {
        store.epochs().markInexact(3, 8);

        assertThat(respond(f.fetch(2, 7, 4, 3)).error()).isEqualTo(Errors.OFFSET_OUT_OF_RANGE);
        assertThat(respond(f.fetch(2, 7, 6, 4)).divergence()).isPresent();
    }

    /** The deleted entry 2 may have been from epoch 3, so only an in-sync follower certainly has it. */
    @ParameterizedTest
    @CsvSource({"2, 3, 2, true", "3, 3, 2, false", "3, 4, 4, true"})
    void followerThatEndsInAForgottenEpochCopiesTheLog(int follower, long fetchLsn, int lastEpoch, boolean matches) {
        store.startLsn = 3;
        store.epochs().markInexact(3, 8);
        ReplicaFetch fetch = f.fetch(follower, 7, fetchLsn, lastEpoch);

        assertThat(respond(fetch).error()).isEqualTo(matches ? Errors.NONE : Errors.OFFSET_OUT_OF_RANGE);
        assertThat(responses.matches(leader, assignment, fetch)).isEqualTo(matches);
    }

    @Test
    void everyReplicaServesTheEpochWithoutAnIsr() {
        ShardAssignment comparing = f.assignment(ShardImage.NO_LEADER, 8);

        assertThat(responses.matches(null, comparing, f.fetch(2, 8, 5, 4))).isTrue();
        assertThat(responses.matches(null, comparing, f.fetch(2, 7, 5, 4))).isFalse();
        assertThat(responses.matches(null, f.assignment(ShardImage.NO_LEADER, 8, 3), f.fetch(2, 8, 5, 4)))
                .isFalse();
    }

    @Test
    void nonLeaderReturnsTheCurrentLeader() {
        ReplicaFetch fetch = f.fetch(2, 8, 8, 7);

        FetchResult deposed = responses.respond(null, f.assignment(3, 8, 1, 2, 3), 6, fetch);
        FetchResult strange = responses.respond(null, null, 6, fetch);

        assertThat(deposed.error()).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
        assertThat(deposed.leaderId()).isEqualTo(3);
        assertThat(deposed.leaderEpoch()).isEqualTo(8);
        assertThat(strange.error()).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
        assertThat(strange.leaderId()).isEqualTo(ShardImage.NO_LEADER);
        assertThat(responses.matches(null, assignment, fetch)).isFalse();
    }
}
