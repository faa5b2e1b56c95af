package io.braid.broker.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.access.Caller;
import io.braid.broker.shard.ReaderTrails.Loss;
import io.braid.broker.shard.ReaderTrails.Reader;
import io.braid.protocol.Principal;
import java.net.InetSocketAddress;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ReaderTrailsTest {
    private static final int KEY = 1;
    private final Reader reader = reader("here", "a");
    private final ReaderTrails trails = new ReaderTrails();

    @Test
    void httpReaderIsNotExcusedByOneThatHasPassedIt() {
        assertThat(trails.onRead(reader("here", "http"), KEY, 100, ReaderTrails.NEW, 11, 20, 0))
                .isEqualTo(Loss.NONE);
        assertThat(trails.onRead(reader("here", "http"), KEY, 100, 18, 19, 30, 0))
                .isEqualTo(Loss.NONE);
        assertThat(trails.onRead(reader("here", "http"), KEY, 100, 15, 16, 30, 0))
                .isEqualTo(Loss.POSSIBLE);
        assertThat(trails.onRead(reader("here", "http"), KEY, 100, 25, 26, 40, 0))
                .isEqualTo(Loss.NONE);
        assertThat(trails.onRead(reader("here", "http"), KEY, 100, 17, 18, 30, 0))
                .isEqualTo(Loss.NONE);
    }

    @Test
    void expiryBetweenTwoReadersKeepsTheTrailOfTheLeadingOne() {
        assertThat(trails.onRead(reader, KEY, 100, ReaderTrails.NEW, 11, 80, 0)).isEqualTo(Loss.NONE);
        assertThat(trails.onRead(reader, KEY, 101, 20, 31, 40, 0)).isEqualTo(Loss.CERTAIN);
        assertThat(trails.onRead(reader, KEY, 100, 80, 81, 90, 0)).isEqualTo(Loss.NONE);
    }

    @Test
    void newReaderLosesNothingUntilTheMarkMoves() {
        assertThat(trails.onRead(reader, KEY, 100, ReaderTrails.NEW, 11, 20, 0)).isEqualTo(Loss.NONE);
        assertThat(trails.onRead(reader, KEY, 100, 20, 21, 30, 0)).isEqualTo(Loss.NONE);
        assertThat(trails.onRead(reader, KEY, 100, 15, 16, 30, 0))
                .as("after a rebalance")
                .isEqualTo(Loss.NONE);
        assertThat(trails.onRead(reader, KEY, 101, 30, 31, 40, 0)).isEqualTo(Loss.CERTAIN);
        assertThat(trails.onRead(reader, KEY, 101, 40, 41, 50, 0))
                .as("already reported")
                .isEqualTo(Loss.NONE);
    }

    @Test
    void trailExcusesNeitherEarlierOffsetsNorOtherSelectionsNorLateReturns() {
        assertThat(trails.onRead(reader, KEY, 100, ReaderTrails.NEW, 11, 20, 0)).isEqualTo(Loss.NONE);
        assertThat(trails.onRead(reader, KEY, 100, 5, 11, 20, 0)).isEqualTo(Loss.CERTAIN);
        assertThat(trails.onRead(reader, KEY + 1, 100, 20, 21, 30, 0)).isEqualTo(Loss.CERTAIN);
        assertThat(trails.onRead(reader, KEY, 100, 15, 16, 17, ReaderTrails.REWIND_NS))
                .isEqualTo(Loss.CERTAIN);
        assertThat(trails.onRead(reader, KEY, 100, 20, 21, 30, ReaderTrails.REWIND_NS))
                .as("after a pause")
                .isEqualTo(Loss.NONE);
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 5})
    void interruptedReadFromOffsetZeroIsReportedOnce(long reached) {
        assertThat(trails.onRead(reader, KEY, 100, 0, reached, reached, 0)).isEqualTo(Loss.POSSIBLE);
        assertThat(trails.onRead(reader, KEY, 100, 0, 11, 20, 0)).isEqualTo(Loss.NONE);
        assertThat(trails.onRead(reader, KEY, 100, 20, 21, 30, 0)).isEqualTo(Loss.NONE);
    }

    @Test
    void interruptedReadExcusesNeitherAnotherConnectionNorALaterExpiry() {
        assertThat(trails.onRead(reader, KEY, 100, 0, 0, 0, 0)).isEqualTo(Loss.POSSIBLE);
        assertThat(trails.onRead(reader("here", "a"), KEY, 100, 0, 11, 20, 0)).isEqualTo(Loss.POSSIBLE);
        assertThat(trails.onRead(reader, KEY, 101, 0, 11, 20, 0)).isEqualTo(Loss.POSSIBLE);
    }

    @Test
    void lookupExcusesAnOffsetUntilTheNextDeletion() {
        trails.onLookup(caller("here", "a"), 10);
        trails.onLookup(caller("here", "a"), 50);
        assertThat(trails.onRead(reader, KEY, 100, 10, 11, 20, 0)).isEqualTo(Loss.NONE);
        trails.onDeletion();
        assertThat(trails.onRead(reader, KEY, 100, 50, 51, 60, 0)).isEqualTo(Loss.CERTAIN);
    }

    @ParameterizedTest
    @CsvSource({"here, a, NONE", "there, a, POSSIBLE", "here, monitor, POSSIBLE"})
    void lookupExcusesOneConnectionOfItsOwnClient(String host, String clientId, Loss loss) {
        trails.onLookup(caller(host, clientId), 10);

        assertThat(trails.onRead(reader, KEY, 100, 10, 11, 20, 0)).isEqualTo(loss);
        assertThat(trails.onRead(reader, KEY + 1, 100, 10, 11, 20, 0)).isEqualTo(loss);
        assertThat(trails.onRead(reader("here", "a"), KEY, 100, 10, 11, 20, 0)).isEqualTo(Loss.POSSIBLE);
    }

    @Test
    void httpReaderIsNotExcusedByOneOnAnotherHost() {
        assertThat(trails.onRead(reader("here", "http"), KEY, 100, ReaderTrails.NEW, 11, 20, 0))
                .isEqualTo(Loss.NONE);
        assertThat(trails.onRead(reader("there", "http"), KEY, 100, 18, 19, 30, 0))
                .isEqualTo(Loss.POSSIBLE);
    }

    private static Reader reader(String host, String clientId) {
        return new Reader(clientId, caller(host, clientId));
    }

    private static Caller caller(String host, String clientId) {
        return new Caller(Principal.ANONYMOUS, "", InetSocketAddress.createUnresolved(host, 1), clientId);
    }
}
