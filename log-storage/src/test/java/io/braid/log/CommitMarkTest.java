package io.braid.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.log.entry.LostEntries;
import io.braid.log.index.BatchLocation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A log has three entries, of which two are committed. */
class CommitMarkTest {
    private static final byte[] MARK_OF_TWO = HexFormat.of().parseHex("0000000000000002" + "6d13c27d");

    @TempDir
    Path root;

    private LogFixture log;

    @BeforeEach
    void commitTwoEntries() {
        log = new LogFixture(root.resolve("data"), LogFixture.SMALL);
        log.append(0, 1, 100);
        log.reopen();
        LogFixture.copy(log.path.resolve("shards/0"), root.resolve("backup"));
        log.append(0, 1, 100);
        log.log.onCommitted(2);
        log.append(0, 1, 100);
        log.reopen();
    }

    @AfterEach
    void close() {
        log.close();
    }

    @Test
    void commitLsnSurvivesARestartInItsPinnedFormat() {
        assertThat(log.path.resolve("expected/0")).hasBinaryContent(MARK_OF_TWO);
        assertThat(log.log.markedCommitLsn()).isEqualTo(2);
        assertThat(log.log.lacksCommittedEntries()).isFalse();
    }

    @Test
    void corruptMarkClaimsNothing() throws IOException {
        byte[] corrupt = MARK_OF_TWO.clone();
        corrupt[6] = 1;
        Files.write(log.path.resolve("expected/0"), corrupt);

        log.reopen();

        assertThat(log.log.markedCommitLsn()).isZero();
        assertThat(log.log.lostEntries()).isEmpty();
    }

    @Test
    void olderCopyOfTheDirectoryIsALossUntilItIsAccepted() throws IOException {
        log.close();
        LogFixture.delete(log.path.resolve("shards/0"));
        LogFixture.copy(root.resolve("backup"), log.path.resolve("shards/0"));

        log = new LogFixture(log.path, LogFixture.SMALL);
        assertThat(log.log.lacksCommittedEntries()).isTrue();
        assertThat(log.log.lostEntries()).isPresent();

        log.log.acceptLoss();
        log.reopen();
        assertThat(log.log.lostEntries()).isEmpty();
    }

    @Test
    void corruptCommittedEntryIsNoTornWriteEvenWithoutTheFlushMark() throws IOException {
        log.append(1, 1, 100);
        log.append(2, 1, 100);
        log.log.flusher().flush();
        log.log.onCommitted(5);
        log.nowMs += 10_000;
        log.maintain();
        BatchLocation at = log.log
                .contents()
                .index()
                .of(log.log.partitions(), log.row(1))
                .floor(0)
                .orElseThrow();
        FileCorruption.flip(log.log.segments().list().get(at.segment()).file().path(), at.position() + 70, 0);
        Files.delete(log.path.resolve("shards/0/forced"));
        log.corrupted = true;

        log.kill(root.resolve("killed"));

        assertThat(log.log.nextLsn()).isEqualTo(5);
        assertThat(log.log.lostEntries())
                .get()
                .extracting(LostEntries::fromLsn, LostEntries::toLsn)
                .containsExactly(3L, 4L);
    }

    @Test
    void forcedTruncationIsNoLoss() throws IOException {
        log.log.onCommitted(0);
        log.log.truncateTo(1, log.nowMs);

        log.kill(root.resolve("killed"));

        assertThat(log.log.markedCommitLsn()).isOne();
        assertThat(log.log.lostEntries()).isEmpty();
    }
}
