package io.braid.perf.report;

import io.braid.perf.measure.Table;
import java.util.List;

/** Builds a Markdown page. Owned by one thread. */
final class Markdown {
    private final StringBuilder text = new StringBuilder();

    Markdown heading(int level, String title) {
        return line("#".repeat(level) + " " + title).line("");
    }

    Markdown paragraph(String words) {
        return line(words).line("");
    }

    Markdown list(List<String> items) {
        items.forEach(item -> line("- " + item));
        return line("");
    }

    Markdown table(Table table) {
        return table.isEmpty() ? this : paragraph(table.markdown());
    }

    Markdown code(List<String> lines) {
        lines.forEach(one -> line("    " + one));
        return lines.isEmpty() ? this : line("");
    }

    private Markdown line(String one) {
        text.append(one).append('\n');
        return this;
    }

    /** Returns the page with exactly one trailing newline. */
    String text() {
        return text.toString().stripTrailing() + "\n";
    }
}
