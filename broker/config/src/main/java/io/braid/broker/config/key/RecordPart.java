package io.braid.broker.config.key;

import static io.braid.broker.config.value.ConfigKey.key;

import io.braid.broker.config.value.ConfigKey;
import io.braid.broker.config.value.ConfigType;
import io.braid.broker.config.value.SchemaValidation;
import io.braid.broker.config.value.SubjectStrategy;
import io.braid.image.ClusterImage;
import io.braid.image.config.Configs;
import java.util.Map;
import java.util.Optional;

/** The key or the value of a record, with the topic keys that select its subject and its validation. */
public enum RecordPart {
    KEY("key"),
    VALUE("value");

    private final String label;

    @SuppressWarnings("ImmutableEnumChecker") // ConfigKey is immutable
    private final ConfigKey<String> subjectKey;

    @SuppressWarnings("ImmutableEnumChecker")
    private final ConfigKey<SchemaValidation> validationKey;

    @SuppressWarnings("ImmutableEnumChecker")
    private final ConfigKey<SubjectStrategy> strategyKey;

    RecordPart(String label) {
        this.label = label;
        subjectKey = key(
                label + ".schema.subject",
                ConfigType.text(
                        "a subject name of up to 255 characters",
                        text -> text.length() <= 255 && text.chars().noneMatch(Character::isISOControl)),
                "The subject that holds the schemas of record " + label + "s. `TOPIC-" + label
                        + "` is the default, and otherwise becomes an alias for this subject.");
        validationKey = key(
                label + ".schema.validation",
                ConfigType.oneOf(SchemaValidation.class),
                "none",
                "The validation of record " + label + "s. With `id`, each " + label + " must name a version of the"
                        + " subject. With `payload`, its data must match the schema.");
        strategyKey = key(
                label + ".subject.name.strategy",
                ConfigType.of(
                        ConfigType.Wire.STRING,
                        "one of TopicNameStrategy, RecordNameStrategy, TopicRecordNameStrategy",
                        text -> SubjectStrategy.named(text).orElseThrow(IllegalArgumentException::new)),
                SubjectStrategy.TOPIC_NAME.label(),
                "The strategy of the " + label + " serializers. Validation also accepts the subjects `RECORD` with"
                        + " `RecordNameStrategy`, and `TOPIC-RECORD` with `TopicRecordNameStrategy`.");
    }

    /** Returns "key" or "value". */
    public String label() {
        return label;
    }

    public ConfigKey<String> subjectKey() {
        return subjectKey;
    }

    public ConfigKey<SchemaValidation> validationKey() {
        return validationKey;
    }

    public ConfigKey<SubjectStrategy> strategyKey() {
        return strategyKey;
    }

    /** Returns the strategy that the settings of a topic or rule select. */
    public SubjectStrategy strategy(Map<String, String> settings) {
        return Optional.ofNullable(settings.get(strategyKey.name()))
                .flatMap(SubjectStrategy::named)
                .orElse(SubjectStrategy.TOPIC_NAME);
    }

    /** Returns the subject that serializers derive from a topic's name, such as {@code orders-value}. */
    public String defaultSubject(String topic) {
        return topic + "-" + label;
    }

    /** Returns the topic of which {@code subject} is the {@link #defaultSubject}, if it has this part's suffix. */
    public Optional<String> topicOf(String subject) {
        int length = subject.length() - label.length() - 1;
        return length > 0 && subject.endsWith("-" + label)
                ? Optional.of(subject.substring(0, length))
                : Optional.empty();
    }

    /** Returns the subject that the settings of a topic or rule name. */
    public Optional<String> configuredSubject(Map<String, String> settings) {
        return Optional.ofNullable(settings.get(subjectKey.name()))
                .map(String::trim)
                .filter(subject -> !subject.isEmpty());
    }

    /**
     * Returns the subject that a topic or its rules name. The topic need not exist. The result is never resolved again
     * as an alias. May read a topic file.
     */
    public Optional<String> configuredSubject(ClusterImage image, String topic) {
        return configuredSubject(image.topic(topic)
                .map(image::settings)
                .orElseGet(() -> image.prefixRules().settings(topic, Configs.EMPTY)));
    }
}
