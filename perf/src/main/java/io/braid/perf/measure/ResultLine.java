package io.braid.perf.measure;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.util.RawValue;
import java.io.PrintWriter;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;

/**
 * One result, printed as a JSON object on one line of standard output. The parameters come first ({@code workload},
 * {@code broker}, {@code client}, settings), followed by the measurements, whose names include the unit: {@code mbPerS}
 * (10^6 bytes), {@code cpuSecondsPerGb} (broker CPU per 10^9 bytes), {@code clientCpuSecondsPerGb}, {@code p99Ms},
 * {@code rssBytes}. Owned by one thread.
 */
public class ResultLine {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final ObjectReader READER = JSON.readerFor(new TypeReference<Map<String, Object>>() {})
            .with(DeserializationFeature.USE_LONG_FOR_INTS, DeserializationFeature.FAIL_ON_TRAILING_TOKENS);

    private final Map<String, Object> members = new LinkedHashMap<>();

    /**
     * Starts a line with the fields {@code workload} and {@code at}, the current time in whole seconds.
     *
     * @param workload the name of the subcommand
     */
    public ResultLine(String workload) {
        members.put("workload", workload);
        members.put("at", Instant.now().truncatedTo(ChronoUnit.SECONDS).toString());
    }

    /** Creates a line with exactly these fields. */
    public ResultLine(Map<String, ?> fields) {
        members.putAll(fields);
    }

    public Map<String, Object> fields() {
        return Collections.unmodifiableMap(members);
    }

    public boolean has(String name) {
        return members.get(name) != null;
    }

    /** Returns a field as a string, or an empty string if it is missing. */
    public String string(String name) {
        return Objects.toString(members.get(name), "");
    }

    /** Returns a field, or NaN if it is missing or not a number. */
    public double number(String name) {
        return members.get(name) instanceof Number number ? number.doubleValue() : Double.NaN;
    }

    /**
     * Sets a field to a string, a number, a boolean or a list of them. An existing field keeps its position. A double is
     * written with at least three decimals and four significant digits, or as null if it is not finite.
     */
    public ResultLine put(String name, Object value) {
        members.put(name, value);
        return this;
    }

    /** Sets {@code records}, {@code seconds} and {@code recordsPerS}. */
    public ResultLine putRate(long records, double seconds) {
        return put("records", records).put("seconds", seconds).put("recordsPerS", records / seconds);
    }

    /** Sets a list of {@code KEY=VALUE} strings. */
    public ResultLine putPairs(String name, Map<?, ?> pairs) {
        return put(name, pairs.entrySet().stream().map(Object::toString).toList());
    }

    /** Sets all fields of a map. */
    public ResultLine putAll(Map<String, ?> values) {
        members.putAll(values);
        return this;
    }

    /** Returns the JSON text without a line break. */
    public String text() {
        Map<String, Object> rounded = new LinkedHashMap<>();
        members.forEach((name, value) -> rounded.put(name, round(value)));
        try {
            return JSON.writeValueAsString(rounded);
        } catch (JsonProcessingException e) {
            throw new IllegalStateException(e);
        }
    }

    /**
     * Parses a line that contains one JSON object.
     *
     * @return the fields in order, with integers as Long and other numbers as Double
     * @throws IllegalArgumentException if the line is not a JSON object
     */
    public static Map<String, Object> parse(String line) {
        try {
            Map<String, Object> fields = READER.readValue(line);
            if (fields == null) {
                throw new IllegalArgumentException("not a JSON object: " + line);
            }
            return fields;
        } catch (JsonProcessingException e) {
            throw new IllegalArgumentException("not a JSON object: " + line, e);
        }
    }

    /** Prints the line and flushes the writer. */
    public void print(PrintWriter out) {
        out.println(text());
        out.flush();
    }

    private static Object round(Object value) {
        if (value instanceof List<?> list) {
            return list.stream().map(ResultLine::round).toList();
        }
        return value instanceof Double number ? new RawValue(decimal(number)) : value;
    }

    private static String decimal(double value) {
        if (Double.isNaN(value) || Double.isInfinite(value)) {
            return "null";
        }
        int decimals = value == 0 || Math.abs(value) >= 1 ? 3 : 3 - (int) Math.floor(Math.log10(Math.abs(value)));
        return String.format(Locale.ROOT, "%." + Math.min(12, decimals) + "f", value);
    }
}
