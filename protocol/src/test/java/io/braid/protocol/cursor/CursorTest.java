package io.braid.protocol.cursor;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CursorTest {
    private static final String PACKED = "AqAW0FIAAAAAAAAAAAAAAAAAAAABGR4AoQKk5kagH6AfoB-gH6AfoB-gH6AfoB8HAgDHAQYAYxs";

    @Test
    void storedPackedCursorKeepsItsMeaning() {
        Map<Integer, Long> offsets = new HashMap<>();
        Map<Integer, Integer> epochs = new HashMap<>();
        for (int partition = 0; partition < 300; partition++) {
            offsets.put(partition, partition < 290 ? 7L : 1000L * partition);
            epochs.put(partition, partition / 200);
        }

        assertThat(Cursor.parse(PACKED, new byte[] {1}))
                .isEqualTo(new Cursor(Uuid.ONE_UUID, offsets, epochs, new KeyTrail(true, true, false, 3)));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 255, 256, 1024})
    void textRoundTripsAndFitsInAUrl(int partitions) {
        Random random = new Random(partitions);
        Map<Integer, Long> offsets = new HashMap<>();
        Map<Integer, Integer> epochs = new HashMap<>();
        for (int partition = 0; partition < partitions; partition++) {
            offsets.put(partition, 1_000_000_000L + random.nextInt(1_000_000));
            epochs.put(partition, random.nextInt(20));
        }
        Cursor cursor = new Cursor(Uuid.ONE_UUID, offsets, epochs, new KeyTrail(true, true, false, 3));
        byte[] key = {1};

        assertThat(Cursor.parse(cursor.toText(key), key)).isEqualTo(cursor);
        assertThat(cursor.toText(key)).hasSizeLessThan(7000);
    }
}
