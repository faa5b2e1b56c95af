package io.braid.broker.config.value;

import io.braid.image.SchemaTable;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The subject name strategy of a topic's serializers. It selects the subjects that validation accepts besides the topic's
 * own. Event loops cannot parse schemas, so record names are recognized by their form: only the title of a JSON Schema
 * can contain a hyphen.
 */
public enum SubjectStrategy {
    TOPIC_NAME("TopicNameStrategy"),
    RECORD_NAME("RecordNameStrategy"),
    TOPIC_RECORD_NAME("TopicRecordNameStrategy");

    private static final Pattern TITLE = Pattern.compile("\"title\":\"([^\"]*+)\"");

    private final String label;

    SubjectStrategy(String label) {
        this.label = label;
    }

    public String label() {
        return label;
    }

    /** Looks up a strategy by its class name in Confluent's serializers, with or without the package. */
    public static Optional<SubjectStrategy> named(String name) {
        String simple = name.trim().replace("io.confluent.kafka.serializers.subject.", "");
        return Stream.of(values())
                .filter(strategy -> strategy.label.equalsIgnoreCase(simple))
                .findFirst();
    }

    /** Returns whether a schema is a live version of one of the topic's record subjects. */
    public boolean admits(SchemaTable table, String topic, int id) {
        if (this == TOPIC_NAME) {
            return false;
        }
        Predicate<String> registered = name -> table.subject(this == RECORD_NAME ? name : topic + "-" + name)
                .filter(subject -> subject.hasLiveId(id) && !isTopicSubject(subject.name()))
                .isPresent();
        // Any usage reveals the record name, so the search ends early even if many topics share the schema.
        return table.anyUsage(
                        id,
                        usage -> registered.test(
                                usage.subject().substring(usage.subject().lastIndexOf('-') + 1)))
                || table.byId(id).filter(schema -> schema.format().equals("JSON")).stream()
                        .flatMap(schema -> TITLE.matcher(schema.text()).results())
                        .anyMatch(title -> registered.test(title.group(1)));
    }

    /** Returns whether a subject has the form of {@link #TOPIC_NAME}. */
    public static boolean isTopicSubject(String subject) {
        return subject.endsWith("-key") || subject.endsWith("-value");
    }
}
