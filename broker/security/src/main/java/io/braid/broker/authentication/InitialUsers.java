package io.braid.broker.authentication;

import io.braid.broker.config.ConfigKey;
import io.braid.broker.config.ConfigProblem;
import io.braid.broker.config.SaslKeys;
import io.braid.broker.config.TextFile;
import io.braid.controller.Command;
import io.braid.image.ClusterImage;
import io.braid.protocol.runtime.NodeRuntime;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.security.scram.ScramCredential;
import org.apache.kafka.common.security.scram.internals.ScramCredentialUtils;
import org.apache.kafka.common.security.scram.internals.ScramFormatter;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;

/**
 * The users that are created in a cluster that has none, because otherwise nobody could authenticate to create the
 * first user. They come from a file with one line per user, in the format of Kafka's tools:
 * {@code admin=SCRAM-SHA-256=[password=...]}, or with the stored form of the credential. Immutable.
 */
public final class InitialUsers {
    private static final Pattern CREDENTIAL = Pattern.compile("\\s*+,?+\\s*+(SCRAM-SHA-\\d+)=\\[([^]]*)]");
    private static final Pattern OPTIONS = Pattern.compile("(?:iterations=(\\d+),)?password=(.+)");
    private static final int ITERATIONS = 4096;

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
        Properties lines = new Properties();
        lines.load(new StringReader(text));
        for (String user : lines.stringPropertyNames()) {
            users.put(user, credentials(user, lines.getProperty(user).strip()));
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

    private static Map<ScramMechanism, Optional<ScramCredential>> credentials(String user, String text)
            throws IOException {
        Map<ScramMechanism, Optional<ScramCredential>> credentials = new HashMap<>();
        Matcher next = CREDENTIAL.matcher(text);
        int end = 0;
        while (next.region(end, text.length()).lookingAt()) {
            ScramMechanism mechanism = ScramMechanism.forMechanismName(next.group(1));
            if (mechanism == null) {
                break;
            }
            credentials.put(mechanism, Optional.of(credential(user, mechanism, next.group(2))));
            end = next.end();
        }
        if (credentials.isEmpty() || end < text.length()) {
            throw new IOException(
                    "the line for " + user + " must have the form " + user + "=SCRAM-SHA-256=[password=...]");
        }
        return credentials;
    }

    private static void requireIterations(ScramMechanism mechanism, int iterations) {
        if (iterations < mechanism.minIterations() || iterations > mechanism.maxIterations()) {
            throw new IllegalArgumentException("iterations");
        }
    }

    private static ScramCredential credential(String user, ScramMechanism mechanism, String options)
            throws IOException {
        Matcher password = OPTIONS.matcher(options);
        try {
            if (password.matches()) {
                int iterations = password.group(1) == null ? ITERATIONS : Integer.parseInt(password.group(1));
                // Checked first, because the hashing time grows with the count.
                requireIterations(mechanism, iterations);
                return new ScramFormatter(mechanism).generateCredential(password.group(2), iterations);
            }
            ScramCredential stored = ScramCredentialUtils.credentialFromString(options);
            requireIterations(mechanism, stored.iterations());
            return stored;
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            throw new IOException(
                    "the credential of " + user + " must be [password=...] or [iterations=N,password=...] with N from "
                            + mechanism.minIterations() + " to " + mechanism.maxIterations());
        }
    }

    private static IOException problem(ConfigKey<?> key, String value, Exception cause) {
        return new IOException(new ConfigProblem(key.name(), value, String.valueOf(cause.getMessage())).message());
    }
}
