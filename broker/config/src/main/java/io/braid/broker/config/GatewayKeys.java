package io.braid.broker.config;

import static io.braid.broker.config.ConfigKey.key;
import static io.braid.broker.config.ConfigType.whole;

import java.util.List;

/** The keys of a node that say how much its gateways hold while leaders change. */
public final class GatewayKeys {
    public static final ConfigKey<Long> HOLD_MS = key(
            "gateway.hold.ms",
            whole(0, 600_000),
            "20000",
            "ms",
            "How long a gateway keeps a request whose leader or coordinator changes or is away. Then the client is told to try again. It should be less"
                    + " than clients wait for an answer.");
    public static final ConfigKey<Long> HOLD_MAX_BYTES = key(
            "gateway.hold.max.bytes",
            whole(0, Long.MAX_VALUE),
            "33554432",
            "bytes",
            "Most that is kept so, of all clients together; what exceeds it is refused at once.");

    private GatewayKeys() {}

    static List<ConfigKey<?>> all() {
        return List.of(HOLD_MS, HOLD_MAX_BYTES);
    }
}
