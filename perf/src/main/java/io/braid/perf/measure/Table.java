package io.braid.perf.measure;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A table for a terminal or a Markdown page. Owned by one thread. */
public final class Table {
    private final List<List<String>> rows = new ArrayList<>();

    /** Starts with the head, which is given like a {@link #row}. */
    public Table(Object... head) {
        row(head);
    }

    /** Adds a row. A stream fills several cells, and a Double has three significant digits. */
    public Table row(Object... cells) {
        rows.add(Stream.of(cells)
                .<Object>flatMap(cell -> cell instanceof Stream<?> several ? several : Stream.of(cell))
                .map(Table::text)
                .toList());
        return this;
    }

    private static String text(Object cell) {
        if (cell instanceof Double number) {
            return number.isNaN() ? "-" : Sample.number(number);
        }
        return cell.toString().replace('\n', ' ');
    }

    public boolean isEmpty() {
        return rows.size() == 1;
    }

    /** Returns the Markdown lines, without a final line break. */
    public String markdown() {
        List<String> lines = new ArrayList<>();
        for (List<String> row : rows) {
            lines.add(
                    row.stream().map(cell -> cell.replace("|", "\\|")).collect(Collectors.joining(" | ", "| ", " |")));
        }
        lines.add(1, "|" + "---|".repeat(rows.get(0).size()));
        return String.join("\n", lines);
    }

    /** Returns lines with aligned columns, without a final line break. */
    public String aligned() {
        return rows.stream().map(this::align).collect(Collectors.joining("\n"));
    }

    private String align(List<String> row) {
        return IntStream.range(0, row.size())
                .mapToObj(column -> row.get(column)
                        + " ".repeat(width(column) - row.get(column).length()))
                .collect(Collectors.joining("   "))
                .stripTrailing();
    }

    private int width(int column) {
        return rows.stream().mapToInt(row -> row.get(column).length()).max().orElseThrow();
    }
}
