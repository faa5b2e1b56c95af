package io.braid.controller;

import io.braid.image.TopicImage;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * The lowest {@code metadata.version} of the commands that set configs. Brokers of the previous release reject an unknown
 * config, and with it all configs of the topic. Stateless.
 */
final class CommandLevels {
    private static final Map<String, Short> KEY_LEVELS =
            Map.of("flush", MetadataVersion.TOPIC_FLUSH, TopicImage.KEY_INDEX_HEADERS, MetadataVersion.INDEXED_HEADERS);

    private CommandLevels() {}

    static short of(Command.CreateTopics command) {
        return ofKeys(command.topics().stream().flatMap(topic -> topic.configs().keySet().stream()));
    }

    static short of(Command.AlterConfigs command) {
        return ofKeys(command.changes().stream()
                .flatMap(change -> change.operations().stream())
                .map(ConfigChange.Operation::key));
    }

    private static short ofKeys(Stream<String> keys) {
        return keys.map(KEY_LEVELS::get)
                .filter(Objects::nonNull)
                .max(Short::compare)
                .orElse(MetadataVersion.MINIMUM);
    }
}
