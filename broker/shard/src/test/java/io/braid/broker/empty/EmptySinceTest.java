package io.braid.broker.empty;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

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
}
