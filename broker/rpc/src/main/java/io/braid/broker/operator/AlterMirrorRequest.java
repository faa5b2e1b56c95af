package io.braid.broker.operator;

import io.braid.controller.Limits;
import io.braid.controller.MirrorCodecs;
import io.braid.image.SecretSettings;
import io.braid.image.TopicScope;
import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import io.braid.protocol.message.MalformedException;
import io.braid.protocol.message.VendorMessage;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Creates, changes, promotes or deletes a mirror link. If the request names a source, the broker first connects to it,
 * which can take {@link #SOURCE_TIMEOUT}. Use the static methods to create a request.
 */
public final class AlterMirrorRequest extends VendorMessage {
    /** How long the broker waits for the source. A client's timeout must be longer. */
    public static final Duration SOURCE_TIMEOUT = Duration.ofSeconds(8);

    /** The ordinals are part of the protocol. */
    public enum Action {
        CREATE,
        ALTER,
        PAUSE,
        RESUME,
        DELETE,
        PROMOTE,
        FORCE_PROMOTE,
        CANCEL_PROMOTION
    }

    /**
     * The properties of a link. An empty field keeps its value, or selects the default for a new link.
     *
     * @param settings replaces all client settings for the source; required with a new address if the link has any
     *     credentials, so that they never reach a host that their owner did not choose
     * @param prefixes an empty list for all topics
     * @param bytesPerSecond 0 for no limit
     */
    public record Properties(
            Optional<String> bootstrapServers,
            Optional<SecretSettings> settings,
            Optional<List<String>> prefixes,
            Optional<Long> bytesPerSecond) {
        public static final Properties NONE =
                new Properties(Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty());
    }

    private Action action = Action.ALTER;
    private String link = "";
    private Properties properties = Properties.NONE;
    private TopicScope scope = TopicScope.ALL;

    public AlterMirrorRequest() {
        super(OperatorApis.ALTER_MIRROR);
    }

    private AlterMirrorRequest(Action action, String link, Properties properties, TopicScope scope) {
        this();
        this.action = action;
        this.link = link;
        this.properties = properties;
        this.scope = scope;
    }

    /**
     * Creates a link.
     *
     * @param prefixes empty for all topics
     * @param bytesPerSecond 0 for no limit
     */
    public static AlterMirrorRequest create(
            String link,
            String bootstrapServers,
            Map<String, String> settings,
            List<String> prefixes,
            long bytesPerSecond) {
        Properties properties = new Properties(
                Optional.of(bootstrapServers),
                Optional.of(SecretSettings.of(settings)),
                Optional.of(prefixes),
                Optional.of(bytesPerSecond));
        return new AlterMirrorRequest(Action.CREATE, link, properties, TopicScope.ALL);
    }

    public static AlterMirrorRequest alter(String link, Properties properties) {
        return new AlterMirrorRequest(Action.ALTER, link, properties, TopicScope.ALL);
    }

    public static AlterMirrorRequest pause(String link) {
        return new AlterMirrorRequest(Action.PAUSE, link, Properties.NONE, TopicScope.ALL);
    }

    public static AlterMirrorRequest resume(String link) {
        return new AlterMirrorRequest(Action.RESUME, link, Properties.NONE, TopicScope.ALL);
    }

    /** Deletes a link whose topics are all promoted or deleted. */
    public static AlterMirrorRequest delete(String link) {
        return new AlterMirrorRequest(Action.DELETE, link, Properties.NONE, TopicScope.ALL);
    }

    /** Starts a promotion, which continues without the client. Repeating the request returns the same promotion. */
    public static AlterMirrorRequest promote(String link, TopicScope scope, boolean force) {
        return new AlterMirrorRequest(force ? Action.FORCE_PROMOTE : Action.PROMOTE, link, Properties.NONE, scope);
    }

    /** Cancels the promotions within a scope that are still waiting. */
    public static AlterMirrorRequest cancelPromotion(String link, TopicScope scope) {
        return new AlterMirrorRequest(Action.CANCEL_PROMOTION, link, Properties.NONE, scope);
    }

    public Action action() {
        return action;
    }

    public String link() {
        return link;
    }

    public Properties properties() {
        return properties;
    }

    public TopicScope scope() {
        return scope;
    }

    /** Describes the request for the audit log, without the client settings. */
    @Override
    public String summary() {
        return action.name().toLowerCase(Locale.ROOT) + " link=" + link
                + properties.bootstrapServers().map(from -> " from=" + from).orElse("")
                + properties.settings().map(settings -> " settings=" + settings).orElse("")
                + properties.prefixes().map(prefixes -> " prefixes=" + prefixes).orElse("")
                + properties.bytesPerSecond().map(rate -> " rate=" + rate).orElse("")
                + (scope.equals(TopicScope.ALL) ? "" : (scope.prefixed() ? " prefix=" : " topic=") + scope.name());
    }

    @Override
    @SuppressWarnings("EnumOrdinal") // see Action
    protected void encode(ByteWriter out) {
        out.writeVarint(action.ordinal());
        out.writeString(link);
        out.writeOptional(properties.bootstrapServers(), ByteWriter::writeString);
        out.writeOptional(
                properties.settings(),
                (to, settings) -> to.writeList(
                        settings.reveal().entrySet().stream()
                                .flatMap(setting -> Stream.of(setting.getKey(), setting.getValue()))
                                .toList(),
                        ByteWriter::writeString));
        out.writeOptional(properties.prefixes(), (to, prefixes) -> to.writeList(prefixes, ByteWriter::writeString));
        out.writeOptional(properties.bytesPerSecond(), ByteWriter::writeVarlong);
        MirrorCodecs.SCOPE.write(out, scope);
    }

    @Override
    @SuppressWarnings("EnumOrdinal") // see Action
    protected void decode(ByteReader in) {
        int id = in.readVarint();
        if (id < 0 || id >= Action.values().length) {
            throw new MalformedException("unknown action " + id);
        }
        action = Action.values()[id];
        link = in.readString();
        properties = new Properties(
                in.readOptional(ByteReader::readString),
                in.readOptional(AlterMirrorRequest::readSettings),
                in.readOptional(from -> from.readList(ByteReader::readString)),
                in.readOptional(ByteReader::readVarlong));
        scope = MirrorCodecs.SCOPE.read(in);
    }

    /** Reads alternating keys and values. */
    private static SecretSettings readSettings(ByteReader in) {
        List<String> pairs = in.readList(ByteReader::readString);
        if (pairs.size() % 2 != 0 || pairs.size() > 2 * Limits.MAX_CONFIG_KEYS) {
            throw new MalformedException("invalid number of keys and values: " + pairs.size());
        }
        Map<String, String> settings = new HashMap<>();
        for (int i = 0; i < pairs.size(); i += 2) {
            settings.put(pairs.get(i), pairs.get(i + 1));
        }
        return SecretSettings.of(settings);
    }
}
