package io.braid.broker.config.key;

import static io.braid.broker.config.value.ConfigKey.key;

import io.braid.broker.config.value.ConfigKey;
import io.braid.broker.config.value.ConfigType;
import io.braid.broker.config.value.HostPort;
import io.braid.protocol.memory.MemoryShare;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.apache.kafka.common.internals.Topic;

/** The keys of the MQTT listener. */
public final class MqttKeys {
    /** Up to 128 levels, each of which is a name or {@code +}, except that the last can be {@code #}. */
    private static final Pattern FILTER = Pattern.compile("(?=.)(([^+#/\\x00]*|\\+)/){0,127}([^+#/\\x00]*|[+#])");

    /** A rule that stores the names of a filter in a topic, or rejects them if the topic is empty. */
    public record Route(String filter, String topic) {}

    public static final ConfigKey<Optional<HostPort>> LISTENER = key(
            "mqtt.listener",
            ConfigType.optional("host:port, or empty", HostPort::parse),
            "The address on which a broker serves MQTT, directly and over WebSocket. If it is empty, the listener is off."
                    + " For TLS, add `MQTT:SSL` to listener.security.protocol.map.");

    public static final ConfigKey<List<Route>> ROUTES = key(
            "mqtt.routes",
            ConfigType.setOf("a list of FILTER=TOPIC, such as devices/+/alarms=alarms", MqttKeys::route),
            "The topics that store the messages of some MQTT topics. The first matching rule applies. A rule without a topic rejects its messages.");

    public static final ConfigKey<String> DEFAULT_TOPIC = key(
            "mqtt.default.topic",
            ConfigType.text("a topic name that does not start with __, or empty", MqttKeys::isTopic),
            "mqtt.messages",
            "The topic for the messages that match no rule in mqtt.routes. If it is empty, they are rejected.");

    public static final ConfigKey<Boolean> ALLOW_ANONYMOUS = key(
            "mqtt.allow.anonymous",
            ConfigType.bool(),
            "false",
            "Whether clients without credentials may connect although the cluster is secured, or its Kafka listeners accept only local clients.");

    public static final ConfigKey<List<String>> ALLOWED_ORIGINS = key(
            "mqtt.allowed.origins",
            ConfigType.setOf(
                    "a list of origins, such as https://app.example.com, or *", ApplicationListenerKeys::origin),
            "The origins of the web pages that may connect without a token or password.");

    public static final ConfigKey<String> DEVICE_USER = key(
            "mqtt.device.user",
            ConfigType.text("a user name", name -> !name.isEmpty()),
            "devices",
            "The user whose ACLs and quotas apply to the devices with a client certificate. It needs no password.");

    public static final ConfigKey<List<String>> DEVICE_FILTERS = key(
            "mqtt.device.filters",
            ConfigType.setOf("a list of MQTT topic filters", ConfigType.checked(MqttKeys::isFilter)),
            "devices/{name}/#",
            "The MQTT topics that a device with a client certificate may use. `{name}` stands for the certificate's common name.");

    public static final ConfigKey<Integer> DEVICE_MAX_SESSIONS = key(
            "mqtt.device.max.sessions",
            ConfigType.integer(1, 1_000),
            "16",
            "The number of sessions at which a device can add no persistent one, unless its client id is the device's name.");

    public static final ConfigKey<Integer> DEVICE_MAX_RETAINED = key(
            "mqtt.device.max.retained",
            ConfigType.integer(1, 1_000),
            "1000",
            "The number of retained messages that a device may have in each of its filters and topics.");

    public static final ConfigKey<Long> DEVICE_BYTES = key(
            "mqtt.device.bytes.per.hour",
            ConfigType.longInteger(1, Long.MAX_VALUE).in("bytes per hour"),
            "4294967296",
            "The size of the messages that one device may publish through each broker. The device may use an hour's budget in one burst.");

    public static final ConfigKey<Integer> MAX_PACKET_BYTES = key(
            "mqtt.max.packet.bytes",
            ConfigType.integer(128, 4 << 20).in("bytes"),
            "1048576",
            "The size of the largest packet that a client may send.");

    public static final ConfigKey<Integer> MAX_INFLIGHT = key(
            "mqtt.max.inflight",
            ConfigType.integer(1, 16_384),
            "1024",
            "The number of unacknowledged messages that a client may receive, and that a version 5 client may send.");

    public static final ConfigKey<Integer> MAX_SUBSCRIPTIONS = key(
            "mqtt.max.subscriptions",
            ConfigType.integer(0, 10_000),
            "1000",
            "The number of subscriptions that a session may have.");

    public static final ConfigKey<Long> MAX_SESSION_EXPIRY_SECONDS = key(
            "mqtt.max.session.expiry.seconds",
            ConfigType.longInteger(1, 0xFFFF_FFFFL).in("seconds"),
            "4294967295",
            "The longest time for which a session outlasts its connection. The maximum means forever.");

    public static final ConfigKey<Integer> MAX_KEEP_ALIVE_SECONDS = key(
            "mqtt.max.keepalive.seconds",
            ConfigType.integer(1, 65_535).in("seconds"),
            "65535",
            "The longest keep-alive interval of a version 5 client. Only the maximum lets such a client turn the keep-alive off.");

    public static final ConfigKey<Integer> MEMORY_PERCENT = key(
            "mqtt.memory.percent",
            ConfigType.integer(1, 60).in("% of the heap"),
            MemoryShare.MQTT_CLIENTS.defaultPercent(),
            "The memory limit for the connections, subscriptions and messages of mqtt.listener. The effective limit is at least 32 MiB.");

    private MqttKeys() {}

    private static Route route(String text) {
        int equals = text.lastIndexOf('=');
        ConfigType.require(equals > 0);
        Route route = new Route(
                text.substring(0, equals).strip(), text.substring(equals + 1).strip());
        ConfigType.require(isFilter(route.filter()) && isTopic(route.topic()));
        return route;
    }

    private static boolean isFilter(String text) {
        return FILTER.matcher(text).matches();
    }

    private static boolean isTopic(String name) {
        return name.isEmpty()
                || (!name.startsWith("__") && Topic.isValid(name) && Topic.isValid(MqttTopicNames.retained(name)));
    }
}
