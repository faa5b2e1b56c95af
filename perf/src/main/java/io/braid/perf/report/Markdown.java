package io.braid.perf.report;

import io.braid.perf.measure.Table;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** Builds a Markdown page. Owned by one thread. */
final class Markdown {
    private final List<String> paragraphs = new ArrayList<>();

    Markdown heading(int level, String title) {
        return paragraph("#".repeat(level) + " " + title);
    }

    /** Adds a paragraph, unless it is empty. */
    Markdown paragraph(String words) {
        if (!words.isEmpty()) {
            paragraphs.add(words);
        }
        return this;
    }

    Markdown list(List<String> items) {
        return lines("- ", items);
    }

    Markdown table(Table table) {
        return table.isEmpty() ? this : paragraph(table.markdown());
    }

    Markdown code(List<String> lines) {
        return lines("    ", lines);
    }

    private Markdown lines(String prefix, List<String> lines) {
        return paragraph(lines.stream().map(prefix::concat).collect(Collectors.joining("\n")));
    }

    String text() {
        return String.join("\n\n", paragraphs) + "\n";
    }
}
