package io.braid.cli.groups;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.MappingIterator;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.braid.broker.config.value.TextFile;
import io.braid.cli.connection.Chunks;
import io.braid.cli.console.CliException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.TopicPartition;

/** The offsets of one group in a file: rows of {@code [GROUP,]TOPIC,PARTITION,OFFSET}, or the JSON that {@code groups describe} and {@code groups reset} print. Immutable once read. */
final class OffsetFile {

    /** Only a group id can contain a separator or a quote. A row has one kind of separator, so {@code 1 234} is never two cells. */
    private static final List<Pattern> ROWS = List.of(row(","), row(";"), row("\t"), row(" "));

    private final Path file;
    private final String group;
    private final Map<TopicPartition, Long> offsets = new TreeMap<>(Chunks.PARTITION_ORDER);
    private int line;
    private boolean hasRowWithoutGroup;
    private boolean hasRowOfOtherGroup;

    private OffsetFile(Path file, String group) {
        this.file = file;
        this.group = group;
    }

    /** Reads a file, and skips the rows of other groups. Throws a {@link CliException} if any row is invalid, or none remains. */
    static OffsetFile read(Path file, String group) {
        OffsetFile result = new OffsetFile(file, group);
        try {
            String text = TextFile.read(file);
            if (text.stripLeading().startsWith("{") || text.stripLeading().startsWith("[")) {
                result.parseJson(text);
            } else {
                text.lines().map(String::strip).forEach(result::parseRow);
            }
        } catch (JsonProcessingException e) {
            throw CliException.usage(file + " is not valid JSON: " + e.getOriginalMessage());
        } catch (IOException e) {
            throw CliException.usage(e.getMessage());
        }
        if (result.offsets.isEmpty()) {
            throw CliException.usage(
                    file + " has no offsets for group " + group + "; rows must name this group or no group");
        }
        return result;
    }

    /** Passes the offsets to {@code some} in chunks, in partition order. */
    void forEachChunk(Consumer<Map<TopicPartition, Long>> some) {
        Chunks.forEach(offsets, some);
    }

    private static Pattern row(String separator) {
        boolean spaces = separator.equals(" ");
        String group =
                "(?:(?:\"(?<quoted>(?:[^\"]|\"\")*+)\"|(?<group>[^,;\t\"]++))" + (spaces ? "," : separator) + " *+)?";
        return Pattern.compile(group
                + String.join(
                        spaces ? " ++" : " *+" + separator + " *+", cell("topic"), cell("partition"), cell("offset"))
                + "[,; ]*+");
    }

    private static String cell(String name) {
        return "\"?(?<" + name + ">[^\\s,;\"]++)\"?";
    }

    private void parseRow(String text) {
        line++;
        if (text.matches("#.*|sep=.|[,;]*")) {
            return;
        }
        Matcher row = ROWS.stream()
                .map(pattern -> pattern.matcher(text))
                .filter(Matcher::matches)
                .findFirst()
                .orElseThrow(
                        () -> invalid(
                                "a row must be TOPIC,PARTITION,OFFSET or GROUP,TOPIC,PARTITION,OFFSET, without separators inside numbers"));
        boolean header = row.group("topic").equalsIgnoreCase("topic")
                && row.group("partition").equalsIgnoreCase("partition");
        if (!header) {
            String owner = row.group("quoted") != null
                    ? row.group("quoted").replace("\"\"", "\"")
                    : row.group("group") != null ? row.group("group").strip() : group;
            hasRowWithoutGroup |= row.group("quoted") == null && row.group("group") == null;
            hasRowOfOtherGroup |= !owner.equals(group);
            if (hasRowWithoutGroup
                    && hasRowOfOtherGroup) { // orders,0,1,234 would be skipped as a row of the group orders
                throw invalid(
                        "some rows have three columns and others four; remove separators inside numbers, or name the group in every row");
            }
            add(owner, row.group("topic"), row.group("partition"), row.group("offset"));
        }
    }

    private void parseJson(String text) throws IOException {
        try (MappingIterator<JsonNode> values =
                new ObjectMapper().readerFor(JsonNode.class).readValues(text)) {
            while (values.hasNextValue()) {
                line = values.getCurrentLocation().getLineNr();
                JsonNode value = values.nextValue();
                Iterable<JsonNode> rows = value.path("partitions").isArray() ? value.get("partitions") : List.of(value);
                if (value.has("next")) {
                    throw invalid(
                            "this is one page of an HTTP response; use the output of braid groups describe --json");
                }
                for (JsonNode row : rows) {
                    if (!row.path("committed").isNull()) {
                        add(
                                value.path("group").asText(group),
                                row.path("topic").asText(),
                                row.path("partition").asText(),
                                row.path(row.has("committed") ? "committed" : "offset")
                                        .asText());
                    }
                }
            }
        }
    }

    private void add(String owner, String topic, String partition, String offset) {
        require("topic", topic, "[\\w.-]{1,249}", "a topic name");
        require("partition", partition, "\\d{1,9}", "a partition number");
        require("offset", offset, "\\d{1,19}", "an integer of at least 0");
        long wanted = Long.parseUnsignedLong(offset);
        if (wanted < 0) {
            throw invalid("the offset " + offset + " is too large");
        }
        if (owner.equals(group)) {
            Long earlier = offsets.put(new TopicPartition(topic, Integer.parseInt(partition)), wanted);
            if (earlier != null && earlier != wanted) {
                throw invalid("partition " + partition + " of " + topic + " has the offsets " + earlier + " and "
                        + wanted + "; remove one");
            }
        }
    }

    private void require(String name, String value, String pattern, String expected) {
        if (!value.matches(pattern)) {
            throw invalid("the " + name + " must be " + expected + ", not \"" + value + "\"");
        }
    }

    private CliException invalid(String problem) {
        return CliException.usage(file + ", line " + line + ": " + problem);
    }
}
