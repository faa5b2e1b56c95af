package io.braid.broker.config;

import io.braid.image.PrefixRules;
import java.util.Optional;
import org.apache.kafka.common.config.ConfigResource;

/** How requests for configs name a rule: as a topic whose name ends in a star, which no topic's does. Stateless. */
public final class RuleName {
    private static final String STAR = "*";
    private static final String COLON = ":";

    private RuleName() {}

    /** The prefix that a resource stands for; empty if it is no rule. */
    public static Optional<String> prefix(ConfigResource resource) {
        return resource.type() == ConfigResource.Type.TOPIC && resource.name().endsWith(STAR)
                ? Optional.of(resource.name().substring(0, resource.name().length() - 1))
                : Optional.empty();
    }

    /** The name of the rule for a prefix: {@code devices.*}. */
    public static String of(String prefix) {
        return prefix + STAR;
    }

    /** How a topic's settings name one that a rule gives: {@code devices.*:retention.ms}. */
    static String of(PrefixRules.Rule rule, ConfigKey<?> key) {
        return of(rule.prefix()) + COLON + key.name();
    }

    /** Whether a value's synonym of this name is what a rule says, not a broker. */
    public static boolean isOfRule(String synonym) {
        return synonym.contains(STAR + COLON);
    }
}
