package io.braid.log.disk;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CheckedPropertiesTest {
    @Test
    void noFlippedBitChangesAValue(@TempDir Path directory) throws IOException {
        Path file = directory.resolve("file");
        CheckedProperties.write(file, Map.of("version", "3"));
        byte[] intact = Files.readAllBytes(file);
        for (int bit = 0; bit < 8 * intact.length; bit++) {
            byte[] corrupt = intact.clone();
            corrupt[bit / 8] ^= (byte) (1 << (bit % 8));
            Files.write(file, corrupt);
            CheckedProperties.read(file).ifPresent(read -> assertThat(read).containsEntry("version", "3"));
        }
    }

    @Test
    void noTwoCorruptBytesChangeAValue(@TempDir Path directory) throws IOException {
        Path file = directory.resolve("file");
        Map<String, String> values = Map.of("tag", "0123abcd", "version", "3");
        CheckedProperties.write(file, values);
        byte[] intact = Files.readAllBytes(file);
        for (int first = 0; first < intact.length; first++) {
            for (int second = 0; second < first; second++) {
                byte[] corrupt = intact.clone();
                corrupt[first] ^= 0x10;
                corrupt[second] ^= 0x02;
                Files.write(file, corrupt);
                CheckedProperties.read(file).ifPresent(read -> assertThat(read).containsAllEntriesOf(values));
            }
        }
    }

    @Test
    void fileWithoutChecksumIsIntact(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("file"), "version=1\nshard=0\ntag=0123abcd\n");
        assertThat(CheckedProperties.readOrEmpty(file)).containsEntry("tag", "0123abcd");
    }
}
