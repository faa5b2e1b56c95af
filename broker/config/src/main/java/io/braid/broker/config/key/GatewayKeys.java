package io.braid.broker.config.key;

import static io.braid.broker.config.value.ConfigKey.key;
import static io.braid.broker.config.value.ConfigType.longInteger;

import io.braid.broker.config.value.ConfigKey;

/** The node keys that limit how a gateway holds requests during leader changes. */
public final class GatewayKeys {
    public static final ConfigKey<Long> HOLD_MS = key(
            "gateway.hold.ms",
            longInteger(0, 600_000).in("ms"),
            "20000",
            "The maximum time that a gateway holds a request while its leader or coordinator is changing"
                    + " or unavailable. After that, the client receives a retriable error. Set it lower than the"
                    + " request timeout of your clients.");
    public static final ConfigKey<Long> HOLD_MAX_BYTES = key(
            "gateway.hold.max.bytes",
            longInteger(0, Long.MAX_VALUE).in("bytes"),
            "33554432",
            "The maximum total size of the requests that a gateway holds for all clients. Requests beyond"
                    + " the limit are rejected immediately.");

    private GatewayKeys() {}
}
