package io.braid.perf.compare;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.perf.measure.ResultLine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ResultFileTest {
    private static final Workload PRODUCE = Workload.both("produce", "produce", "produce");

    @TempDir
    Path directory;

    private ResultFile open() throws IOException {
        return new ResultFile(directory.resolve("new/raw.jsonl"));
    }

    @Test
    void completedWorkloadsAreRememberedAcrossRuns() throws IOException {
        ResultFile first = open();
        assertThat(first.isDone(PRODUCE, "braid", 1)).isFalse();
        first.addDone(PRODUCE, "braid", 1, List.of(new ResultLine("produce").put("mbPerS", 1.0)));

        ResultFile second = open();
        assertThat(second.isDone(PRODUCE, "braid", 1)).isTrue();
        assertThat(second.isDone(PRODUCE, "braid", 2)).isFalse();
        assertThat(second.isDone(PRODUCE, "kafka", 1)).isFalse();
    }

    @Test
    void machineLineIsRecordedOnce() throws IOException {
        assertThat(open().start(new ResultLine("machine"), "--seconds 5")).isEmpty();
        assertThat(open().start(new ResultLine("machine"), "--seconds 5")).isEmpty();
        assertThat(Files.readAllLines(open().path())).hasSize(1);
    }

    @Test
    void resumingWithOtherOptionsIsReported() throws IOException {
        open().start(new ResultLine("machine"), "--seconds 5");
        assertThat(open().start(new ResultLine("machine"), "--seconds 30")).contains("--seconds 5");
    }

    @Test
    void fileWithoutOptionsResumes() throws IOException {
        open().add(List.of(new ResultLine("machine")));
        assertThat(open().start(new ResultLine("machine"), "--seconds 30")).isEmpty();
        assertThat(Files.readAllLines(open().path())).hasSize(1);
    }

    @Test
    void incompleteLastLineIsDiscarded() throws IOException {
        ResultFile first = open();
        first.addDone(PRODUCE, "braid", 1, List.of());
        Files.writeString(first.path(), "{\"workload\":\"done\",\"case\":\"pro", StandardOpenOption.APPEND);

        ResultFile second = open();
        assertThat(second.isDone(PRODUCE, "braid", 1)).isTrue();
        second.addDone(PRODUCE, "kafka", 1, List.of());
        assertThat(open().isDone(PRODUCE, "kafka", 1)).isTrue();
    }

    @Test
    void anotherCommitConflictsWithTheExistingResults() throws IOException {
        ResultLine machine = new ResultLine("machine").put("Braid", "commit a").put("cores", 2);
        assertThat(open().conflict(machine)).isEmpty();
        open().start(machine, "--seconds 30");

        assertThat(open().conflict(machine)).isEmpty();
        assertThat(open().conflict(machine.put("Braid", "commit b")))
                .contains("Braid was 'commit a', but is now 'commit b'");
    }
}
