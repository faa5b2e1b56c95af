package io.braid.broker.topic;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;

class SortedNamesTest {
    private static final String[] BEGINNINGS = {
        "", "a", "devices.", "devices.eu.", "devices_", "Z-", "a.long.one.for.many."
    };

    private static String name(Random random) {
        return BEGINNINGS[random.nextInt(BEGINNINGS.length)] + random.nextInt(1 << random.nextInt(1, 20));
    }

    @Property(tries = 30)
    void agreesWithASortedSetThroughChanges(@ForAll long seed) {
        Random random = new Random(seed);
        TreeSet<String> model = new TreeSet<>();
        for (int i = random.nextInt(5000); i > 0; i--) {
            model.add(name(random));
        }
        SortedNames names = SortedNames.of(shuffled(model, random));
        assertThat(names).isEqualTo(List.copyOf(model));

        for (int round = 0; round < 10; round++) {
            List<String> before = new ArrayList<>(model);
            List<String> removed = some(before, random);
            List<String> added = new ArrayList<>(some(removed, random)); // recreated under the same names
            for (int i = random.nextInt(3) * random.nextInt(1500); i > 0; i--) {
                added.add(name(random));
            }
            removed.forEach(model::remove);
            model.addAll(added);

            SortedNames changed = names.with(removed, added);

            assertThat(changed).isEqualTo(List.copyOf(model));
            assertThat(names).isEqualTo(before);
            String prefix = BEGINNINGS[random.nextInt(BEGINNINGS.length)];
            String first = name(random);
            assertThat(changed.from(prefix, first))
                    .isEqualTo(model.tailSet(first).stream()
                            .filter(name -> name.startsWith(prefix))
                            .toList());
            names = changed;
        }
    }

    private static String[] shuffled(Set<String> names, Random random) {
        List<String> list = new ArrayList<>(names);
        Collections.shuffle(list, random);
        return list.toArray(String[]::new);
    }

    /** Returns none, a few, or half of the names. */
    private static List<String> some(List<String> names, Random random) {
        int oneIn = new int[] {Integer.MAX_VALUE, 500, 2}[random.nextInt(3)];
        return names.stream().filter(name -> random.nextInt(oneIn) == 0).toList();
    }

    @Test
    void namesThatAreNotAsciiAreSortedToo() {
        String[] names = new String[1000];
        Arrays.setAll(names, i -> "t" + (char) (i * 31 % 1000) + i);
        String[] sorted = names.clone();
        Arrays.sort(sorted);

        NameSort.sort(names);

        assertThat(names).containsExactly(sorted);
    }
}
