package io.braid.broker.login;

import io.braid.controller.Command;
import io.braid.controller.ConfigChange;
import io.braid.controller.ConfigChange.Operation;
import io.braid.image.ClusterImage;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.apache.kafka.common.security.scram.ScramCredential;
import org.apache.kafka.common.security.scram.internals.ScramCredentialUtils;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;

/**
 * The users of a cluster who log in by name and password. The metadata holds them as configs of a resource of their own: the name is the
 * user's, a key is a mechanism, its value is what SCRAM lets a server know of a password. Stateless.
 */
public final class ScramUsers {
    /** Kafka has no resource of this type, so no request for configs can name one. */
    static final byte RESOURCE = 127;

    private ScramUsers() {}

    /** What is known of a user's password; empty for who has none for this mechanism. */
    static Optional<ScramCredential> credential(ClusterImage image, String user, ScramMechanism mechanism) {
        return Optional.ofNullable(image.config(RESOURCE, user).get(mechanism.mechanismName()))
                .map(ScramCredentialUtils::credentialFromString);
    }

    /** Returns a condition that holds until the user's credentials change or are deleted. */
    static BooleanSupplier unchanged(Supplier<ClusterImage> image, String user) {
        Map<String, String> stored = image.get().config(RESOURCE, user);
        return () -> stored.equals(image.get().config(RESOURCE, user));
    }

    /** All users with the iterations of each of their mechanisms. */
    static SortedMap<String, Map<ScramMechanism, Integer>> all(ClusterImage image) {
        SortedMap<String, Map<ScramMechanism, Integer>> users = new TreeMap<>();
        image.forEachConfig(config -> {
            if (config.type() == RESOURCE) {
                users.put(config.name(), mechanisms(image, config.name()));
            }
        });
        return users;
    }

    /** The iterations of each mechanism of a user; none for an unknown one. */
    static Map<ScramMechanism, Integer> mechanisms(ClusterImage image, String user) {
        Map<ScramMechanism, Integer> mechanisms = new TreeMap<>();
        for (ScramMechanism mechanism : ScramMechanism.values()) {
            credential(image, user, mechanism).ifPresent(known -> mechanisms.put(mechanism, known.iterations()));
        }
        return mechanisms;
    }

    /** Sets some mechanisms of users and deletes others, which are empty. */
    static Command alter(Map<String, Map<ScramMechanism, Optional<ScramCredential>>> users) {
        List<ConfigChange> changes = users.entrySet().stream()
                .map(user -> new ConfigChange(RESOURCE, user.getKey(), false, operations(user.getValue())))
                .toList();
        return new Command.AlterConfigs(changes, false);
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
