package io.braid.image;

import io.braid.image.config.Configs;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;

/**
 * The properties that a stream receives at its creation. They are topic configs with few distinct values, so that streams share
 * their shapes. An expiry time differs for each stream, and is therefore stored in the log.
 *
 * @param hasExpiryTime whether the initial append sets a fixed expiry time
 * @param hasInitialAppend whether the creation includes an append, which a retry must complete
 */
public record StreamSettings(
        String contentType, OptionalLong ttlSeconds, boolean hasExpiryTime, boolean hasInitialAppend) {
    public static final String CONTENT_TYPE = "stream.content.type";
    public static final String TTL_SECONDS = "stream.ttl.seconds";
    public static final String HAS_EXPIRY_TIME = "stream.has.expiry.time";
    public static final String HAS_INITIAL_APPEND = "stream.has.initial.append";
    public static final List<String> KEYS = List.of(CONTENT_TYPE, TTL_SECONDS, HAS_EXPIRY_TIME, HAS_INITIAL_APPEND);
    public static final String DEFAULT_CONTENT_TYPE = "application/octet-stream";

    private static final StreamSettings DEFAULTS =
            new StreamSettings(DEFAULT_CONTENT_TYPE, OptionalLong.empty(), false, false);

    public static StreamSettings of(TopicImage topic) {
        if (!isStream(topic)) {
            return DEFAULTS;
        }
        Configs configs = topic.configs();
        String type = configs.get(CONTENT_TYPE);
        String ttl = configs.get(TTL_SECONDS);
        long seconds = ttl == null ? -1 : Long.parseLong(ttl.trim());
        return new StreamSettings(
                type == null ? DEFAULT_CONTENT_TYPE : type,
                seconds < 0 ? OptionalLong.empty() : OptionalLong.of(seconds),
                isTrue(configs.get(HAS_EXPIRY_TIME)),
                isTrue(configs.get(HAS_INITIAL_APPEND)));
    }

    /** Returns whether a topic was created as a stream. No other topic can be closed or expire. */
    public static boolean isStream(TopicImage topic) {
        return topic.partitionCount() == 1
                && (topic.configs().containsKey(CONTENT_TYPE) || topic.configs().containsKey(TTL_SECONDS));
    }

    /** Returns the first of {@link #KEYS} in which two sets of configs differ. */
    public static Optional<String> firstDifference(Map<String, String> one, Map<String, String> other) {
        return KEYS.stream()
                .filter(key -> !Objects.equals(one.get(key), other.get(key)))
                .findFirst();
    }

    private static boolean isTrue(String value) {
        return value != null && Boolean.parseBoolean(value.trim());
    }

    public boolean expires() {
        return hasExpiryTime || ttlSeconds.isPresent();
    }

    /** Compares media types, and ignores their case and parameters. */
    public boolean accepts(String otherType) {
        return contentType.equals(otherType) || mediaType(contentType).equalsIgnoreCase(mediaType(otherType));
    }

    private static String mediaType(String type) {
        int end = type.indexOf(';');
        return (end < 0 ? type : type.substring(0, end)).trim();
    }

    public Map<String, String> toConfigs() {
        Map<String, String> configs = new TreeMap<>();
        configs.put(CONTENT_TYPE, contentType);
        ttlSeconds.ifPresent(seconds -> configs.put(TTL_SECONDS, Long.toString(seconds)));
        if (hasExpiryTime) {
            configs.put(HAS_EXPIRY_TIME, "true");
        }
        if (hasInitialAppend) {
            configs.put(HAS_INITIAL_APPEND, "true");
        }
        return configs;
    }
}
