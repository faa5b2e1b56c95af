package io.braid.broker.quota;

import io.braid.image.TopicLimits;
import java.util.Arrays;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** The kinds of quota, with Kafka's names where they exist. */
enum QuotaKey {
    PRODUCER_BYTE_RATE("producer_byte_rate", true, Holder.CLIENT, Holder.TOPIC_PREFIX),
    CONSUMER_BYTE_RATE("consumer_byte_rate", true, Holder.CLIENT),
    REQUEST_PERCENTAGE("request_percentage", false, Holder.CLIENT),
    CONTROLLER_MUTATION_RATE("controller_mutation_rate", false, Holder.CLIENT),
    CONNECTION_CREATION_RATE("connection_creation_rate", true, Holder.ADDRESS),
    TOPICS(TopicLimits.TOPICS, true, Holder.TOPIC_PREFIX),
    PARTITIONS(TopicLimits.PARTITIONS, true, Holder.TOPIC_PREFIX),
    STORED_BYTES(TopicLimits.STORED_BYTES, true, Holder.TOPIC_PREFIX);

    /** The kinds of entity that can have a quota. */
    enum Holder {
        CLIENT("a user or client-id"),
        ADDRESS("an ip"),
        /** All topics with a common prefix; Kafka has no such quotas. */
        TOPIC_PREFIX("a topic-prefix");

        private final String description;

        Holder(String description) {
            this.description = description;
        }
    }

    private final String key;
    private final boolean integral;

    @SuppressWarnings("ImmutableEnumChecker") // Set.of is immutable
    private final Set<Holder> holders;

    QuotaKey(String key, boolean integral, Holder... holders) {
        this.key = key;
        this.integral = integral;
        this.holders = Set.of(holders);
    }

    String key() {
        return key;
    }

    static Optional<QuotaKey> of(String key) {
        return Arrays.stream(values()).filter(each -> each.key.equals(key)).findFirst();
    }

    /** Returns why a value is invalid for an entity, using Kafka's message where there is one, or "" if it is valid. */
    static String validate(String name, double value, QuotaEntity entity) {
        Optional<QuotaKey> key = of(name).filter(known -> known.holders.contains(entity.holder()));
        if (key.isEmpty()) {
            Holder holder = entity.holder();
            return "Invalid configuration key " + name + ": the valid keys for " + holder.description + " are "
                    + Arrays.stream(values())
                            .filter(known -> known.holders.contains(holder))
                            .map(QuotaKey::key)
                            .collect(Collectors.joining(", "));
        }
        if (!(value > 0)) {
            return "Quota " + name + " must be greater than 0";
        }
        return key.get().integral && value != Math.rint(value) ? name + " cannot be a fractional value." : "";
    }
}
