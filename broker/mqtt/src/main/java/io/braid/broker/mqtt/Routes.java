package io.braid.broker.mqtt;

import io.braid.broker.config.MqttKeys;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Assigns names to topics. The empty topic stands for a rejection. Immutable. */
final class Routes {
    private record Rule(TopicFilter filter, String topic) {}

    private final List<Rule> rules;
    private final String fallback;

    Routes(List<MqttKeys.Route> routes, String fallback) {
        this.rules = routes.stream()
                .map(route -> new Rule(new TopicFilter(route.filter()), route.topic()))
                .toList();
        this.fallback = fallback;
    }

    String topicOf(String name) {
        for (Rule rule : rules) {
            if (rule.filter().matches(name)) {
                return rule.topic();
            }
        }
        return fallback;
    }

    /** Returns the topics that can have a name that matches a filter. */
    List<String> topicsOf(TopicFilter filter) {
        List<String> topics = new ArrayList<>();
        for (Rule rule : rules) {
            if (rule.filter().overlaps(filter)) {
                topics.add(rule.topic());
                if (rule.filter().covers(filter)) {
                    return distinct(topics.stream());
                }
            }
        }
        return distinct(Stream.concat(topics.stream(), Stream.of(fallback)));
    }

    List<String> topics() {
        return distinct(Stream.concat(rules.stream().map(Rule::topic), Stream.of(fallback)));
    }

    private static List<String> distinct(Stream<String> topics) {
        return topics.filter(topic -> !topic.isEmpty()).distinct().toList();
    }
}
