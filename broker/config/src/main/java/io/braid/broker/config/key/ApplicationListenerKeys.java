package io.braid.broker.config.key;

import static io.braid.broker.config.value.ConfigKey.key;

import io.braid.broker.config.value.ConfigKey;
import io.braid.broker.config.value.ConfigType;
import io.braid.broker.config.value.HostPort;
import io.braid.protocol.memory.MemoryShare;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** The keys of the HTTP listener for applications. */
public final class ApplicationListenerKeys {
    public static final ConfigKey<Optional<HostPort>> LISTENER = key(
            "stream.listener",
            ConfigType.optional("host:port, or empty", HostPort::parse),
            "The address on which a broker serves streams, records, keys and queue workers to applications. If it is empty, the listener is off."
                    + " For TLS, add `STREAM:SSL` to listener.security.protocol.map.");
    public static final ConfigKey<List<String>> ALLOWED_ORIGINS = key(
            "stream.allowed.origins",
            ConfigType.setOf(
                    "a list of origins, such as https://app.example.com, or *", ApplicationListenerKeys::origin),
            "The origins of the web pages that may use stream.listener.");
    public static final ConfigKey<String> TOKEN_KEYS_FILE = key(
            "stream.token.keys.file",
            ConfigType.text(),
            "A file with the keys that sign tokens, which the broker reloads when it changes. If it is set, stream.listener serves no anonymous client. mqtt.listener accepts the same tokens.");
    public static final ConfigKey<Integer> MEMORY_PERCENT = key(
            "stream.memory.percent",
            ConfigType.integer(1, 60).in("% of the heap"),
            MemoryShare.LIVE_STREAMS.defaultPercent(),
            "The memory limit for the requests and open streams of stream.listener. The effective limit is at least 32 MiB."
                    + " Idle connections may use another fifth of this amount.");

    public static final ConfigKey<Integer> LONG_POLL_TIMEOUT_MS = key(
            "stream.long.poll.timeout.ms",
            ConfigType.integer(1, 40_000).in("ms"),
            "20000",
            "The time for which a long poll of the Durable Streams protocol waits for data before it returns 204.");

    public static final ConfigKey<Long> HOLDER_TOPICS = key(
            "stream.holder.topics.per.hour",
            ConfigType.longInteger(1, Long.MAX_VALUE).in("topics per hour"),
            "10000",
            "The number of topics that one holder of signed tokens may create or delete through each broker. The holder may use an hour's budget in one burst.");

    public static final ConfigKey<Long> HOLDER_BYTES = key(
            "stream.holder.bytes.per.hour",
            ConfigType.longInteger(1, Long.MAX_VALUE).in("bytes per hour"),
            "4294967296",
            "The size of the request bodies that one holder of signed tokens may write through each broker. The holder may use an hour's budget in one burst.");

    private ApplicationListenerKeys() {}

    /** Returns an origin as browsers send it: in lower case, and without a default port or a final slash. */
    static String origin(String text) {
        String origin = text.toLowerCase(Locale.ROOT).replaceFirst("/$", "");
        ConfigType.require(origin.matches("\\*|[a-z][a-z0-9+.-]*://([a-z0-9_.-]+|\\[[0-9a-f:]+])(:[0-9]{1,5})?"));
        return origin.replaceFirst("^(http://.*):80$", "$1").replaceFirst("^(https://.*):443$", "$1");
    }
}
