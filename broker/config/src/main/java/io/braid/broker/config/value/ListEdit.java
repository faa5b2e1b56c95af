package io.braid.broker.config.value;

import java.util.LinkedHashSet;
import java.util.Set;

/** Implements the APPEND and SUBTRACT operations of IncrementalAlterConfigs on comma-separated lists. */
public final class ListEdit {

    private ListEdit() {}

    /** Appends the elements of {@code added} that are not yet in {@code current}. */
    public static String append(String current, String added) {
        Set<String> elements = elements(current);
        elements.addAll(elements(added));
        return String.join(",", elements);
    }

    /** Removes the elements of {@code removed} from {@code current}. */
    public static String subtract(String current, String removed) {
        Set<String> elements = elements(current);
        elements.removeAll(elements(removed));
        return String.join(",", elements);
    }

    private static Set<String> elements(String list) {
        Set<String> elements = new LinkedHashSet<>();
        ConfigType.split(list).forEach(elements::add);
        return elements;
    }
}
