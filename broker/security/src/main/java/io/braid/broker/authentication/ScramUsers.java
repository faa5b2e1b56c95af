package io.braid.broker.authentication;

import io.braid.controller.Command;
import io.braid.controller.ConfigChange;
import io.braid.controller.ConfigChange.Operation;
import io.braid.image.ClusterImage;
import io.braid.image.config.ConfigResourceType;
import io.braid.protocol.runtime.NodeRuntime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.common.security.scram.ScramCredential;
import org.apache.kafka.common.security.scram.internals.ScramCredentialUtils;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;

/**
 * The users of a cluster that authenticate with a password. The metadata stores them as configs of a dedicated resource
 * type: the resource name is the user name, each key is a mechanism, and each value is a stored SCRAM credential.
 * Stateless.
 */
public final class ScramUsers {

    private static final String LATEST = "mechanism";

    private ScramUsers() {}

    /** Returns whether the user has a credential. */
    public static boolean exists(ClusterImage image, String user) {
        return !image.config(ConfigResourceType.USER, user).isEmpty();
    }

    /** Returns the user's stored credential for the mechanism, or empty if there is none. */
    static Optional<ScramCredential> credential(ClusterImage image, String user, ScramMechanism mechanism) {
        return Optional.ofNullable(image.config(ConfigResourceType.USER, user).get(mechanism.mechanismName()))
                .map(ScramCredentialUtils::credentialFromString);
    }

    /** Returns a condition that holds until the user's credentials change or are deleted. */
    static BooleanSupplier unchanged(Supplier<ClusterImage> image, String user) {
        Map<String, String> stored = image.get().config(ConfigResourceType.USER, user);
        Map<String, String> latest = image.get().config(ConfigResourceType.LATEST_CREDENTIALS, user);
        return () -> stored.equals(image.get().config(ConfigResourceType.USER, user))
                && latest.equals(image.get().config(ConfigResourceType.LATEST_CREDENTIALS, user));
    }

    /** Returns the user's most recently set mechanism. PLAIN and HTTP passwords are verified with its credential. */
    static ScramMechanism latest(ClusterImage image, String user) {
        Map<String, String> stored = image.config(ConfigResourceType.USER, user);
        String latest =
                image.config(ConfigResourceType.LATEST_CREDENTIALS, user).get(LATEST);
        if (latest != null && stored.containsKey(latest)) {
            return ScramMechanism.forMechanismName(latest);
        }
        return Stream.of(ScramMechanism.values())
                .filter(mechanism -> stored.containsKey(mechanism.mechanismName()))
                .findFirst()
                .orElse(ScramMechanism.SCRAM_SHA_256);
    }

    /** Returns all users with the iteration count of each of their mechanisms. */
    static SortedMap<String, Map<ScramMechanism, Integer>> all(ClusterImage image) {
        SortedMap<String, Map<ScramMechanism, Integer>> users = new TreeMap<>();
        image.forEachConfig(config -> {
            if (config.is(ConfigResourceType.USER)) {
                users.put(config.name(), mechanisms(image, config.name()));
            }
        });
        return users;
    }

    /** Returns the iteration count of each of the user's mechanisms; empty for an unknown user. */
    static Map<ScramMechanism, Integer> mechanisms(ClusterImage image, String user) {
        Map<ScramMechanism, Integer> mechanisms = new TreeMap<>();
        for (ScramMechanism mechanism : ScramMechanism.values()) {
            credential(image, user, mechanism).ifPresent(known -> mechanisms.put(mechanism, known.iterations()));
        }
        return mechanisms;
    }

    /**
     * Returns the command that stores the given credentials and deletes those given as an empty {@code Optional}. The
     * command's result starts with one item per user.
     */
    static Command alter(
            NodeRuntime runtime,
            ClusterImage image,
            Map<String, Map<ScramMechanism, Optional<ScramCredential>>> users) {
        List<ConfigChange> changes = new ArrayList<>();
        List<Map.Entry<ScramMechanism, ScramCredential>> added = new ArrayList<>();
        users.forEach((user, credentials) -> {
            changes.add(new ConfigChange(ConfigResourceType.USER, user, false, operations(credentials)));
            credentials.forEach(
                    (mechanism, credential) -> credential.ifPresent(set -> added.add(Map.entry(mechanism, set))));
        });
        users.forEach((user, credentials) -> {
            List<Operation> notes = fingerprints(image, user, credentials);
            latestAfter(credentials).ifPresent(notes::add);
            changes.add(new ConfigChange(ConfigResourceType.LATEST_CREDENTIALS, user, false, notes));
        });
        DecoyCredentials.imitate(runtime, image, added).ifPresent(changes::add);
        return new Command.AlterConfigs(changes, false);
    }

    /** Returns the users with both mechanisms, of which a release up to 0.4.0 may have replaced only one. */
    public static List<String> withUnverifiedPasswords(ClusterImage image) {
        List<String> users = new ArrayList<>();
        image.forEachConfig(user -> {
            if (user.is(ConfigResourceType.USER) && user.configs().size() > 1) {
                Map<String, String> notes = image.config(ConfigResourceType.LATEST_CREDENTIALS, user.name());
                if (user.configs().entrySet().stream()
                        .anyMatch(one -> !fingerprint(one.getValue()).equals(notes.get(one.getKey())))) {
                    users.add(user.name());
                }
            }
        });
        return users;
    }

    private static List<Operation> fingerprints(
            ClusterImage image, String user, Map<ScramMechanism, Optional<ScramCredential>> changes) {
        List<Operation> operations = new ArrayList<>();
        for (ScramMechanism mechanism : ScramMechanism.values()) {
            String key = mechanism.mechanismName();
            if (changes.containsKey(mechanism)) {
                operations.add(changes.get(mechanism)
                        .map(set -> Operation.set(key, fingerprint(ScramCredentialUtils.credentialToString(set))))
                        .orElse(Operation.delete(key)));
            } else if (image.config(ConfigResourceType.LATEST_CREDENTIALS, user).containsKey(key)
                    && credential(image, user, mechanism).isEmpty()) {
                operations.add(Operation.delete(key)); // The credential was revoked.
            }
        }
        return operations;
    }

    /** Unlike a flag, a fingerprint reveals a later change by an old broker during a rolling upgrade. */
    private static String fingerprint(String credential) {
        return Integer.toHexString(credential.hashCode());
    }

    private static Optional<Operation> latestAfter(Map<ScramMechanism, Optional<ScramCredential>> changes) {
        Predicate<ScramMechanism> sets =
                mechanism -> changes.getOrDefault(mechanism, Optional.empty()).isPresent();
        if (sets.test(ScramMechanism.SCRAM_SHA_256)) {
            return Optional.of(Operation.delete(LATEST));
        }
        if (sets.test(ScramMechanism.SCRAM_SHA_512)) {
            return Optional.of(Operation.set(LATEST, ScramMechanism.SCRAM_SHA_512.mechanismName()));
        }
        return changes.containsKey(ScramMechanism.SCRAM_SHA_512)
                ? Optional.of(Operation.delete(LATEST))
                : Optional.empty();
    }

    private static List<Operation> operations(Map<ScramMechanism, Optional<ScramCredential>> credentials) {
        return credentials.entrySet().stream()
                .map(one -> new Operation(
                        one.getValue().isPresent() ? ConfigChange.Kind.SET : ConfigChange.Kind.DELETE,
                        one.getKey().mechanismName(),
                        one.getValue()
                                .map(ScramCredentialUtils::credentialToString)
                                .orElse(""),
                        ""))
                .toList();
    }
}
