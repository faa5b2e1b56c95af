package io.braid.log.keys;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.braid.log.state.WouldBlockException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TailNamesTest {
    private static final List<Uuid> TOPICS = List.of(new Uuid(9, 1), new Uuid(2, 2), new Uuid(5, 3));

    private final KeyTail tail = new KeyTail(KeyTail.MIN_CAPACITY, new KeyRun.Vintage(0, 0));

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void listingsBetweenWritesMatchASortedSet(long seed) throws IOException {
        Random random = new Random(seed);
        List<TreeSet<String>> model = List.of(new TreeSet<>(), new TreeSet<>(), new TreeSet<>());
        for (int step = 0; step < 200; step++) {
            for (int left = step % 25 == 0 ? 4_000 : random.nextInt(4); left > 0; left--) {
                int topic = random.nextInt(TOPICS.size());
                String key = Integer.toString(random.nextInt(1 << random.nextInt(24)), 4);
                add(topic, key);
                model.get(topic).add(key);
            }
            tail.publish();
            int topic = random.nextInt(TOPICS.size());
            String prefix = "1203".substring(0, random.nextInt(4));
            String from = Integer.toString(random.nextInt(100), 4);

            assertThat(list(topic, prefix, from, true))
                    .isEqualTo(model.get(topic).tailSet(from).stream()
                            .filter(key -> key.startsWith(prefix))
                            .toList());
        }
    }

    @Test
    void repeatedListingsOfALargeTailNoLongerBlock() throws IOException {
        for (int i = 0; i < 2 * KeyTail.MAX_INLINE_STEPS; i++) {
            add(0, "k" + i);
        }
        tail.publish();
        assertThatThrownBy(() -> list(0, "k9999", "", false)).isInstanceOf(WouldBlockException.class);

        for (int i = 0; i < 10; i++) {
            assertThat(list(0, "k9999", "", true)).containsExactly("k9999");
        }
        add(0, "k9999x");
        tail.publish();

        assertThat(list(0, "k9999", "", false)).containsExactly("k9999", "k9999x");
    }

    private static byte[] name(int topic, String key) {
        return Names.of(TOPICS.get(topic), Names.KEYS, key.getBytes(UTF_8));
    }

    private void add(int topic, String key) {
        byte[] name = name(topic, key);
        byte[] data = Arrays.copyOfRange(name, Names.TOPIC_BYTES, name.length);
        long tag = Tags.tag(key.hashCode() & Integer.MAX_VALUE, 0);
        tail.add(tail.number(TOPICS.get(topic)), tag, tail.size(), new Bytes(data, data.length), data.length);
    }

    private List<String> list(int topic, String prefix, String from, boolean mayBlock) throws IOException {
        NameMerge names = new NameMerge(List.of(), List.of(tail), name(topic, prefix), name(topic, from), mayBlock);
        List<String> keys = new ArrayList<>();
        for (byte[] name = names.next(); name != null; name = names.next()) {
            keys.add(new String(name, Names.TERM_AT, name.length - Names.TERM_AT, UTF_8));
        }
        return keys;
    }
}
