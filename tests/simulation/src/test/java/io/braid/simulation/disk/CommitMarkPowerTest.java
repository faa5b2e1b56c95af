package io.braid.simulation.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.log.files.CommitMark;
import io.braid.log.files.ExpectedFiles;
import java.io.IOException;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class CommitMarkPowerTest {
    @Test
    void markSurvivesAPowerFailureFiveSecondsAfterTheLastWrite() throws IOException {
        for (int seed = 0; seed < 20; seed++) {
            SimDisk disk = new SimDisk(new SplittableRandom(seed), change -> {});
            ExpectedFiles expected = new ExpectedFiles(disk.mount(), 0);
            expected.add(ExpectedFiles.Kind.LOG);
            CommitMark mark = new CommitMark(expected);
            for (int second = 0; second <= 7; second++) {
                mark.poll(Math.min(second + 1, 3), 60_000 + 1000 * second).ifPresent(Runnable::run);
            }
            assertThat(mark.poll(3, 120_000)).as("the work of an idle log").isEmpty();

            disk.losePower();

            assertThat(new CommitMark(new ExpectedFiles(disk.mount(), 0)).lsn()).isEqualTo(3);
        }
    }
}
