package io.braid.cli.erase;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.text.Normalizer;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * Reads keys from lines, from a column of a spreadsheet's export, or from a JSON array. A misread key would survive its
 * erasure unnoticed, so ambiguous text is an {@link IllegalArgumentException}. Pure.
 */
final class KeyFile {
    private static final String EXACT = "add --exact if each line is exactly one key";
    private static final String BLANK = "[\\h\\s\\u200B\\uFEFF]";
    private static final Pattern PADDING = Pattern.compile("^" + BLANK + "++|(?<!" + BLANK + ")" + BLANK + "++$");
    private static final Pattern SEPARATOR_HINT = Pattern.compile("\\Asep=.(?=[\r\n])");
    private static final Pattern ROUNDED = Pattern.compile("\\d(?:[.,]\\d+)?[Ee]\\+\\d+");
    private static final Pattern OTHER_QUOTES = Pattern.compile("['\"\u2018\u201C\u201E].*");

    private record Row(int line, List<String> cells) {
        String cell(int index) {
            return index < cells.size() ? cells.get(index) : "";
        }
    }

    private KeyFile() {}

    /** Returns the lines unchanged, without the empty ones. */
    static List<String> exact(String text) {
        requireText(text);
        return text.lines().filter(line -> !line.isEmpty()).toList();
    }

    /** Reads a JSON array, or a single column. */
    static List<String> list(String text) {
        if (text.stripLeading().startsWith("[")) {
            return array(text);
        }
        List<Row> rows = rows(text, ",;\t|");
        for (Row row : rows) {
            if (row.cells().stream().skip(1).anyMatch(cell -> !cell.isEmpty())) {
                throw new IllegalArgumentException(
                        "line " + row.line() + " has several columns; select one with --column, or " + EXACT);
            }
        }
        return keys(rows, 0);
    }

    /** Reads the column below a header, which title rows may precede. */
    static List<String> column(String text, String header) {
        for (String separator : List.of(",", ";", "\t", "|")) {
            List<Row> rows = rows(text, separator);
            for (int at = 0; at < rows.size(); at++) {
                List<String> names = rows.get(at).cells();
                int[] found = IntStream.range(0, names.size())
                        .filter(index -> names.get(index).equalsIgnoreCase(header))
                        .toArray();
                if (found.length > 1) {
                    throw new IllegalArgumentException("several columns have the header " + header + "; rename one");
                }
                if (found.length == 1) {
                    List<Row> below = rows.subList(at + 1, rows.size());
                    below.forEach(row -> requireWidth(row, names.size()));
                    return keys(
                            below.stream()
                                    .filter(row -> !row.cells().equals(names))
                                    .toList(),
                            found[0]);
                }
            }
        }
        throw new IllegalArgumentException(
                "no column has the header " + header + "; add a header line, and pass its name to --column");
    }

    private static void requireWidth(Row row, int columns) {
        if (row.cells().stream().skip(columns).anyMatch(cell -> !cell.isEmpty())) {
            throw new IllegalArgumentException("line " + row.line()
                    + " has more columns than the header; quote the values that contain a separator");
        }
    }

    private static List<String> keys(List<Row> rows, int column) {
        for (Row row : rows) {
            String key = row.cell(column);
            if (ROUNDED.matcher(key).matches()) {
                throw new IllegalArgumentException("line " + row.line()
                        + " has a number that a spreadsheet has rounded; export the column as text, or " + EXACT);
            }
            if (!Normalizer.isNormalized(key, Normalizer.Form.NFC)) {
                throw new IllegalArgumentException("line " + row.line()
                        + " has a decomposed character, which would not match its usual form; convert the file to Unicode NFC, or "
                        + EXACT);
            }
            if (OTHER_QUOTES.matcher(key).matches() || key.lines().count() > 1) {
                throw new IllegalArgumentException("line " + row.line()
                        + " has a quotation mark that may not belong to the key; remove it, or " + EXACT);
            }
        }
        return rows.stream()
                .map(row -> row.cell(column))
                .filter(key -> !key.isEmpty())
                .toList();
    }

    /** Splits CSV as in RFC 4180. Also accepts {@code ="007"}, with which exports preserve leading zeros. */
    private static List<Row> rows(String text, String separators) {
        requireText(text);
        Matcher cell = Pattern.compile("\\G(?: *+=?\"((?:[^\"]++|\"\")*+)\" *+|([^\r\n" + separators + "]*+))(?:(["
                        + separators + "])|\r\n?|\n|\\z)")
                .matcher(SEPARATOR_HINT.matcher(text).replaceFirst(""));
        List<Row> rows = new ArrayList<>();
        List<String> cells = new ArrayList<>();
        for (int line = 1;
                cell.find();
                line += (int) (cell.group() + ".").lines().count() - 1) {
            cells.add(PADDING.matcher(cell.group(1) != null ? cell.group(1).replace("\"\"", "\"") : cell.group(2))
                    .replaceAll(""));
            if (cell.group(3) == null) {
                rows.add(new Row(line, List.copyOf(cells)));
                cells.clear();
            }
        }
        return rows;
    }

    private static void requireText(String text) {
        if (text.indexOf('\0') >= 0) {
            throw new IllegalArgumentException(
                    "the file is binary, or UTF-16 without a byte order mark; save it as UTF-8 text or CSV");
        }
    }

    private static List<String> array(String text) {
        String problem =
                "the file starts with [ but is not a JSON array of strings or integers; correct it, or " + EXACT;
        List<String> keys = new ArrayList<>();
        try (JsonParser in = new JsonFactory().createParser(text)) {
            in.nextToken();
            while (in.nextToken() == JsonToken.VALUE_STRING || in.hasToken(JsonToken.VALUE_NUMBER_INT)) {
                if (!StandardCharsets.UTF_8.newEncoder().canEncode(in.getText())) {
                    throw new IllegalArgumentException("key " + (keys.size() + 1)
                            + " has an unpaired surrogate, such as half an emoji; correct it");
                }
                keys.add(in.getText());
            }
            if (!in.hasToken(JsonToken.END_ARRAY) || in.nextToken() != null) {
                throw new IllegalArgumentException(problem);
            }
            return keys;
        } catch (IOException e) {
            throw new IllegalArgumentException(problem, e);
        }
    }
}
