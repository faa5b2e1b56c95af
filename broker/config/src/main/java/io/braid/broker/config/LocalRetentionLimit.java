package io.braid.broker.config;

import io.braid.broker.config.key.TopicKeys;
import io.braid.broker.config.value.ConfigKey;
import io.braid.broker.config.value.ConfigProblem;
import java.util.Optional;
import java.util.function.ToLongFunction;

/** A limit on the local copy of a tiered topic, and the limit on the entire topic that is its default and maximum. */
record LocalRetentionLimit(ConfigKey<Long> local, ConfigKey<Long> total) {
    static final LocalRetentionLimit TIME =
            new LocalRetentionLimit(TopicKeys.LOCAL_RETENTION_MS, TopicKeys.RETENTION_MS);
    static final LocalRetentionLimit SIZE =
            new LocalRetentionLimit(TopicKeys.LOCAL_RETENTION_BYTES, TopicKeys.RETENTION_BYTES);

    private static final long SAME_AS_TOTAL = -2;

    /** Returns the local limit, or -1 for none. */
    long limit(ToLongFunction<ConfigKey<Long>> value) {
        long limit = value.applyAsLong(local);
        return limit == SAME_AS_TOTAL ? Math.max(-1, value.applyAsLong(total)) : limit;
    }

    /** Checks that the local limit does not exceed the total one. */
    Optional<ConfigProblem> check(ToLongFunction<ConfigKey<Long>> value) {
        long limit = limit(value);
        long max = value.applyAsLong(total);
        return max < 0 || (limit >= 0 && limit <= max)
                ? Optional.empty()
                : Optional.of(new ConfigProblem(
                        local.name(),
                        Long.toString(limit),
                        "must be -2, or between 0 and " + total + ", which is " + max));
    }
}
