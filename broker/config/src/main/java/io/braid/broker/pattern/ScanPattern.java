package io.braid.broker.pattern;

import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.internals.Topic;

/** A topic pattern that is cheap enough to match for every scanned batch. It matches no internal topic. Immutable. */
public final class ScanPattern {
    /** Limits both the characters of a pattern and the instructions of its program. */
    public static final int MAX_SIZE = 256;

    private static final Pattern LITERAL = Pattern.compile("\\^?((?:[\\w-]|\\\\[.-])*+)(.*)", Pattern.DOTALL);
    private static final Pattern MAY_OMIT_PREVIOUS = Pattern.compile("[*?{]|\\(\\?[^:]|\\\\Q");
    private static final Pattern MAY_QUOTE_PARENTHESES = Pattern.compile("\\\\[()Q\\]]|\\[[^\\]]*[()]|\\[\\^?\\]|\\[:");
    private static final List<String> INTERNAL = List.of(
            Topic.GROUP_METADATA_TOPIC_NAME, Topic.TRANSACTION_STATE_TOPIC_NAME, Topic.SHARE_GROUP_STATE_TOPIC_NAME);

    /** Starts the names of the MQTT state topics, which a permission on a prefix does not cover. */
    private static final String MQTT_STATE = "__mqtt_";

    private final ClientPattern pattern;
    private final String prefix;
    private final boolean prefixSuffices;

    private ScanPattern(ClientPattern pattern, String prefix, boolean prefixSuffices) {
        this.pattern = pattern;
        this.prefix = prefix;
        this.prefixSuffices = prefixSuffices;
    }

    /** Returns empty if the expression is invalid, too large, or selects an internal topic. */
    public static Optional<ScanPattern> of(String regex) {
        Matcher parts = LITERAL.matcher(regex);
        if (regex.length() > MAX_SIZE || !parts.matches()) {
            return Optional.empty();
        }
        ClientPattern pattern;
        try {
            pattern = ClientPattern.compile(regex);
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
        if (pattern.instructions() > MAX_SIZE
                || regex.contains(MQTT_STATE)
                || (regex.contains("__") && INTERNAL.stream().anyMatch(pattern::matches))) {
            return Optional.empty();
        }
        String rest = parts.group(2);
        String prefix = mayHaveOuterAlternatives(rest) ? "" : parts.group(1).replace("\\", "");
        if (!prefix.isEmpty() && MAY_OMIT_PREVIOUS.matcher(rest).lookingAt()) {
            prefix = prefix.substring(0, prefix.length() - 1);
        }
        return Optional.of(new ScanPattern(pattern, prefix, rest.equals(".*") || rest.equals(".*$")));
    }

    private static boolean mayHaveOuterAlternatives(String rest) {
        boolean depthUnknown = MAY_QUOTE_PARENTHESES.matcher(rest).find();
        int depth = 0;
        for (int i = 0; i < rest.length(); i++) {
            char c = rest.charAt(i);
            depth += (c == '(' ? 1 : 0) - (c == ')' ? 1 : 0);
            if (c == '|' && (depth == 0 || depthUnknown)) {
                return true;
            }
        }
        return false;
    }

    /** Returns the literal text with which every match starts. A scan requires READ on this entire prefix. */
    public String prefix() {
        return prefix;
    }

    public boolean matches(String topic) {
        return topic.startsWith(prefix)
                && (prefixSuffices || pattern.matches(topic))
                && !INTERNAL.contains(topic)
                && !topic.startsWith(MQTT_STATE);
    }
}
