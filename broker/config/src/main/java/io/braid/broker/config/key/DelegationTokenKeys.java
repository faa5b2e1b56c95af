package io.braid.broker.config.key;

import static io.braid.broker.config.value.ConfigKey.key;
import static io.braid.broker.config.value.ConfigType.integer;
import static io.braid.broker.config.value.ConfigType.longInteger;
import static io.braid.broker.config.value.ConfigType.secret;

import io.braid.broker.config.value.ConfigKey;
import io.braid.controller.Limits;

/** The keys for delegation tokens (KIP-48). */
public final class DelegationTokenKeys {
    public static final ConfigKey<String> SECRET = key(
            "delegation.token.secret.key",
            secret(),
            "The key from which brokers derive the HMAC of each token. It must be the same on all brokers. If it"
                    + " is empty, delegation tokens are disabled.");
    public static final ConfigKey<Long> MAX_LIFETIME_MS = key(
            "delegation.token.max.lifetime.ms",
            longInteger(1, Long.MAX_VALUE).in("ms"),
            "604800000",
            "The time after its creation beyond which a token cannot be renewed.");
    public static final ConfigKey<Long> EXPIRY_TIME_MS = key(
            "delegation.token.expiry.time.ms",
            longInteger(1, Long.MAX_VALUE).in("ms"),
            "86400000",
            "The time for which a token stays valid after its creation or renewal.");
    public static final ConfigKey<Long> EXPIRY_CHECK_INTERVAL_MS = key(
            "delegation.token.expiry.check.interval.ms",
            longInteger(1, Long.MAX_VALUE).in("ms"),
            "3600000",
            "The interval at which expired tokens are deleted from the metadata.");
    public static final ConfigKey<Integer> MAX_PER_OWNER = key(
            Limits.TOKENS_PER_OWNER_SETTING,
            integer(1, 100_000).in("tokens"),
            "1000",
            "The maximum number of unexpired tokens of one owner.");

    private DelegationTokenKeys() {}
}
