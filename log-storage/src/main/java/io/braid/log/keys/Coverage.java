package io.braid.log.keys;

import io.braid.log.state.StateValue;
import java.util.HashSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** The parts of a topic that an index has completely, or that a reader of the log adds to it. */
record Coverage(boolean keys, Set<String> headers) {
    static final Coverage NONE = new Coverage(false, Set.of());
    static final Coverage KEYS = new Coverage(true, Set.of());

    Coverage {
        headers = Set.copyOf(headers);
    }

    /** Returns whether it has the keys and some headers. */
    boolean covers(Set<String> wanted) {
        return keys && headers.containsAll(wanted);
    }

    Coverage within(Set<String> kept) {
        return new Coverage(keys, headers.stream().filter(kept::contains).collect(Collectors.toSet()));
    }

    /** Returns an empty value for {@link #NONE}, or else the number of headers, and the length and the chars of each. */
    StateValue encode() {
        StateValue value = keys ? new StateValue().put(headers.size()) : new StateValue();
        for (String header : new TreeSet<>(headers)) {
            value.put(header.length());
            header.chars().forEach(value::put);
        }
        return value;
    }

    static Coverage decode(StateValue value) {
        if (value.remaining() == 0) {
            return NONE;
        }
        Set<String> headers = new HashSet<>();
        for (long left = value.get(); left > 0; left--) {
            StringBuilder header = new StringBuilder();
            for (long chars = value.get(); chars > 0; chars--) {
                header.append((char) value.get());
            }
            headers.add(header.toString());
        }
        return new Coverage(true, headers);
    }
}
