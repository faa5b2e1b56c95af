package io.braid.broker.authentication;

import static org.apache.kafka.common.security.scram.internals.ScramMechanism.SCRAM_SHA_256;
import static org.apache.kafka.common.security.scram.internals.ScramMechanism.SCRAM_SHA_512;
import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.access.Identity;
import io.braid.controller.Command;
import io.braid.controller.ConfigChange;
import io.braid.controller.MetadataVersion;
import io.braid.controller.state.MetadataState;
import io.braid.controller.state.Proposal;
import io.braid.controller.state.RequestId;
import io.braid.image.ClusterImage;
import io.braid.image.config.ConfigResourceType;
import io.braid.protocol.runtime.NodeRuntime;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.security.scram.ScramCredential;
import org.apache.kafka.common.security.scram.internals.ScramFormatter;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.junit.jupiter.api.Test;

/** Tests password checks and decoy credentials while the metadata changes. */
class CredentialsTest {
    private static final InetAddress ADDRESS = InetAddress.getLoopbackAddress();

    private final TestMetadata metadata = new TestMetadata();
    private final List<Runnable> tasks = new ArrayList<>();
    private final Passwords passwords = new Passwords(
            NodeRuntime.SYSTEM, metadata::image, Map.of(), new FailedLogins(0), new LoginQueue(tasks::add));

    private void set(String user, String password, ScramMechanism... mechanisms) throws Exception {
        Map<ScramMechanism, Optional<ScramCredential>> changes = new EnumMap<>(ScramMechanism.class);
        for (ScramMechanism mechanism : mechanisms) {
            changes.put(mechanism, Optional.of(new ScramFormatter(mechanism).generateCredential(password, 4096)));
        }
        metadata.apply(ScramUsers.alter(NodeRuntime.SYSTEM, metadata.image(), Map.of(user, changes)));
    }

    private void delete(String user, ScramMechanism mechanism) {
        metadata.apply(ScramUsers.alter(
                NodeRuntime.SYSTEM, metadata.image(), Map.of(user, Map.of(mechanism, Optional.empty()))));
    }

    private Optional<Identity> check(String user, String password) {
        CompletableFuture<Optional<Identity>> result = passwords.check(user, password, ADDRESS);
        tasks.forEach(Runnable::run);
        tasks.clear();
        return result.join();
    }

    @Test
    void onlyThePasswordThatWasSetLastIsAccepted() throws Exception {
        ScramMechanism[] first = {SCRAM_SHA_256};
        ScramMechanism[] second = {SCRAM_SHA_512};
        ScramMechanism[] both = {SCRAM_SHA_256, SCRAM_SHA_512};
        String old = "none";
        for (ScramMechanism[] mechanisms : List.of(both, second, first, second, second, both, first)) {
            String password = old + "+";
            set("alice", password, mechanisms);

            assertThat(check("alice", old)).isEmpty();
            assertThat(check("alice", password)).isPresent();
            old = password;
        }
    }

    @Test
    void deletingAUserInvalidatesItsIdentityAndLeavesNoMetadata() throws Exception {
        set("alice", "first", SCRAM_SHA_256);
        set("alice", "second", SCRAM_SHA_512);
        Identity identity = check("alice", "second").orElseThrow();
        set("bob", "other", SCRAM_SHA_256);
        assertThat(identity.valid().getAsBoolean()).isTrue();

        delete("alice", SCRAM_SHA_512);
        delete("alice", SCRAM_SHA_256);

        assertThat(identity.valid().getAsBoolean()).isFalse();
        assertThat(check("alice", "second")).isEmpty();
        metadata.image().forEachConfig(config -> assertThat(config.name()).isNotEqualTo("alice"));
    }

    @Test
    void namesMatchExactly() throws Exception {
        set("admin", "secret", SCRAM_SHA_256);
        assertThat(check("admin", "secret")).isPresent();

        for (String name : List.of(" admin", "admin ", "admin\n", "Admin", "admin\0", "\0admin", "admin\0admin", "")) {
            assertThat(check(name, "secret")).as(name).isEmpty();
        }
    }

