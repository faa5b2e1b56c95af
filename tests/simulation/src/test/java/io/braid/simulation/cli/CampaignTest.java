package io.braid.simulation.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.braid.simulation.cli.Campaign.Result;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.OptionalLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("smoke")
class CampaignTest {
    private static final String OPTIONS = "--features mixed";

    private Path file;

    @BeforeEach
    void runThreeOfFourSeeds(@TempDir Path directory) throws IOException {
        file = directory.resolve("campaign.tsv");
        Campaign campaign = Campaign.open(file, OPTIONS, OptionalLong.of(7));
        campaign.add(new Result(7, 600_000, 10, 100, 1, "", "replay 7"));
        campaign.add(new Result(10, 600_000, 20, 200, 2, "liveness", "replay 10"));
        campaign.add(new Result(8, 600_000, 30, 300, 3, "liveness", "replay 8"));
    }

    private Campaign resume() throws IOException {
        return Campaign.open(file, OPTIONS, OptionalLong.empty());
    }

    @Test
    void resumesWithTheSeedsThatHaveNoResult() throws IOException {
        Campaign campaign = resume();

        assertThat(new long[] {campaign.nextSeed(), campaign.nextSeed()}).containsExactly(9, 11);
    }

    @Test
    void reportsTotalsAndGroupsEarlierFailuresByInvariant() throws IOException {
        assertThat(resume().hasFailures()).isTrue();
        assertThat(resume().report())
                .containsExactly(
                        "3 seeds, 60 faults struck, 600 records checked, 6 excused; 6 seeds and 120 faults per CPU hour",
                        "2 violated: liveness",
                        "  replay 8",
                        "  replay 10");
    }

    @Test
    void repeatsASeedWhoseLineAKillHasCut() throws IOException {
        Files.writeString(file, "9\t12", StandardOpenOption.APPEND);

        Campaign campaign = resume();
        campaign.add(new Result(campaign.nextSeed(), 1, 0, 0, 0, "", "replay 9"));

        assertThat(resume().nextSeed()).isEqualTo(11);
    }

    @Test
    void acceptsAFileThatAnEditorHasSavedForWindows() throws IOException {
        Files.writeString(file, "\uFEFF" + Files.readString(file).replace("\n", "\r\n"));

        assertThat(resume().nextSeed()).isEqualTo(9);
    }

    @Test
    void rejectsOtherOptionsAndInvalidLinesWithoutChangingTheFile() throws IOException {
        Files.writeString(file, "notes\n", StandardOpenOption.APPEND);
        String before = Files.readString(file);

        assertThatThrownBy(() -> Campaign.open(file, "--features all", OptionalLong.empty()))
                .hasMessageContaining("use the options of its first line");
        assertThatThrownBy(this::resume).hasMessageContaining("line 5");
        assertThat(file).hasContent(before);
    }
}
