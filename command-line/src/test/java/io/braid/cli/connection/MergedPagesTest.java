package io.braid.cli.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.handler.PageCollector.Page;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

class MergedPagesTest {

    /** Returns two entries per page. A page may be empty even though more follow. */
    private static Function<String, Page<String>> place(String... entries) {
        return after -> {
            int from = after.isEmpty() ? 0 : Integer.parseInt(after);
            int to = Math.min(entries.length, from + 2);
            List<String> page = new ArrayList<>(List.of(entries).subList(from, to));
            page.removeIf(String::isEmpty);
            return new Page<>(page, to < entries.length ? Integer.toString(to) : "");
        };
    }

    @Test
    void sourcesAreMergedInOrder() {
        List<String> told = new ArrayList<>();
        MergedPages.forEach(
                List.of(place("a", "d", "", "", "e"), place(), place("b", "c", "d", "f"), place("", "", "g")),
                Comparator.naturalOrder(),
                told::add);
        assertThat(told).containsExactly("a", "b", "c", "d", "e", "f", "g");
    }
}
