package io.braid.protocol.json;

import java.util.AbstractMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Named values in order: a JSON object or a line of output. A value may be null. Confined to one thread. */
public final class Fields extends AbstractMap<String, Object> {
    private final Map<String, Object> values = new LinkedHashMap<>();

    public static Fields of(String name, Object value) {
        return new Fields().with(name, value);
    }

    /** Adds a field, and returns this object. An empty {@link Optional} omits the field. */
    public Fields with(String name, Object value) {
        if (value instanceof Optional<?> optional) {
            optional.ifPresent(present -> put(name, present));
        } else {
            put(name, value);
        }
        return this;
    }

    public Fields withIf(boolean condition, String name, Object value) {
        return condition ? with(name, value) : this;
    }

    /** Adds a number unless it is negative, which stands for unknown. */
    public Fields withKnown(String name, long value) {
        return withIf(value >= 0, name, value);
    }

    public Fields withNonEmpty(String name, String value) {
        return withIf(!value.isEmpty(), name, value);
    }

    public Fields withAll(Map<String, ?> more) {
        putAll(more);
        return this;
    }

    @Override
    public Object put(String name, Object value) {
        return values.put(name, value);
    }

    @Override
    public Set<Map.Entry<String, Object>> entrySet() {
        return values.entrySet();
    }

    /** Formats fields as {@code name=value} pairs. Lists have commas, and {@code -} stands for null or an empty list. */
    public static String text(Map<String, ?> fields) {
        return fields.entrySet().stream()
                .map(field -> field.getKey() + "=" + plain(field.getValue()))
                .collect(Collectors.joining(" "));
    }

    private static String plain(Object value) {
        if (value instanceof List<?> list) {
            return list.isEmpty() ? "-" : list.stream().map(String::valueOf).collect(Collectors.joining(","));
        }
        return Objects.toString(value, "-");
    }
}
