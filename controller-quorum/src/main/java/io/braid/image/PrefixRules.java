package io.braid.image;

import io.braid.image.acl.ResourceName;
import io.braid.image.acl.ResourceRules;
import io.braid.image.config.Configs;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The prefix rules of the cluster. A rule holds configs for all topics whose names start with a prefix. For each key,
 * the longest matching prefix that sets it wins. Rules do not apply to internal topics. Immutable, with structural
 * sharing. A topic's rules are looked up like its ACLs; see {@link ResourceRules}.
 */
public final class PrefixRules {
    public static final PrefixRules NONE = new PrefixRules(ResourceRules.empty());

    /** As in Kafka's {@code ResourceType}. */
    private static final byte TOPIC = 2;

    private final ResourceRules<Rule> rules;

    private PrefixRules(ResourceRules<Rule> rules) {
        this.rules = rules;
    }

    /** The configs for one prefix. */
    public record Rule(ResourceName pattern, Configs settings) implements ResourceRules.Element {
        public String prefix() {
            return pattern.name();
        }
    }

    /** Returns all rules that match a topic name, longest prefix first. */
    public List<Rule> of(String topic) {
        if (rules.size() == 0) {
            return List.of();
        }
        List<Rule> found = new ArrayList<>(2);
        search(topic, found::add);
        Collections.reverse(found);
        return found;
    }

    /** Returns the topic's own configs merged over those from rules. */
    public Configs settings(TopicImage topic) {
        return topic.internal() ? topic.configs() : settings(topic.name(), topic.configs());
    }

    /** Returns the given configs merged over those from the rules for a non-internal topic with this name. */
    public Configs settings(String topic, Configs own) {
        if (rules.size() == 0) {
            return own;
        }
        Configs[] ofRules = {Configs.EMPTY};
        search(topic, rule -> ofRules[0] = rule.settings().over(ofRules[0]));
        return own.over(ofRules[0]);
    }

    /** Visits the matching rules from the shortest prefix to the longest, and returns the number of table lookups. */
    int search(String topic, Consumer<Rule> found) {
        return rules.search(TOPIC, topic, rule -> {
            found.accept(rule);
            return true;
        });
    }

    public void forEach(Consumer<Rule> action) {
        rules.forEach(action);
    }

    /** Returns the sorted prefixes of the rules whose configs pass a test, omitting each prefix that another one includes. */
    public List<String> outermostPrefixes(Predicate<Configs> test) {
        Set<String> sorted = new TreeSet<>();
        rules.forEach(rule -> {
            if (test.test(rule.settings())) {
                sorted.add(rule.prefix());
            }
        });
        List<String> outermost = new ArrayList<>();
        for (String prefix : sorted) {
            if (outermost.isEmpty() || !prefix.startsWith(outermost.get(outermost.size() - 1))) {
                outermost.add(prefix);
            }
        }
        return outermost;
    }

    /** Replaces the configs for a prefix. Empty configs remove the rule. */
    PrefixRules with(String prefix, Configs settings) {
        Rule rule = new Rule(new ResourceName(TOPIC, true, prefix), settings);
        return new PrefixRules(settings.isEmpty() ? rules.without(rule) : rules.with(rule));
    }
}
