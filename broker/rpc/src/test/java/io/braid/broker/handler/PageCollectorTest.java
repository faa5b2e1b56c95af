package io.braid.broker.handler;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PageCollectorTest {

    private static PageCollector<String> offered(List<String> keys, String after, int size) {
        PageCollector<String> next = new PageCollector<>(after, size);
        for (String key : keys) {
            if (next.mayInclude(key.substring(0, 1))) {
                next.offer(key, key);
            }
        }
        return next;
    }

    @Test
    void pagesReturnEachEntryOnceInOrder() {
        Random random = new Random(3);
        for (int round = 0; round < 300; round++) {
            int count = random.nextInt(40);
            int size = 1 + random.nextInt(12);
            List<List<String>> positions = List.of(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
            List<String> all = new ArrayList<>(IntStream.range(0, count)
                    .mapToObj(i -> (char) ('a' + i % 5) + Integer.toString(i))
                    .toList());
            Collections.shuffle(all, random);
            all.forEach(key -> positions.get(random.nextInt(3)).add(key));

            List<String> read = new ArrayList<>();
            String after = "";
            do {
                String from = after;
                PageCollector.Page<String> page = PageCollector.join(positions.stream()
                        .map(keys -> offered(keys, from, size))
                        .toList());
                read.addAll(page.entries());
                after = page.next();
            } while (!after.isEmpty());

            assertThat(read).isEqualTo(all.stream().sorted().toList());
        }
    }
}
