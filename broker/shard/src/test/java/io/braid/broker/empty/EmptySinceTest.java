package io.braid.broker.empty;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.Random;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EmptySinceTest {

    @Test
    void behavesLikeAMap() {
        Random random = new Random(5);
        EmptySince table = new EmptySince();
        Map<Long, Long> map = new HashMap<>();
        for (int i = 0; i < 100_000; i++) {
            long key = EmptySince.key(new Uuid(1, random.nextInt(30_000)), random.nextInt(2), 0);
            if (random.nextInt(10) == 0) {
                table.restart(key, i);
                map.replace(key, (long) i);
            } else {
                table.put(key, i);
                map.put(key, (long) i);
            }
        }
        assertThat(table.size()).isEqualTo(map.size());
        map.forEach((key, since) -> assertThat(table.get(key)).isEqualTo(since));
    }

    @Test
    void writeChangesTheKey() {
        Uuid topic = Uuid.randomUuid();
        EmptySince table = new EmptySince();
        table.put(EmptySince.key(topic, 1, 10), 5);

        assertThat(table.get(EmptySince.key(topic, 1, 10))).isEqualTo(5);
        assertThat(table.get(EmptySince.key(topic, 1, 11))).isEqualTo(EmptySince.NOT_SEEN);
        assertThat(table.get(EmptySince.key(topic, 2, 10))).isEqualTo(EmptySince.NOT_SEEN);
    }

    @Test
    void fileKeepsAgesUnlessItIsCorrupt(@TempDir Path dir) throws IOException {
        EmptySince table = new EmptySince();
        table.put(7, 100);
        new EmptySinceFile(dir).save(table, 116);
        byte[] bytes = Files.readAllBytes(dir.resolve("empty-topics"));
        assertThat(HexFormat.of().formatHex(bytes))
                .isEqualTo("00000001" + "00000001" + "0000000000000007" + "0000000000000010" + "012b4429");
        assertThat(new EmptySinceFile(dir).read(1, 0).get(7)).isEqualTo(-16);
        assertThat(new EmptySinceFile(dir).read(0, 0).size()).isZero();

        bytes[17] = 1;
        Files.write(dir.resolve("empty-topics"), bytes);
        assertThat(new EmptySinceFile(dir).read(1, 0).size()).isZero();
    }
}
