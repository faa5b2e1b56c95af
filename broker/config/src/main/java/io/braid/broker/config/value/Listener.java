package io.braid.broker.config.value;

import java.util.Locale;
import java.util.Objects;

/**
 * A named address that Kafka clients connect to. Immutable.
 *
 * @param name the name in upper case, such as {@code PLAINTEXT}
 */
public record Listener(String name, HostPort address) {

    public Listener {
        Objects.requireNonNull(name);
        Objects.requireNonNull(address);
        if (!name.matches("[A-Z0-9_.-]{1,64}")) {
            throw new IllegalArgumentException("invalid listener name: " + name);
        }
    }

    /**
     * Parses {@code NAME://host:port}.
     *
     * @throws IllegalArgumentException if the value is malformed
     */
    public static Listener parse(String text) {
        int end = text.indexOf("://");
        if (end <= 0) {
            throw new IllegalArgumentException("missing NAME:// in " + text);
        }
        return new Listener(text.substring(0, end).toUpperCase(Locale.ROOT), HostPort.parse(text.substring(end + 3)));
    }

    @Override
    public String toString() {
        return name + "://" + address;
    }
}
