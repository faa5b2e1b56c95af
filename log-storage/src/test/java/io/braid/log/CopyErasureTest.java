package io.braid.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.log.compact.CompactionPolicy;
import io.braid.log.compact.Original;
import io.braid.log.compact.Survivors;
import io.braid.log.compact.TopicCompaction;
import java.io.IOException;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Compacts a copy by the survivors of its original. The topic itself is no longer compacted. */
class CopyErasureTest extends CompactedLog {
    private final BitSet survivors = new BitSet();
    private long compactedEnd = 10;
    private long failsFrom = Long.MAX_VALUE;

    @Override
    CompactionPolicy policy() {
        return new CompactionPolicy() {
            @Override
            public Optional<TopicCompaction> of(Uuid topic) {
                return Optional.empty();
            }

            @Override
            public long version() {
                return 0;
            }

            @Override
            public List<Original> originals() {
                return List.of(new Original(new Uuid(COMPACTED, 1), 0, EAGER, compactedEnd, from -> page((int) from)));
            }
        };
    }

    private CompletableFuture<Survivors> page(int from) {
        return from >= failsFrom
                ? CompletableFuture.failedFuture(new IOException("no leader"))
                : CompletableFuture.completedFuture(new Survivors(from, from + 2L, survivors.get(from, from + 2)));
    }

    @BeforeEach
    void write() {
        append(0, record("a", "1"), record("b", "1"));
        append(0, record("c", "1"), record("d", "1"));
        append(1, record("a", "1"), record("a", "2"));
        survivors.set(0, 4);
    }

    @Test
    void copyFollowsEachPassOfItsOriginalOnce() {
        survivors.clear(0);
        compact();
        assertThat(records(0)).containsExactly("1:b=1", "2:c=1", "3:d=1");
        assertThat(scan().bytesRead()).isZero();

        survivors.clear(2, 4);
        compactedEnd++;
        scan();
        log.reopen();
        assertThat(records(0)).containsExactly("1:b=1");
        assertThat(records(1)).hasSize(2);
    }

    @Test
    void unavailableOriginalOnlyPostponesTheErasure() {
        compact();
        survivors.clear(1, 3);
        compactedEnd++;
        failsFrom = 2;
        assertThat(scan().skipped()).hasSize(1);
        assertThat(records(0)).containsExactly("0:a=1", "2:c=1", "3:d=1");

        failsFrom = Long.MAX_VALUE;
        scan();
        assertThat(records(0)).containsExactly("0:a=1", "3:d=1");
    }
}
