package io.braid.cli.console;

import io.braid.protocol.text.ControlCharacters;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Prints rows in aligned columns. It holds one page of rows, and repeats the header if a later page changes the layout. Confined to one thread. */
public final class Table {
    static final int PAGE_ROWS = 500;

    /** A longer cell shifts the rest of its row, instead of widening every row. */
    private static final int MAX_WIDTH = 80;

    private static final String ABSENT = "-";
    private static final Pattern ZERO_WIDTH = Pattern.compile("[\\p{Mn}\\p{Cf}]");
    private static final Pattern DOUBLE_WIDTH = Pattern.compile(
            "[\\p{IsHan}\\x{3000}-\\x{30FF}\\x{AC00}-\\x{D7A3}\\x{FF01}-\\x{FF60}\\x{1F300}-\\x{1FAFF}]");

    private final Console console;
    private final List<Map<String, String>> rows = new ArrayList<>();
    private final Map<String, Integer> widths = new LinkedHashMap<>();
    private final Set<String> numeric = new HashSet<>();
    private String header = "";

    Table(Console console) {
        this.console = console;
    }

    /** Returns whether a person reads the output. A script may parse it even on a terminal, as under {@code ssh -t}. */
    public static boolean isWanted() {
        String setting = System.getenv().getOrDefault("BRAID_TABLES", "");
        return switch (setting) {
            case "on" -> true;
            case "off" -> false;
            case "" -> Progress.isTerminal(1) && !Boolean.getBoolean(Confirmation.SCRIPT);
            default -> throw CliException.usage("BRAID_TABLES must be on or off, not " + setting);
        };
    }

    /** Adds a row, and a column for each new field. */
    public void add(Map<String, ?> fields) {
        Map<String, String> row = new LinkedHashMap<>();
        fields.forEach((name, value) -> {
            String cell = ControlCharacters.escape(text(value)).replace("\t", "\\t");
            row.put(name, cell.isEmpty() ? ABSENT : cell);
            int known = widths.computeIfAbsent(name, added -> title(added).length());
            widths.put(name, Math.max(known, Math.min(MAX_WIDTH, width(cell))));
            if (value instanceof Number) {
                numeric.add(name);
            }
        });
        rows.add(row);
        if (rows.size() == PAGE_ROWS) {
            flush();
        }
    }

    /** Prints the remaining rows. The next row starts a new table. */
    public void end() {
        flush();
        widths.clear();
        numeric.clear();
        header = "";
    }

    private void flush() {
        String titles = line(Table::title);
        if (!titles.equals(header)) {
            header = titles;
            console.line(header);
        }
        rows.forEach(row -> console.line(line(name -> row.getOrDefault(name, ABSENT))));
        rows.clear();
    }

    private String line(UnaryOperator<String> cells) {
        StringBuilder line = new StringBuilder();
        widths.forEach((name, width) -> {
            String cell = cells.apply(name);
            String padding = " ".repeat(Math.max(0, width - width(cell)));
            line.append(numeric.contains(name) ? padding + cell : cell + padding)
                    .append("  ");
        });
        return line.toString().stripTrailing();
    }

    private static String title(String field) {
        return field.replaceAll("(?<=[a-z])(?=[A-Z])", "-").toUpperCase(Locale.ROOT);
    }

    private static String text(Object value) {
        if (value instanceof Map<?, ?> map) {
            return map.entrySet().stream().map(String::valueOf).collect(Collectors.joining(" "));
        }
        if (value instanceof Collection<?> list) {
            return list.stream().map(String::valueOf).collect(Collectors.joining(","));
        }
        return value instanceof Double number && Double.isFinite(number)
                ? BigDecimal.valueOf(number).stripTrailingZeros().toPlainString()
                : Objects.toString(value, "");
    }

    /** Returns the number of terminal columns that a cell occupies. */
    private static int width(String cell) {
        String narrow =
                DOUBLE_WIDTH.matcher(ZERO_WIDTH.matcher(cell).replaceAll("")).replaceAll("..");
        return narrow.codePointCount(0, narrow.length());
    }
}
