package io.braid.broker.config;

import io.braid.broker.config.value.ConfigKey;
import io.braid.image.PrefixRules;
import java.util.Optional;
import org.apache.kafka.common.config.ConfigResource;

/**
 * Converts between topic name prefixes and the resource names of their rules. A rule holds the settings for all topics
 * whose names start with a prefix. Config requests address it as a topic whose name ends in an asterisk, which is
 * illegal in real topic names. Stateless.
 */
public final class RuleName {
    private static final String STAR = "*";
    private static final String COLON = ":";

    private RuleName() {}

    /** Returns the prefix that a resource names, or empty if the resource is not a rule. */
    public static Optional<String> prefix(ConfigResource resource) {
        return resource.type() == ConfigResource.Type.TOPIC && resource.name().endsWith(STAR)
                ? Optional.of(resource.name().substring(0, resource.name().length() - 1))
                : Optional.empty();
    }

    /** Returns the name of the rule for a prefix, such as {@code devices.*}. */
    public static String of(String prefix) {
        return prefix + STAR;
    }

    /** Returns the synonym name of a value inherited from a rule, such as {@code devices.*:retention.ms}. */
    static String of(PrefixRules.Rule rule, ConfigKey<?> key) {
        return of(rule.prefix()) + COLON + key.name();
    }

    /** Returns whether a synonym with this name comes from a rule rather than from a broker. */
    public static boolean isFromRule(String synonym) {
        return synonym.contains(STAR + COLON);
    }
}
