package io.braid.broker.start;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MetaPropertiesCorruptionTest {
    @TempDir
    Path directory;

    @Test
    void identitySurvivesEveryFlipAndTruncation() throws Exception {
        MetaProperties.open(directory, 7).save("some-cluster", 42);
        Path file = directory.resolve(MetaProperties.FILE_NAME);
        byte[] whole = Files.readAllBytes(file);
        for (int bit = 0; bit < whole.length * 8; bit++) {
            byte[] flipped = whole.clone();
            flipped[bit / 8] ^= (byte) (1 << bit % 8);
            Files.write(file, flipped);
            assertIdentity();
        }
        for (int size = 0; size < whole.length; size++) {
            Files.write(file, Arrays.copyOf(whole, size));
            assertIdentity();
        }
    }

    private void assertIdentity() throws Exception {
        MetaProperties read = MetaProperties.open(directory, 7);
        assertThat(read.clusterId()).contains("some-cluster");
        assertThat(read.brokerEpoch()).isEqualTo(42);
    }

    @Test
    void olderFileWithoutChecksumIsAccepted() throws Exception {
        Path file = directory.resolve(MetaProperties.FILE_NAME);
        Files.writeString(
                file, "#a comment\nversion=1\nnode.id=7\ncluster.id=c\nbroker.epoch=3\n", StandardCharsets.ISO_8859_1);

        assertThat(MetaProperties.open(directory, 7).brokerEpoch()).isEqualTo(3);
        assertThatThrownBy(() -> MetaProperties.open(directory, 8)).hasMessageContaining("belongs to node.id=7");
    }

    @Test
    void emptyFileIsRejectedWithItsName() throws Exception {
        Path file = directory.resolve(MetaProperties.FILE_NAME);
        Files.createFile(file);

        assertThatThrownBy(() -> MetaProperties.open(directory, 7)).hasMessageContaining(file.toString());
    }
}
