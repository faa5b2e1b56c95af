package io.braid.broker.mqtt;

import io.braid.broker.config.key.MqttKeys;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Assigns names to topics. The empty topic stands for a rejection. Immutable. */
record NameRoutes(List<Rule> rules, String fallback) {
    record Rule(TopicFilter filter, String topic) {}

    static NameRoutes of(List<MqttKeys.Route> routes, String fallback) {
        return new NameRoutes(
                routes.stream()
                        .map(route -> new Rule(new TopicFilter(route.filter()), route.topic()))
                        .toList(),
                fallback);
    }

    static NameRoutes of(StoredRoutes stored) {
        return new NameRoutes(
                stored.rules().stream()
                        .map(rule -> new Rule(new TopicFilter(rule.filter()), rule.topic()))
                        .toList(),
                stored.fallback());
    }

    StoredRoutes toStored(long untilMs) {
        return new StoredRoutes(
                rules.stream()
                        .map(rule -> new StoredRule(rule.filter().text(), rule.topic()))
                        .toList(),
                fallback,
                untilMs);
    }

    String topicOf(String name) {
        for (Rule rule : rules) {
            if (rule.filter().matches(name)) {
                return rule.topic();
            }
        }
        return fallback;
    }

    /** Returns the part of these routes that can apply to the names of a filter. */
    NameRoutes within(TopicFilter filter) {
        List<Rule> kept = new ArrayList<>();
        for (Rule rule : rules) {
            if (rule.filter().covers(filter)) {
                return new NameRoutes(List.copyOf(kept), rule.topic());
            } else if (rule.filter().overlaps(filter)) {
                kept.add(rule);
            }
        }
        return kept.size() == rules.size() ? this : new NameRoutes(List.copyOf(kept), fallback);
    }

    List<String> topics() {
        return Stream.concat(rules.stream().map(Rule::topic), Stream.of(fallback))
                .filter(topic -> !topic.isEmpty())
                .distinct()
                .toList();
    }
}
