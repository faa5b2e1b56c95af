package io.braid.broker.authentication;

import static org.apache.kafka.common.security.scram.internals.ScramMechanism.SCRAM_SHA_256;
import static org.apache.kafka.common.security.scram.internals.ScramMechanism.SCRAM_SHA_512;
import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.access.Caller;
import io.braid.broker.config.NodeConfig;
import io.braid.broker.handler.MetadataSource;
import io.braid.controller.Command;
import io.braid.controller.CommandResult;
import io.braid.controller.ConfigChange;
import io.braid.controller.MetadataVersion;
import io.braid.controller.state.LocalController;
import io.braid.image.ClusterImage;
import io.braid.image.acl.DelegationToken;
import io.braid.image.config.ConfigResourceType;
import io.braid.protocol.Principal;
import io.braid.protocol.runtime.NodeRuntime;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData.ScramCredentialDeletion;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData.ScramCredentialUpsertion;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Finds the passwords and tokens that remain from a metadata version at which the controller revoked nothing. */
class OldClusterRevocationTest implements MetadataSource {
    private final LocalController controller = new LocalController();

    @BeforeEach
    void createUser() {
        controller.apply(new Command.CreateCluster("old", (short) 10));
        set(SCRAM_SHA_256, 1);
        createToken("ann", "ann", 9);
    }

    @Test
    void secondPasswordFromAnOldBrokerIsReportedUntilItIsSetAgain() {
        set(SCRAM_SHA_512, 1);
        assertThat(ScramUsers.withUnverifiedPasswords(image())).isEmpty();

        var replace = ConfigChange.Operation.set(
                "SCRAM-SHA-512", "salt=AA==,stored_key=AA==,server_key=AA==,iterations=4096");
        controller.apply(new Command.AlterConfigs(
                List.of(new ConfigChange(ConfigResourceType.USER, "ann", false, List.of(replace))), false));
        assertThat(ScramUsers.withUnverifiedPasswords(image())).containsExactly("ann");

        controller.apply(new Command.RaiseMetadataVersion(MetadataVersion.LATEST));
        set(SCRAM_SHA_512, 2);
        set(SCRAM_SHA_256, 2);
        assertThat(ScramUsers.withUnverifiedPasswords(image())).isEmpty();

        set(SCRAM_SHA_512, 3);
        delete(SCRAM_SHA_512);
        assertThat(image().config(ConfigResourceType.LATEST_CREDENTIALS, "ann")).isEmpty();
    }

    @Test
    void ownersWithoutAPasswordAreSuspectsOnlyForTokensFromBeforeTheUpgrade() throws Exception {
        Map<String, String> kerberos = Map.of("sasl.enabled.mechanisms", "GSSAPI");
        createToken("bob", "ann", 9);
        controller.apply(new Command.RaiseMetadataVersion(MetadataVersion.LATEST));
        assertThat(owners("SASL_PLAINTEXT", kerberos)).containsExactly("bob");

        controller.apply(
                new Command.CreateDelegationToken(new DelegationToken("new", "eve", "eve", List.of(), 3, 9, 9), 1));
        assertThat(image().config((byte) 124, "tokens")).isEqualTo(Map.of("since.ms", "3"));
        assertThat(owners("SASL_PLAINTEXT", kerberos)).containsExactly("bob");

        controller.apply(new Command.SetDelegationTokenExpiry("bob", 4, 4));
        assertThat(owners("SASL_PLAINTEXT", kerberos)).isEmpty();
    }

    @Test
    void principalsFromOtherSourcesAreNotDeletedUsers() throws Exception {
        controller.apply(new Command.RaiseMetadataVersion(MetadataVersion.LATEST));
        createToken("bob", "bob", 9);
        createToken("CN=app", "CN=app", 9);
        createToken("impersonated", "ann", 9);
        createToken("expired", "expired", 1);
        assertThat(delete("bob", SCRAM_SHA_256)).isEqualTo(Errors.RESOURCE_NOT_FOUND);
        String mechanisms = "sasl.enabled.mechanisms";

        assertThat(owners("SASL_PLAINTEXT", Map.of())).containsExactly("CN=app", "bob");
        assertThat(owners("SASL_PLAINTEXT", Map.of(mechanisms, "GSSAPI"))).isEmpty();
        assertThat(owners("SASL_PLAINTEXT", Map.of(mechanisms, "OAUTHBEARER"))).isEmpty();
        assertThat(owners(
                        "SASL_PLAINTEXT",
                        Map.of(
                                mechanisms,
                                "PLAIN",
                                "listener.name.sasl_plaintext.plain.sasl.jaas.config",
                                "org.apache.kafka.common.security.plain.PlainLoginModule required user_bob=\"p\";")))
                .containsExactly("CN=app");
        assertThat(owners("SSL", Map.of("ssl.client.auth", "required"))).containsExactly("bob");
        assertThat(owners(
                        "SSL",
                        Map.of("ssl.client.auth", "required", "ssl.principal.mapping.rules", "RULE:^CN=(.*)$/$1/")))
                .isEmpty();
    }

    private Set<String> owners(String protocol, Map<String, String> settings) throws Exception {
        Map<String, String> all = new HashMap<>(settings);
        all.put("listeners", protocol + "://127.0.0.1:0");
        all.put("delegation.token.secret.key", "k".repeat(32));
        return DeletedTokenOwners.find(NodeConfig.parse(all).values(), image(), 5);
    }

    private void createToken(String owner, String requester, long expiryMs) {
        var token = new DelegationToken(owner, owner, requester, List.of(), 0, expiryMs, expiryMs);
        assertThat(controller.apply(new Command.CreateDelegationToken(token, 1)).ok())
                .isTrue();
    }

    private void set(ScramMechanism mechanism, int password) {
        var upsertion = new ScramCredentialUpsertion()
                .setName("ann")
                .setMechanism(mechanism.type())
                .setIterations(4096)
                .setSalt(new byte[16])
                .setSaltedPassword(new byte[] {(byte) password});
        assertThat(alter(new AlterUserScramCredentialsRequestData().setUpsertions(List.of(upsertion))))
                .isEqualTo(Errors.NONE);
    }

    private Errors delete(ScramMechanism mechanism) {
        return delete("ann", mechanism);
    }

    private Errors delete(String user, ScramMechanism mechanism) {
        var deletion = new ScramCredentialDeletion().setName(user).setMechanism(mechanism.type());
        return alter(new AlterUserScramCredentialsRequestData().setDeletions(List.of(deletion)));
    }

    private Errors alter(AlterUserScramCredentialsRequestData request) {
        var caller = new Caller(Principal.ANONYMOUS, "", InetSocketAddress.createUnresolved("localhost", 1), "");
        var response = new AlterUserScramCredentialsHandler(this).respond(caller, (short) 0, request);
        return Errors.forCode(response.join().results().get(0).errorCode());
    }

    @Override
    public ClusterImage image() {
        return controller.image();
    }

    @Override
    public NodeRuntime runtime() {
        return NodeRuntime.SYSTEM;
    }

    @Override
    public CompletableFuture<CommandResult> submit(Command command) {
        return controller.submit(command);
    }
}
