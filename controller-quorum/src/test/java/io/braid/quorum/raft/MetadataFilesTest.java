package io.braid.quorum.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MetadataFilesTest {
    /** A semicolon stands for a line feed. */
    @ParameterizedTest
    @CsvSource({
        "term=6;votedFor=2;, true",
        "term=5;votedFor=2;, true",
        "term=4;votedFor=2;, false",
        "term=6;votedFor=2,  false",
        "term=6;,            false",
        "'',                 false"
    })
    void voteWhoseRenameWasLostIsKept(String written, boolean kept, @TempDir Path directory) throws IOException {
        RaftDirectory.format(directory, 5);
        Path vote = RaftDirectory.current(directory).resolve("raft-meta");
        String before = Files.readString(vote);
        String text = written.replace(';', '\n');
        Files.writeString(vote.resolveSibling("raft-meta.tmp"), text);

        MetadataFiles.check(QuorumConfig.single(1, "127.0.0.1", 0, directory));

        assertThat(Files.readString(vote)).isEqualTo(kept ? text : before);
    }

    @Test
    void entriesOfAKilledProcessAreFlushedBeforeRatisReadsThem(@TempDir Path root) throws IOException {
        Path directory = root.resolve("metadata");
        RaftDirectory.format(directory, 1);
        Path segment = Files.writeString(RaftDirectory.current(directory).resolve("log_inprogress_0"), "RaftLog1");

        try (Recording recording = new Recording()) {
            recording.enable("jdk.FileForce").withThreshold(Duration.ZERO);
            recording.start();
            MetadataFiles.check(QuorumConfig.single(1, "127.0.0.1", 0, directory));
            recording.stop();
            recording.dump(root.resolve("fsyncs.jfr"));
        }

        assertThat(RecordingFile.readAllEvents(root.resolve("fsyncs.jfr")))
                .filteredOn(event -> event.getEventType().getName().equals("jdk.FileForce"))
                .extracting(event -> event.getString("path"))
                .contains(segment.toString());
    }
}
