package io.braid.broker.authentication;

import io.braid.broker.config.key.SaslKeys;
import io.braid.broker.config.value.ConfigKey;
import io.braid.broker.config.value.ConfigProblem;
import io.braid.broker.config.value.TextFile;
import io.braid.controller.Command;
import io.braid.image.ClusterImage;
import io.braid.protocol.runtime.NodeRuntime;
import io.braid.protocol.text.Utf8;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.kafka.common.security.scram.ScramCredential;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The users that are created in a cluster that has none, because otherwise nobody could authenticate to create the
 * first user. They come from a file with lines in the format of Kafka's tools:
 * {@code admin=SCRAM-SHA-256=[password=...]}, or with the stored form of the credential. Immutable.
 */
public final class InitialUsers {
    private static final Logger log = LoggerFactory.getLogger(InitialUsers.class);
    private static final Pattern LOST_BACKSLASH = Pattern.compile("password=[^]\\n\\\\]*+\\\\[^u\\r\\n]");

    private final Map<String, Map<ScramMechanism, Optional<ScramCredential>>> users;

    private InitialUsers(Map<String, Map<ScramMechanism, Optional<ScramCredential>>> users) {
        this.users = users;
    }

    /**
     * Reads the file, and adds the users that {@code inline} defines in the same format.
     *
     * @param file the path, or an empty string for no users
     * @throws IOException with a one-line message that describes the problem
     */
    public static InitialUsers read(String file, String inline) throws IOException {
        Map<String, Map<ScramMechanism, Optional<ScramCredential>>> users = new TreeMap<>();
        try {
            if (!file.isEmpty()) {
                users.putAll(parse(TextFile.read(Path.of(file))));
            }
        } catch (IOException | IllegalArgumentException e) {
            throw problem(SaslKeys.INITIAL_USERS, file, e);
        }
        try {
            if (!inline.isEmpty()) {
                users.putAll(parse(inline));
            }
        } catch (IOException | IllegalArgumentException e) {
            throw problem(SaslKeys.INITIAL_USERS_INLINE, "(hidden)", e);
        }
        return new InitialUsers(users);
    }

    private static Map<String, Map<ScramMechanism, Optional<ScramCredential>>> parse(String text) throws IOException {
        Map<String, Map<ScramMechanism, Optional<ScramCredential>>> users = new TreeMap<>();
        if (LOST_BACKSLASH.matcher(text.replace("\\\\", "")).find()) {
            log.warn(
                    "event=initial_user_ambiguous a backslash in a password starts an escape sequence; write two for a literal backslash");
        }
        for (Map.Entry<String, String> line : lines(text)) {
            for (InitialCredential one : InitialCredential.parse(line.getKey(), line.getValue())) {
                var credentials = users.computeIfAbsent(one.user(), user -> new EnumMap<>(ScramMechanism.class));
                // Not an error: nodes read the file at every start, long after the users were created.
                if (credentials.containsKey(one.mechanism())) {
                    log.warn(
                            "event=initial_user_ambiguous user={} mechanism={} only the last password applies; remove the others",
                            one.user(),
                            one.mechanism().mechanismName());
                }
                credentials.put(one.mechanism(), Optional.of(one.credential()));
            }
        }
        if (users.isEmpty()) {
            throw new IOException("the file defines no users");
        }
        return users;
    }

    /** Returns the command that creates the users, or empty if there are none or the cluster already has users. */
    public Optional<Command> missing(NodeRuntime runtime, ClusterImage image) {
        return users.isEmpty() || !ScramUsers.all(image).isEmpty()
                ? Optional.empty()
                : Optional.of(ScramUsers.alter(runtime, image, users));
    }

    /** Parses properties, and keeps repeated keys. Concatenated files can have a byte order mark on any line. */
    private static List<Map.Entry<String, String>> lines(String text) throws IOException {
        List<Map.Entry<String, String>> lines = new ArrayList<>();
        Properties collector = new Properties() {
            private static final long serialVersionUID = 1L;

            @Override
            public synchronized Object put(Object key, Object value) {
                lines.add(Map.entry(key.toString(), value.toString().strip()));
                return null;
            }
        };
        collector.load(new StringReader(text.lines().map(Utf8::withoutMark).collect(Collectors.joining("\n"))));
        return lines;
    }

    private static IOException problem(ConfigKey<?> key, String value, Exception cause) {
        return new IOException(new ConfigProblem(key.name(), value, String.valueOf(cause.getMessage())).message());
    }
}
