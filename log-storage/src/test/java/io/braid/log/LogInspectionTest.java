package io.braid.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.log.entry.EntryBatch;
import io.braid.log.files.LogFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks what an inspection reports as corruption. In addition, {@link LogFixture} inspects every log that a test
 * closes or kills.
 */
class LogInspectionTest {
    @TempDir
    Path temp;

    private List<LogFiles.Sealed> sealed(LogFixture log) throws IOException {
        return new LogFiles(log.path.resolve("shards/0")).sealedSegments();
    }

    @Test
    void indexWrittenAfterTopicDeletionIsValid() throws IOException {
        try (LogFixture log = new LogFixture(temp.resolve("0"), LogFixture.SMALL)) {
            for (int i = 0; i < 3; i++) {
                log.append(0, 1, 100);
            }
            EntryBatch deletion = new EntryBatch();
            deletion.addTopicDeleted(LogFixture.TOPIC, 1, 0);
            log.append(deletion);
            EntryBatch other = new EntryBatch();
            other.addBatch(log.log.partitions().findOrAdd(8, 1, 0), 0, Batches.filled(0, 0, 1, 100, 1));
            log.append(other);

            log.kill(temp.resolve("1"));
            log.maintain();
            assertThat(LogFiles.index(sealed(log).get(0).path())).exists();
            log.kill(temp.resolve("2"));
            assertThat(log.events.corruptions).isEmpty();
        }
    }

    @Test
    void missingIndexIsReportedIfItOnceExisted() throws IOException {
        LogFixture log = new LogFixture(temp.resolve("0"), LogFixture.SMALL);
        for (int i = 0; i < 10; i++) {
            log.append(0, 1, 60_000);
        }
        log.close();
        List<LogFiles.Sealed> segments = sealed(log);
        assertThat(segments).hasSizeGreaterThan(2);
        Path index = LogFiles.index(segments.get(1).path());
        Files.delete(index);

        assertThat(Problems.in(log.path)).singleElement().satisfies(problem -> assertThat(problem.file())
                .isEqualTo(index));
    }

    @Test
    void missingSegmentIsReportedOnlyIfItHeldLiveData() throws IOException {
        LogFixture log = new LogFixture(temp.resolve("0"), LogFixture.SMALL);
        for (int i = 0; i < 10; i++) {
            log.append(0, 1, 60_000);
        }
        EntryBatch start = new EntryBatch();
        start.addLogStart(LogFixture.TOPIC, 1, 0, 0, 6);
        log.append(start);
        log.close();
        List<LogFiles.Sealed> segments = sealed(log);

        Files.delete(segments.get(0).path()); // simulates an interrupted deletion
        assertThat(Problems.in(log.path)).isEmpty();
        Path last = segments.get(segments.size() - 1).path();
        Files.delete(last);
        assertThat(Problems.in(log.path)).singleElement().satisfies(problem -> assertThat(problem.file())
                .isEqualTo(last));
    }
}
