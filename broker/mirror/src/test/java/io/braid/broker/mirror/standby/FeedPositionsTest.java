package io.braid.broker.mirror.standby;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.feed.BrokerView;
import io.braid.broker.feed.Change;
import io.braid.broker.feed.ChangesResponse;
import io.braid.broker.feed.ChangesResponse.Leader;
import io.braid.broker.feed.ChangesResponse.Part;
import io.braid.broker.feed.FeedApis;
import io.braid.broker.feed.FeedCursor;
import io.braid.broker.feed.ShardPartitionsRequest.Position;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Brokers 1 and 2 are live, and broker 1 leads the only stream in epoch 0. Round 1 has listed that stream. */
class FeedPositionsTest {
    private static final int STREAM = 7;
    private static final Leader FIRST = new Leader(STREAM, 1, 0);
    private static final Leader SECOND = new Leader(STREAM, 2, 1);
    private static final Change CHANGE = new Change("", "orders", 0);
    private static final Position MIDDLE = new Position(Uuid.ONE_UUID, 5);

    private final FeedPositions positions = new FeedPositions();
    private final List<Change> passed = new ArrayList<>();

    @BeforeEach
    void catchUp() {
        respond(1, 1, 10, true, List.of(FIRST), part(FIRST, true, false));
        respond(2, 1, 10, true, List.of(FIRST));
        assertThat(positions.isCurrent(1)).isFalse();
        list(1, Position.START);
        assertThat(positions.isCurrent(1)).isTrue();
        passed.clear();
    }

    private static Part part(Leader leader, boolean reset, boolean more) {
        return new Part(
                leader.stream(), leader.epoch(), new FeedCursor(leader.broker(), 1), reset, more, List.of(CHANGE));
    }

    private void respond(int broker, long round, long version, boolean leased, List<Leader> leaders, Part... parts) {
        BrokerView view = new BrokerView(broker, version, leased, List.of(1, 2));
        ChangesResponse response = new ChangesResponse(FeedApis.PARTITION_CHANGES, view, leaders, List.of(parts));
        positions.onResponse(broker, round, response, passed::add);
    }

    private void list(int broker, Position next) {
        positions.onListed(positions.nextListing(broker).orElseThrow(), next);
    }

    @Test
    void roundNeedsEveryLiveBrokerEvenIfItLeadsNothing() {
        respond(1, 2, 10, true, List.of(FIRST), part(FIRST, false, false));
        assertThat(positions.isCurrent(2)).isFalse();

        respond(2, 2, 10, true, List.of(FIRST));
        assertThat(positions.isCurrent(2)).isTrue();
        assertThat(positions.isCurrent(3)).isFalse();
    }

    @Test
    void leaderWithoutALeaseDeliversChangesButIsNotCurrent() {
        respond(1, 2, 10, false, List.of(FIRST), part(FIRST, false, false));
        respond(2, 2, 10, true, List.of(FIRST));

        assertThat(passed).containsExactly(CHANGE);
        assertThat(positions.isCurrent(2)).isFalse();
    }

    @Test
    void streamWithMoreChangesOrWithoutAPartIsNotCurrent() {
        respond(2, 2, 10, true, List.of(FIRST));
        respond(1, 2, 10, true, List.of(FIRST), part(FIRST, false, true));
        assertThat(positions.isCurrent(2)).isFalse();

        respond(1, 2, 10, true, List.of(FIRST));
        assertThat(positions.isCurrent(2)).isFalse();
    }

    @Test
    void deposedLeaderIsIgnoredWhetherItRespondsFirstOrLast() {
        respond(1, 2, 10, true, List.of(FIRST), part(FIRST, false, false));
        respond(2, 2, 11, true, List.of(SECOND));
        assertThat(positions.isCurrent(2)).isFalse();

        respond(2, 3, 11, true, List.of(SECOND), part(SECOND, true, false));
        respond(1, 3, 10, true, List.of(FIRST), part(FIRST, false, false));
        assertThat(positions.cursors(2)).containsEntry(STREAM, new FeedCursor(2, 1));
        assertThat(positions.isCurrent(3)).isFalse();

        list(2, Position.START);
        assertThat(positions.isCurrent(3)).isTrue();
    }

    @Test
    void newStreamWithoutALeaderIsNotCurrent() {
        respond(1, 2, 10, true, List.of(FIRST), part(FIRST, false, false));
        respond(2, 2, 11, true, List.of(FIRST, new Leader(STREAM + 1, -1, 0)));

        assertThat(positions.isCurrent(2)).isFalse();
    }

    @Test
    void resetDuringAListingFinishesThePassAndAddsAnother() {
        respond(1, 2, 10, true, List.of(FIRST), part(FIRST, true, false));
        list(1, MIDDLE);
        respond(1, 3, 10, true, List.of(FIRST), part(FIRST, true, false));

        assertThat(positions.nextListing(1).orElseThrow().from()).isEqualTo(MIDDLE);
        list(1, Position.START);
        assertThat(positions.nextListing(1).orElseThrow().from()).isEqualTo(Position.START);
        list(1, Position.START);
        assertThat(positions.nextListing(1)).isEmpty();
    }
}
