package io.braid.image.config;

import io.braid.protocol.Principal;
import java.util.Map;
import java.util.Optional;

/**
 * The user who last set a group's dead-letter settings, and whose permissions and quotas apply to its dead letters. The
 * owner is a hidden config of the group, so that it changes atomically with those settings. Its value is the address in
 * hexadecimal, a colon and the principal, such as {@code 7f000001:User:alice}.
 *
 * @param hexAddress the client's address, because ACLs can name hosts
 */
public record DeadLetterOwner(Principal user, String hexAddress) {
    public static final String KEY = "errors.deadletterqueue.owner";

    private static final String TOPIC_KEY = "errors.deadletterqueue.topic.name";

    /** Returns the owner in a group's configs. Settings from before {@code metadata.version} 16 have none. */
    public static Optional<DeadLetterOwner> in(Map<String, String> configs) {
        return Optional.ofNullable(configs.get(KEY)).map(DeadLetterOwner::parse);
    }

    /** Returns the dead-letter topic in a group's configs, or "". */
    public static String topicIn(Map<String, String> configs) {
        return configs.getOrDefault(TOPIC_KEY, "").trim();
    }

    private static DeadLetterOwner parse(String value) {
        String[] parts = value.split(":", 3);
        return new DeadLetterOwner(new Principal(parts[1], parts[2]), parts[0]);
    }

    public String toConfigValue() {
        return hexAddress + ":" + user;
    }
}
