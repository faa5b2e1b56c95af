package io.braid.broker.node.limit;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.GeneratedPage;
import io.braid.broker.config.key.NodeKeys;
import io.braid.broker.config.value.ConfigKey;
import io.braid.broker.node.Limit;
import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Generates the table of docs/reference/resource-limits.md from the {@link Limit} annotations of the node's tests. */
class ResourceLimitsPageTest {
    private static final String PAGE = "reference/resource-limits.md";
    private static final String TABLE_HEAD =
            "| kind | what | limit | setting | beyond the limit |\n|---|---|---|---|---|\n";

    @Test
    void tableListsTheTestedLimits() throws Exception {
        String page = Files.readString(Path.of("../..", "docs", PAGE));
        assertThat(page).contains(TABLE_HEAD);
        StringBuilder text = new StringBuilder(page.substring(0, page.indexOf(TABLE_HEAD))).append(TABLE_HEAD);
        limits().stream()
                .sorted(Comparator.comparing(Limit::kind).thenComparing(Limit::of))
                .map(ResourceLimitsPageTest::row)
                .distinct()
                .forEach(text::append);

        GeneratedPage.check(PAGE, text.toString());
    }

    private static List<Limit> limits() throws IOException, ClassNotFoundException {
        List<Limit> limits = new ArrayList<>();
        Path root = Path.of("src/test/java");
        try (Stream<Path> files = Files.walk(root)) {
            for (Path source : files.filter(file -> file.toString().matches(".*(Test|Cases)\\.java"))
                    .toList()) {
                String name =
                        root.relativize(source).toString().replace(".java", "").replace('/', '.');
                for (Method method :
                        Class.forName(name, false, Limit.class.getClassLoader()).getDeclaredMethods()) {
                    limits.addAll(List.of(method.getAnnotationsByType(Limit.class)));
                }
            }
        }
        return limits;
    }

    private static String row(Limit limit) {
        String value = Long.toString(limit.value());
        String unit = limit.unit();
        if (limit.setting().isEmpty()) {
            assertThat(limit.value())
                    .as("the value of the fixed limit '%s'", limit.of())
                    .isNotNegative();
        } else {
            ConfigKey<?> key = NodeKeys.TABLE
                    .find(limit.setting())
                    .orElseThrow(() -> new AssertionError("no such setting: " + limit.setting()));
            value = limit.value() >= 0 ? value : key.defaultText();
            unit = unit.isEmpty() ? key.type().unit() : unit;
        }
        return "| %s | %s | %s | %s | %s |\n"
                .formatted(
                        limit.kind().name().toLowerCase(Locale.ROOT),
                        limit.of(),
                        amount(value, unit),
                        limit.setting().isEmpty() ? "" : "`" + limit.setting() + "`",
                        limit.error());
    }

    private static String amount(String value, String unit) {
        if (!value.matches("\\d+") || value.equals(Integer.toString(Integer.MAX_VALUE))) {
            return "none by default";
        }
        long number = Long.parseLong(value);
        if (unit.startsWith("bytes") && number > 0 && number % 1024 == 0) {
            return (number % (1 << 20) == 0 ? (number >> 20) + " MiB" : (number >> 10) + " KiB")
                    + unit.substring("bytes".length());
        }
        return String.format(Locale.ROOT, "%,d %s", number, unit).strip();
    }
}
