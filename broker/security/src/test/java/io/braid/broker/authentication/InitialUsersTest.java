package io.braid.broker.authentication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.braid.controller.Command;
import io.braid.image.ClusterImage;
import io.braid.image.config.ConfigResourceType;
import io.braid.protocol.runtime.NodeRuntime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import org.apache.kafka.common.security.scram.internals.ScramCredentialUtils;
import org.apache.kafka.common.security.scram.internals.ScramFormatter;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class InitialUsersTest {
    @TempDir
    Path directory;

    private InitialUsers read(String text) throws IOException {
        return InitialUsers.read(
                Files.writeString(directory.resolve("users"), text).toString(), "");
    }

    @Test
    void acceptsPasswordsAndStoredCredentials() throws Exception {
        String stored = ScramCredentialUtils.credentialToString(
                new ScramFormatter(ScramMechanism.SCRAM_SHA_512).generateCredential("secret", 8192));

        Command created = read("alice=SCRAM-SHA-512=[" + stored
                        + "]\nbob=SCRAM-SHA-256=[iterations=5000,password=a=b,c]\n")
                .missing(NodeRuntime.SYSTEM, ClusterImage.EMPTY)
                .orElseThrow();

        assertThat(((Command.AlterConfigs) created).changes())
                .filteredOn(change -> change.is(ConfigResourceType.USER))
                .satisfiesExactly(
                        alice -> {
                            assertThat(alice.resourceName()).isEqualTo("alice");
                            assertThat(alice.operations().get(0).key()).isEqualTo("SCRAM-SHA-512");
                            assertThat(alice.operations().get(0).value()).isEqualTo(stored);
                        },
                        bob -> assertThat(bob.operations().get(0).value()).endsWith("iterations=5000"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "''                                             | the file defines no users",
                "alice                                          | the line for alice must have the form alice=SCRAM-SHA-256=[password=...]",
                "alice=secret                                   | the line for alice must have the form alice=SCRAM-SHA-256=[password=...]",
                "alice=SCRAM-SHA-1=[password=x]                 | the line for alice must have the form alice=SCRAM-SHA-256=[password=...]",
                "alice=SCRAM-SHA-256=[password=x] and           | the line for alice must have the form alice=SCRAM-SHA-256=[password=...]",
                "alice=SCRAM-SHA-256=[secret]                   | the credential of alice must be [password=...]",
                "alice=SCRAM-SHA-256=[iterations=2147483647,password=x] | the credential of alice must be [password=...]",
                "alice=SCRAM-SHA-256=[iterations=7,password=x]  | the credential of alice must be [password=...]",
            })
    void invalidFileIsReportedWithTheUser(String text, String problem) {
        assertThatThrownBy(() -> read(text))
                .isInstanceOf(IOException.class)
                .hasMessageStartingWith("sasl.initial.users.file=" + directory.resolve("users") + ": " + problem);
    }

    @Test
    @Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD) // backtracking would take days
    void aLongRunOfSpacesIsRejected() {
        assertThatThrownBy(() -> read("alice=," + " ".repeat(200_000) + "x"))
                .hasMessageContaining("the line for alice must have the form");
    }

    @Test
    void missingFileIsReported() {
        assertThatThrownBy(() -> InitialUsers.read("/no/such/file", ""))
                .hasMessage("sasl.initial.users.file=/no/such/file: cannot read /no/such/file: no such file");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "alice=SCRAM-SHA-256=[password=\"secret\"] | secret | 4096",
                "alice=SCRAM-SHA-256=[password=secret,iterations=8192] | secret | 8192",
                "alice=SCRAM-SHA-256=[password=a=b,c] | a=b,c | 4096",
                "alice=SCRAM-SHA-256=[password=\"\"a\"]b,salt=c\"],SCRAM-SHA-512=[password=\"x\"] | \"a\"]b,salt=c | 4096",
                "SCRAM-SHA-256=[name=\"alice\", iterations=5000, password=secret]~SCRAM-SHA-256=[name=bob,password=x] | secret | 5000",
                "alice=SCRAM-SHA-256=[password=secret]~alice=SCRAM-SHA-512=[password=other] | secret | 4096",
                "alice=SCRAM-SHA-256=[password=old]~alice=SCRAM-SHA-256=[password=new] | new | 4096",
                "bob=SCRAM-SHA-256=[password=x]~\uFEFFalice=SCRAM-SHA-256=[password=secret] | secret | 4096"
            })
    void passwordIsReadAsMeant(String lines, String password, int iterations) throws Exception {
        assertPasswordOfAlice(lines.replace('~', '\n'), password, iterations);
    }

    @Test
    void acceptsASaltedPassword() throws Exception {
        String salted = Base64.getEncoder()
                .encodeToString(
                        new ScramFormatter(ScramMechanism.SCRAM_SHA_256).saltedPassword("secret", new byte[3], 4096));

        assertPasswordOfAlice(
                "SCRAM-SHA-256=[name=alice,salt=\"AAAA\",saltedpassword=\"" + salted + "\"]", "secret", 4096);
    }

    private void assertPasswordOfAlice(String text, String password, int iterations) throws Exception {
        var created = (Command.AlterConfigs)
                read(text).missing(NodeRuntime.SYSTEM, ClusterImage.EMPTY).orElseThrow();
        var stored = created.changes().stream()
                .filter(change -> change.is(ConfigResourceType.USER)
                        && change.resourceName().equals("alice"))
                .flatMap(change -> change.operations().stream())
                .filter(operation -> operation.key().equals("SCRAM-SHA-256"))
                .map(operation -> ScramCredentialUtils.credentialFromString(operation.value()))
                .findFirst()
                .orElseThrow();
        ScramFormatter formatter = new ScramFormatter(ScramMechanism.SCRAM_SHA_256);

        assertThat(stored.serverKey())
                .isEqualTo(formatter.serverKey(formatter.saltedPassword(password, stored.salt(), iterations)));
    }
}
