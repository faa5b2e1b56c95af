package io.braid.log.keys;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeSet;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

/** All names have the same hash. */
class KeyTailTest {
    private static final Uuid TOPIC = new Uuid(1, 2);
    private static final long HASH = 7;

    private final KeyTail tail = new KeyTail(KeyTail.MIN_CAPACITY, new KeyRun.Vintage(0, 0));

    @Test
    void walksReturnTheOffsetsOfTheirNameAndPartition() throws IOException {
        Random random = new Random(1);
        Map<List<Object>, TreeSet<Long>> model = new HashMap<>();
        for (int step = 0; step < 300; step++) {
            int partition = random.nextInt(3);
            for (int left = 1 + random.nextInt(1 << random.nextInt(11)); left > 0; left--) {
                String key = random.nextInt(8) == 0 ? "rare" : "frequent";
                model.computeIfAbsent(List.of(key, partition), any -> new TreeSet<>())
                        .add(add(key, partition));
            }
            tail.publish();
            String key = random.nextBoolean() ? "rare" : "frequent";
            int read = random.nextInt(3);
            long bound = random.nextInt(tail.size() + 2);
            TreeSet<Long> all = model.getOrDefault(List.of(key, read), new TreeSet<>());
            KeyTail.Chain chain = tail.chain(TOPIC, HASH, true);

            assertThat(first(chain.ascending(name(key), Tags.tag(HASH, read), bound), Integer.MAX_VALUE))
                    .isEqualTo(List.copyOf(all.tailSet(bound)));
            assertThat(first(chain.descending(name(key), Tags.tag(HASH, read), bound), Integer.MAX_VALUE))
                    .isEqualTo(List.copyOf(all.headSet(bound, false).descendingSet()));
        }
    }

    @Test
    void pageOfAFrequentNameDoesNotBlock() throws IOException {
        for (int i = 0; i < 10 * KeyTail.MAX_INLINE_STEPS; i++) {
            add("frequent", 0);
        }
        tail.publish();
        KeyTail.Chain chain = tail.chain(TOPIC, HASH, false);

        assertThat(first(chain.ascending(name("frequent"), Tags.tag(HASH, 0), 511), 2))
                .containsExactly(511L, 512L);
        assertThat(first(chain.descending(name("frequent"), Tags.tag(HASH, 0), 513), 2))
                .containsExactly(512L, 511L);
    }

    private static byte[] name(String key) {
        return Names.of(TOPIC, Names.KEYS, key.getBytes(UTF_8));
    }

    private long add(String key, int partition) {
        byte[] data = Arrays.copyOfRange(name(key), Names.TOPIC_BYTES, name(key).length);
        long offset = tail.size();
        tail.add(tail.number(TOPIC), Tags.tag(HASH, partition), offset, new Bytes(data, data.length), data.length);
        return offset;
    }

    private static List<Long> first(Candidates walk, int count) throws IOException {
        List<Long> found = new ArrayList<>();
        for (long offset = walk.next(); offset != KeyLookup.END && found.size() < count; offset = walk.next()) {
            found.add(offset);
        }
        return found;
    }
}
