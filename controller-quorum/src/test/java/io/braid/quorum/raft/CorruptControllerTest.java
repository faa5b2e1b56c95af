package io.braid.quorum.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.braid.log.disk.DurableFiles;
import io.braid.quorum.LogReplacement;
import io.braid.quorum.QuorumController;
import io.braid.quorum.TestClusters;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(240)
@Tag("integration")
class CorruptControllerTest {
    @TempDir
    Path directory;

    private TestQuorum quorum;

    @BeforeEach
    void start() throws Exception {
        quorum = new TestQuorum(directory, 3).snapshotEvery(10).flushEvery(4).startAll();
        TestClusters.createWithOneBroker(quorum.leader().node());
    }

    @AfterEach
    void stop() {
        quorum.close();
    }

    @Test
    void controllerThatLostAnAcknowledgedEntryElectsNobodyAndRejoinsOnceTheOthersAreBack() throws Exception {
        int leader = quorum.leaderId();
        int lagging = quorum.followerId();
        int corrupt = 6 - leader - lagging;
        quorum.kill(lagging);
        quorum.createTopics(0, 3);
        long version = quorum.leader().node().image().version();
        quorum.kill(corrupt);
        quorum.kill(leader);
        Path segment = file(RaftDirectory.current(quorum.directory(corrupt)), "log_inprogress_");
        DurableFiles.truncate(segment, Files.size(segment) / 2);
        byte[] remains = Files.readAllBytes(segment);

        quorum.start(lagging);
        quorum.bootstrapTimeout(Duration.ofSeconds(4));
        assertThatThrownBy(() -> quorum.start(corrupt))
                .hasMessageContaining("the metadata log is corrupt")
                .hasMessageContaining(segment.getParent().toString());
        assertThat(quorum.get(lagging).node().leads()).isFalse();
        assertThat(segment).hasBinaryContent(remains);

        quorum.bootstrapTimeout(Duration.ofSeconds(60)).start(leader);
        QuorumController repaired = quorum.start(corrupt);
        Path kept = quorum.directory(corrupt).resolve(LogReplacement.CORRUPT);
        assertThat(kept).isNotEmptyDirectory();
        repaired.discardCorruptLog();
        awaitVoter(repaired);
        TestQuorum.await("the corrupt files remain", () -> !Files.exists(kept));
        assertThat(repaired.node().image().version()).isGreaterThan(version);

        quorum.kill(leader);
        quorum.createTopics(3, 1);
        assertThat(quorum.failed()).isEmpty();
    }

    @Test
    void replacementResumesAfterAllControllersWereKilled() throws Exception {
        quorum.createTopics(0, 3);
        int corrupt = quorum.followerId();
        quorum.kill(corrupt);
        Files.write(file(RaftDirectory.current(quorum.directory(corrupt)), "log_inprogress_"), new byte[] {1});
        quorum.start(corrupt);
        List.of(corrupt, corrupt % 3 + 1, (corrupt + 1) % 3 + 1).forEach(quorum::kill);
        // The state after a power failure before the new log was created.
        DurableFiles.deleteTree(RaftDirectory.group(quorum.directory(corrupt)));

        quorum.startAll();

        awaitVoter(quorum.get(corrupt));
        assertThat(quorum.failed()).isEmpty();
    }

