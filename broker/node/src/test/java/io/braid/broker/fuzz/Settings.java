package io.braid.broker.fuzz;

import io.braid.broker.config.key.GroupKeys;
import io.braid.broker.config.key.NodeKeys;
import io.braid.broker.config.key.RuleKeys;
import io.braid.broker.config.key.TopicKeys;
import io.braid.broker.config.value.ConfigKey;
import java.util.List;
import java.util.regex.Pattern;

/** Generates names and values of settings from the node's configuration tables. */
final class Settings {
    static final List<ConfigKey<?>> TOPIC = List.copyOf(TopicKeys.TABLE.keys());
    static final List<ConfigKey<?>> RULE = List.copyOf(RuleKeys.TABLE.keys());
    static final List<ConfigKey<?>> GROUP = List.copyOf(GroupKeys.TABLE.keys());

    /** Excludes the keys that name files, programs, classes or hosts, so that nothing acts on a generated one. */
    static final List<ConfigKey<?>> NODE = NodeKeys.TABLE.keys().stream()
            .filter(
                    key -> !key.name()
                            .matches(
                                    ".*(file|location|url|dirs?|cmd|class|jaas.config|listeners?|voters|overrides|host.names|reporters)"))
            .toList();

    private static final Pattern WORD = Pattern.compile("[\\w.-]+");

    private Settings() {}

    static String value(Choices choices, ConfigKey<?> key) {
        if (key.name().equals("view.of")) {
            return choices.string(Resources.VIEWED_PREFIX);
        }
        List<String> words = WORD.matcher(key.type().allowed() + " " + key.defaultText() + " true")
                .results()
                .map(word -> word.group())
                .toList();
        for (int attempt = 0; attempt < 8; attempt++) {
            String value = choices.oneIn(2) ? choices.pick(words) : Long.toString(choices.boundary(Long.SIZE));
            if (key.check(value).isEmpty()) {
                return choices.string(key.isList() && choices.oneIn(3) ? value + "," + choices.pick(words) : value);
            }
        }
        return choices.string(key.defaultText());
    }
}
