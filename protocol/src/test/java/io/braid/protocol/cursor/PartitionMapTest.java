package io.braid.protocol.cursor;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class PartitionMapTest {
    @Test
    void equalsATreeWithTheSameInsertions() {
        for (int seed = 0; seed < 500; seed++) {
            Random random = new Random(seed);
            Map<Integer, Long> expected = new TreeMap<>();
            PartitionMap.Builder<Long> builder = new PartitionMap.Builder<>(random.nextInt(3));
            int smallestStep = 1 - seed % 3;
            for (int left = random.nextInt(20), partition = 0; left > 0; left--) {
                long value = random.nextLong();
                expected.put(partition, value);
                builder.put(partition, value);
                partition += smallestStep + random.nextInt(1 + seed % 4);
            }
            Map<Integer, Long> map = builder.build();
            List<Map.Entry<Integer, Long>> visited = new ArrayList<>();
            map.forEach((partition, value) -> visited.add(Map.entry(partition, value)));

            assertThat(visited).as("seed " + seed).isEqualTo(List.copyOf(expected.entrySet()));
            assertThat(List.copyOf(map.entrySet())).isEqualTo(visited);
            assertThat(map).isEqualTo(expected).hasSameHashCodeAs(expected);
            for (int partition = -20; partition < 100; partition++) {
                assertThat(map.get(partition)).isEqualTo(expected.get(partition));
                assertThat(map.containsKey(partition)).isEqualTo(expected.containsKey(partition));
            }
        }
    }
}
