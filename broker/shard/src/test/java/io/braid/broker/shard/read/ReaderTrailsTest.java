package io.braid.broker.shard.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.shard.read.ReaderTrails.Loss;
import io.braid.broker.shard.read.ReaderTrails.Reader;
import io.braid.protocol.Principal;
import org.junit.jupiter.api.Test;

class ReaderTrailsTest {
    private static final int KEY = 1;
    private final Reader reader = reader("a");
    private final ReaderTrails trails = new ReaderTrails();

    @Test
    void newReaderLosesNothingUntilMoreRecordsExpire() {
        assertThat(loss(reader, 100, 0)).isEqualTo(Loss.CERTAIN);
        trails.onLookup(reader, 0);
        assertThat(loss(reader, 100, 0)).isEqualTo(Loss.NONE);
        trails.onRead(reader, KEY, 100, 11, 20, 0);
        trails.onRead(reader, KEY, 100, 20, 30, 0);

        assertThat(loss(reader, 100, 15)).isEqualTo(Loss.NONE);
        assertThat(loss(reader, 100, 30)).isEqualTo(Loss.NONE);
        assertThat(loss(reader, 100, 10)).isEqualTo(Loss.CERTAIN);
        assertThat(loss(reader, 101, 30)).isEqualTo(Loss.CERTAIN);
        assertThat(trails.lossAt(reader, KEY + 1, 100, 30, 0)).isEqualTo(Loss.CERTAIN);
    }

    @Test
    void trailCoversOnlyItsApplicationAndShrinksToItsEnd() {
        trails.onRead(reader, KEY, 100, 11, 20, 0);

        assertThat(loss(reader("a"), 100, 15)).isEqualTo(Loss.POSSIBLE);
        assertThat(loss(reader("b"), 100, 15)).isEqualTo(Loss.CERTAIN);
        assertThat(trails.lossAt(reader("a"), KEY, 100, 15, ReaderTrails.REWIND_NS))
                .isEqualTo(Loss.CERTAIN);
        assertThat(trails.lossAt(reader("a"), KEY, 100, 20, ReaderTrails.REWIND_NS))
                .isEqualTo(Loss.POSSIBLE);
    }

    @Test
    void runningReaderIsNotExcusedByAnotherConnection() {
        trails.onRead(reader, KEY, 100, 11, 20, 0);
        trails.onRead(reader("a"), KEY, 101, 11, 50, 0);
        assertThat(loss(reader, 101, 20)).isEqualTo(Loss.CERTAIN);

        trails.onRead(reader, KEY, 101, 20, 20, 0);
        assertThat(loss(reader, 101, 20)).isEqualTo(Loss.NONE);
    }

    @Test
    void lookupExcusesItsApplicationUntilTheNextDeletion() {
        trails.onLookup(reader("a"), 15);
        assertThat(loss(reader, 100, 15)).isEqualTo(Loss.NONE);
        assertThat(loss(reader("b"), 100, 15)).isEqualTo(Loss.CERTAIN);

        trails.onDeletion();
        assertThat(loss(reader, 100, 15)).isEqualTo(Loss.CERTAIN);
    }

    @Test
    void oldestTrailsAndLookupsAreForgotten() {
        for (int offset = 1; offset <= 1000; offset++) {
            trails.onRead(reader("a"), KEY, 5000, offset, offset, 0);
            trails.onLookup(reader, offset);
        }
        assertThat(loss(reader, 5000, 1)).isEqualTo(Loss.CERTAIN);
        assertThat(loss(reader, 5000, 1000)).isEqualTo(Loss.NONE);
    }

    private Loss loss(Reader of, long stamp, long offset) {
        return trails.lossAt(of, KEY, stamp, offset, 0);
    }

    private static Reader reader(String application) {
        return new Reader(Principal.ANONYMOUS, application);
    }
}