    @Test
    void aCachedPasswordDoesNotOvertakeAnEarlierGuess() throws Exception {
        set("alice", "secret", SCRAM_SHA_256);
        check("alice", "secret");
        assertThat(passwords.check("alice", "secret", ADDRESS)).isDone();

        assertThat(passwords.check("alice", "guess", ADDRESS)).isNotDone();

        assertThat(passwords.check("alice", "secret", ADDRESS)).isNotDone();
    }

    @Test
    void aDecoyDependsOnlyOnTheSecretInTheMetadata() {
        ConfigChange secret = new ConfigChange(
                ConfigResourceType.DECOY_CREDENTIALS,
                "",
                false,
                List.of(ConfigChange.Operation.set("secret", "first,second")));
        metadata.apply(new Command.AlterConfigs(List.of(secret), false));

        // A fixed value, because releases must agree on it during a rolling upgrade.
        assertThat(salt(metadata.image(), "nobody", SCRAM_SHA_256)).isEqualTo("1mmkguirg7htyhy2j7e4bps6dj");
        assertThat(salt(metadata.image(), "nobody", SCRAM_SHA_512))
                .isNotEqualTo(salt(metadata.image(), "nobody", SCRAM_SHA_256));
    }

    @Test
    void eachClusterHasItsOwnDecoysAndConcurrentWritersDoNotChangeThem() throws Exception {
        Map<String, Map<ScramMechanism, Optional<ScramCredential>>> users = Map.of(
                "admin",
                Map.of(SCRAM_SHA_256, Optional.of(new ScramFormatter(SCRAM_SHA_256).generateCredential("x", 4096))));
        Command first = ScramUsers.alter(NodeRuntime.SYSTEM, metadata.image(), users);
        Command second = ScramUsers.alter(NodeRuntime.SYSTEM, metadata.image(), users);
        TestMetadata other = new TestMetadata();
        other.apply(second);
        metadata.apply(first);
        String salt = salt(metadata.image(), "nobody", SCRAM_SHA_256);

        metadata.apply(second);

        assertThat(salt(metadata.image(), "nobody", SCRAM_SHA_256))
                .isEqualTo(salt)
                .isNotEqualTo(salt(other.image(), "nobody", SCRAM_SHA_256));
    }

    @Test
    void decoysResembleTheUsersOfAnOlderRelease() {
        assertThat(DecoyCredentials.missing(NodeRuntime.SYSTEM, metadata.image()))
                .isEmpty();
        byte[] key = new byte[32];
        Command.AlterConfigs alter = (Command.AlterConfigs) ScramUsers.alter(
                NodeRuntime.SYSTEM,
                metadata.image(),
                Map.of(
                        "a", Map.of(SCRAM_SHA_256, Optional.of(new ScramCredential(new byte[100], key, key, 8192))),
                        "b", Map.of(SCRAM_SHA_256, Optional.of(new ScramCredential(new byte[16], key, key, 5000)))));
        metadata.apply(new Command.AlterConfigs(alter.changes().subList(0, 2), false));

        metadata.apply(
                DecoyCredentials.missing(NodeRuntime.SYSTEM, metadata.image()).orElseThrow());

        Set<String> shapes = new HashSet<>();
        for (int i = 0; i < 100; i++) {
            ScramCredential decoy = DecoyCredentials.of(metadata.image(), "nobody" + i, SCRAM_SHA_256);
            shapes.add(decoy.iterations() + " iterations, " + decoy.salt().length + " bytes");
        }
        assertThat(shapes).containsExactlyInAnyOrder("8192 iterations, 100 bytes", "5000 iterations, 16 bytes");
        assertThat(DecoyCredentials.missing(NodeRuntime.SYSTEM, metadata.image()))
                .isEmpty();
    }

    private static String salt(ClusterImage image, String user, ScramMechanism mechanism) {
        return new String(DecoyCredentials.of(image, user, mechanism).salt(), StandardCharsets.US_ASCII);
    }

    private static final class TestMetadata {
        private MetadataState state = MetadataState.EMPTY;
        private long index;

        TestMetadata() {
            apply(new Command.CreateCluster("cluster", MetadataVersion.LATEST));
        }

        void apply(Command command) {
            index++;
            MetadataState.Applied applied =
                    state.apply(index, new Proposal(new RequestId(new Uuid(1, 2), index, index), command));
            assertThat(applied.result().ok()).isTrue();
            state = applied.state();
        }

        ClusterImage image() {
            return state.image();
        }
    }
}
