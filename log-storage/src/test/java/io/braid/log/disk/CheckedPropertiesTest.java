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
}