    @Test
    void flipsAndTruncationsOfTheLogAndTheSnapshotAreFound() throws Exception {
        int id = quorum.leaderId();
        Path metadata = quorum.directory(id);
        Path snapshots = RaftDirectory.snapshots(metadata);
        for (int i = 0; !hasTopicFile(snapshots); i++) {
            quorum.createTopics(i, 1);
        }
        // Add committed entries that no snapshot covers.
        quorum.stop(id);
        QuorumNode node = quorum.snapshotEvery(50_000).start(id).node();
        quorum.createTopics(1_000_000, 1);
        long version = quorum.leader().node().image().version();
        TestQuorum.await("the controller lags", () -> node.image().version() >= version);
        TestQuorum.await("no backup of the current voters", () -> hasCurrentBackup(metadata));
        quorum.kill(id);
        assertThat(LogCheck.findCorruption(metadata)).isEmpty();
        Path segment = file(RaftDirectory.current(metadata), "log_inprogress_");
        List<Path> files = new ArrayList<>(List.of(segment, file(snapshots, "topics-")));
        DurableFiles.list(snapshots).stream()
                .filter(file -> file.getFileName().toString().matches("snapshot\\.\\d+_\\d+"))
                .max(Comparator.comparingLong(
                        file -> Long.parseLong(file.toString().replaceAll(".*_", ""))))
                .ifPresent(files::add);
        assertThat(files).hasSize(3);

        for (Path file : files) {
            byte[] intact = Files.readAllBytes(file);
            for (int at = 0; at < intact.length; at += 1 + intact.length / 20) {
                byte[] flipped = intact.clone();
                flipped[at] ^= 4;
                for (byte[] corrupt : List.of(flipped, Arrays.copyOf(intact, at))) {
                    Files.write(file, corrupt);
                    assertThat(LogCheck.findCorruption(metadata))
                            .as("%s at %d of %d", file, at, corrupt.length)
                            .isPresent();
                }
            }
            Files.write(file, intact);
        }

        Path voters = RaftDirectory.current(metadata).resolve("raft-meta.conf");
        String listed = Files.readString(voters, StandardCharsets.ISO_8859_1);
        Files.writeString(voters, listed.replace("127.0.0.1", "127.0.0.3"), StandardCharsets.ISO_8859_1);
        MetadataFiles.check(QuorumConfig.of(new Voter(id, 0, "127.0.0.1", 0), List.of(), metadata));
        assertThat(Files.readString(voters, StandardCharsets.ISO_8859_1))
                .contains("127.0.0.1")
                .doesNotContain("127.0.0.3");

        Path backup = metadata.resolve(RaftStateBackup.FILE);
        DurableFiles.truncate(backup, Files.readString(backup).indexOf("voters="));
        assertThat(LogCheck.findCorruption(metadata).orElseThrow()).contains(backup.toString());
        Files.delete(backup);

        // The recorded commit lags after a crash.
        MetadataFiles.writeEnd(metadata, TermIndex.valueOf(1, 0));
        assertThat(LogCheck.findCorruption(metadata)).isEmpty();
        DurableFiles.truncate(segment, Files.size(segment) - 1);
        assertThat(LogCheck.findCorruption(metadata)).contains(segment + " is truncated");
    }

    /** Each new leader lists the voters again, and the backup follows a moment later. */
    private static boolean hasCurrentBackup(Path metadata) {
        try {
            long index = LogEntryProto.parseFrom(
                            Files.readAllBytes(RaftDirectory.current(metadata).resolve("raft-meta.conf")))
                    .getIndex();
            return RaftStateBackup.read(metadata)
                    .filter(backup -> backup.voters().getIndex() == index)
                    .isPresent();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static boolean hasTopicFile(Path snapshots) throws IOException {
        return DurableFiles.list(snapshots).stream()
                .anyMatch(file -> file.getFileName().toString().matches("topics-\\w+"));
    }

    private void awaitVoter(QuorumController controller) {
        QuorumNode node = controller.node();
        assertThat(node.self().generation()).isPositive();
        TestQuorum.await(
                "the controller is not a voter",
                () -> node.voters().size() == 3
                        && node.voters().contains(node.self())
                        && node.info().commitIndex()
                                == quorum.leader().node().info().commitIndex());
    }

    private static Path file(Path directory, String prefix) throws IOException {
        return DurableFiles.list(directory).stream()
                .filter(file -> file.getFileName().toString().startsWith(prefix))
                .findFirst()
                .orElseThrow();
    }
}
