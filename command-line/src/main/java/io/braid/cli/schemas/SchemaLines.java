package io.braid.cli.schemas;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.util.DefaultPrettyPrinter;
import com.fasterxml.jackson.core.util.Separators;
import com.fasterxml.jackson.databind.JsonNode;
import io.braid.protocol.json.Fields;
import java.io.IOException;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.List;

/** Formats the registry's schemas for reading and comparing. */
final class SchemaLines {
    /** Larger changes are shown as one replacement, because the table of a comparison is quadratic. */
    private static final long MAX_TABLE_CELLS = 4_000_000;

    private SchemaLines() {}

    static String type(JsonNode schema) {
        return schema.path("schemaType").asText("AVRO");
    }

    static Fields summary(JsonNode schema) {
        return new Fields()
                .withNonEmpty("subject", schema.path("subject").asText())
                .withKnown("version", schema.path("version").asInt(-1))
                .with("id", schema.path("id").asInt())
                .with("type", type(schema))
                .withIf(schema.path("deleted").asBoolean(), "deleted", true);
    }

    static List<String> references(JsonNode schema) {
        return schema.path("references")
                .valueStream()
                .map(to -> "reference " + to.path("name").asText() + "="
                        + to.path("subject").asText() + ":" + to.path("version"))
                .toList();
    }

    /** Returns the lines of the text. Indents JSON, which the registry stores on one line. */
    static List<String> text(JsonNode schema) {
        String text = schema.path("schema").asText();
        JsonFactory factory = new JsonFactory();
        StringWriter indented = new StringWriter();
        try (JsonParser in = factory.createParser(text);
                JsonGenerator out = factory.createGenerator(indented)) {
            out.setPrettyPrinter(new DefaultPrettyPrinter(
                    Separators.createDefaultInstance().withObjectFieldValueSpacing(Separators.Spacing.AFTER)));
            while (in.nextToken() != null) {
                out.copyCurrentEventExact(in);
            }
        } catch (IOException notJson) {
            return text.replace("\t", "  ").lines().toList();
        }
        return indented.toString().lines().toList();
    }

    /** Merges two texts along their longest common subsequence, and starts each line with '-', '+' or a space. */
    static List<String> diff(List<String> before, List<String> after) {
        int shorter = Math.min(before.size(), after.size());
        int head = 0;
        while (head < shorter && before.get(head).equals(after.get(head))) {
            head++;
        }
        int tail = 0;
        while (head + tail < shorter
                && before.get(before.size() - 1 - tail).equals(after.get(after.size() - 1 - tail))) {
            tail++;
        }
        List<String> lines = new ArrayList<>();
        before.subList(0, head).forEach(line -> lines.add(" " + line));
        merge(before.subList(head, before.size() - tail), after.subList(head, after.size() - tail), lines);
        before.subList(before.size() - tail, before.size()).forEach(line -> lines.add(" " + line));
        return lines;
    }

    private static void merge(List<String> before, List<String> after, List<String> lines) {
        int i = 0;
        int j = 0;
        if ((long) before.size() * after.size() <= MAX_TABLE_CELLS) {
            int[][] common = commonLengths(before, after);
            while (i < before.size() && j < after.size()) {
                if (before.get(i).equals(after.get(j))) {
                    lines.add(" " + before.get(i++));
                    j++;
                } else {
                    lines.add(common[i + 1][j] >= common[i][j + 1] ? "-" + before.get(i++) : "+" + after.get(j++));
                }
            }
        }
        before.stream().skip(i).forEach(line -> lines.add("-" + line));
        after.stream().skip(j).forEach(line -> lines.add("+" + line));
    }

    /** Returns the length of the longest common subsequence for each pair of suffixes. */
    private static int[][] commonLengths(List<String> before, List<String> after) {
        int[][] common = new int[before.size() + 1][after.size() + 1];
        for (int i = before.size() - 1; i >= 0; i--) {
            for (int j = after.size() - 1; j >= 0; j--) {
                common[i][j] = before.get(i).equals(after.get(j))
                        ? common[i + 1][j + 1] + 1
                        : Math.max(common[i + 1][j], common[i][j + 1]);
            }
        }
        return common;
    }
}
