package io.braid.cli.transcript;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.braid.broker.BraidNode;
import io.braid.broker.config.NodeConfig;
import io.braid.cli.CommandLineRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.awaitility.core.ConditionTimeoutException;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Replays the commands and HTTP requests of every release in the upgrade guide, and checks the {@link Compatibility} of their output.
 *
 * <p>To add a release, copy the latest file in {@code src/test/transcripts}, append {@linkplain Step steps} for the new features,
 * and run this test with {@code -Dbraid.record.VERSION=DIRECTORY}, which names the unpacked release. Never edit recorded output.
 * Describe a deliberate change in the changelog, and add it to {@link #CHANGES} or {@link #REMOVED}.
 */
@Timeout(600)
class TranscriptsTest {
    private static final String ANY_ID = "0kT3cW1bRkq0m1m2mA9q7g";

    /** A deliberate change to the recorded lines of some releases. Both are selected by regular expressions. */
    private record Change(String releases, String recorded, String current) {}

    private static final List<Change> CHANGES = List.of(
            new Change("0.2.0", "(ETag: \"\\d+)\"", "$1@" + ANY_ID + "\""),
            new Change("0.2.0", "^deleted alice$", "{\"user\":\"alice\",\"outcome\":\"deleted\"}"));

    /** The recorded lines that no longer appear, on purpose. */
    private static final List<String> REMOVED = List.of("braid_transaction_commit_replica_shortfall gauge");

    static Stream<String> releases() throws IOException {
        return Pattern.compile("(?m)^\\| (\\d+\\.\\d+\\.\\d+) \\|")
                .matcher(Files.readString(Path.of("../docs/guides/upgrade.md")))
                .results()
                .map(row -> row.group(1));
    }

    @ParameterizedTest
    @MethodSource("releases")
    void programsWrittenForAReleaseStillWork(String release, @TempDir Path directory) throws Exception {
        Path transcript = Path.of("src/test/transcripts", release + ".txt");
        String unpacked = System.getProperty("braid.record." + release);
        if (unpacked != null) {
            Recorder.record(Path.of(unpacked), transcript, directory.resolve("recording"));
        }
        List<Step> steps = Step.read(transcript);
        List<String> differences = new ArrayList<>();

        try (BraidNode node = BraidNode.start(NodeConfig.parse(Session.prepareNode(steps.get(0), directory)))) {
            Session session = new Session(directory, node.readyLine(0), CommandLineRun::withInput);
            for (Step step : steps) {
                // Only the first difference is worth a timeout.
                replay(session, withChanges(release, step), step.isQuery() && differences.isEmpty())
                        .ifPresent(difference -> differences.add(step.request() + "\n    " + difference));
            }
        }

        assertThat(differences)
                .withFailMessage("incompatible with %s:%n%s", transcript, String.join("\n", differences))
                .isEmpty();
    }

    private static Step withChanges(String release, Step step) {
        List<String> output = new ArrayList<>(step.output());
        CHANGES.stream()
                .filter(change -> release.matches(change.releases()))
                .forEach(change -> output.replaceAll(line -> line.replaceAll(change.recorded(), change.current())));
        output.removeAll(REMOVED);
        return step.withOutput(output);
    }

    private static Optional<String> replay(Session session, Step step, boolean retry) throws Exception {
        Optional<String> difference = Compatibility.difference(step, session.run(step));
        if (difference.isEmpty() || !retry) {
            return difference;
        }
        try {
            return await().atMost(Duration.ofSeconds(30))
                    .pollInSameThread()
                    .until(() -> replay(session, step, false), Optional::isEmpty);
        } catch (ConditionTimeoutException e) {
            return replay(session, step, false);
        }
    }
}
