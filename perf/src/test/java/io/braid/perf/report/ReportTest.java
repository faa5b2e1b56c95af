package io.braid.perf.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.perf.measure.Results;
import java.awt.image.BufferedImage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import javax.imageio.ImageIO;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Renders a small run that contains every kind of result line. */
class ReportTest {
    private static final Path LINES = Path.of("src/test/resources/report/raw.jsonl");
    private static final Path GOLDEN = Path.of("src/test/resources/report/page.md");

    @TempDir
    Path directory;

    private int report(String... arguments) {
        return new CommandLine(new ReportCommand()).execute(arguments);
    }

    /** Run with {@code -Dbraid.docs.update=true} to regenerate the golden page. */
    @Test
    void pageMatchesTheGoldenFile() throws IOException {
        assertThat(report(LINES.toString(), "--out", directory.toString())).isZero();
        String page = Files.readString(directory.resolve("README.md"));
        if (Boolean.getBoolean("braid.docs.update")) {
            Files.writeString(GOLDEN, page);
        }
        assertThat(page).isEqualTo(Files.readString(GOLDEN));
    }

    @Test
    void chartsAreRenderedWithoutADisplay() throws IOException {
        assertThat(report(LINES.toString(), "--out", directory.toString())).isZero();
        for (String name : List.of("cpu", "throughput", "memory", "restart", "latency-end-to-end", "failover")) {
            String svg = Files.readString(directory.resolve(name + ".svg"));
            assertThat(svg).startsWith("<?xml").contains("rgb(0,114,178)").contains("rgb(213,94,0)");
            BufferedImage png = ImageIO.read(directory.resolve(name + ".png").toFile());
            assertThat(IntStream.range(0, png.getWidth() * png.getHeight())
                            .map(i -> png.getRGB(i % png.getWidth(), i / png.getWidth()))
                            .distinct()
                            .count())
                    .as("colors of %s", name)
                    .isGreaterThan(10);
        }
    }

    @Test
    void pageInAnotherDirectoryLinksToTheCharts() throws IOException {
        Path page = directory.resolve("benchmarks.md");
        Path out = directory.resolve("benchmarks/2026-01-02");
        assertThat(report(LINES.toString(), "--out", out.toString(), "--page", page.toString()))
                .isZero();
        assertThat(Files.readString(page)).contains("](benchmarks/2026-01-02/memory.svg)");
        assertThat(out.resolve("memory.svg")).exists();
    }

    @Test
    void inputWithoutMeasurementsIsRejected() throws IOException {
        Path empty = Files.writeString(directory.resolve("raw.jsonl"), "{\"workload\":\"machine\",\"cores\":2}\n");
        assertThat(report(empty.toString(), "--out", directory.resolve("out").toString()))
                .isEqualTo(1);
        assertThat(directory.resolve("out")).doesNotExist();
    }

    @Test
    void invalidJsonIsReportedWithItsLineNumber() throws IOException {
        Path broken = Files.writeString(directory.resolve("raw.jsonl"), "{\"workload\":\"machine\"}\n{\"work");
        assertThat(org.assertj.core.api.Assertions.catchThrowable(() -> Results.read(broken)))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("raw.jsonl line 2");
    }

    @Test
    void manualShowsTheStoredResults() throws IOException {
        Path page = Files.createDirectory(directory.resolve("reference")).resolve("performance.md");
        Path out = directory.resolve("performance/comparison");
        assertThat(report(
                        "../docs/performance/comparison/raw.jsonl", "--out", out.toString(), "--page", page.toString()))
                .isZero();
        assertThat(Files.readString(Path.of("../docs/reference/performance.md")))
                .withFailMessage("docs/reference/performance.md is stale; run perf/publish.sh")
                .isEqualTo(Files.readString(page));
    }
}
