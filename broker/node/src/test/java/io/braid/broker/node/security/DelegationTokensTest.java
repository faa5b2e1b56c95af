package io.braid.broker.node.security;

import static io.braid.broker.node.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.braid.broker.delegation.TokenService;
import io.braid.broker.node.Limit;
import io.braid.broker.node.TestNode;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.CreateDelegationTokenOptions;
import org.apache.kafka.clients.admin.DescribeDelegationTokenOptions;
import org.apache.kafka.clients.admin.ExpireDelegationTokenOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RenewDelegationTokenOptions;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialDeletion;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.token.delegation.DelegationToken;
import org.apache.kafka.common.security.token.delegation.TokenInformation;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** Tests delegation tokens with Kafka's admin client. {@code GatewayIdentityTest} covers several brokers. */
@Timeout(180)
public class DelegationTokensTest {
    private static final String SECRET = "the secret key";
    private static final long DAY_MS = 86_400_000;
    private static final int MAX_PER_OWNER = 5;
    private static final Map<String, Admin> USERS = new HashMap<>();

    @TempDir
    static Path data;

    private static TestNode node;

    @BeforeAll
    static void start() throws Exception {
        node = start(SECRET);
    }

    private static TestNode start(String secret) throws Exception {
        String users = Stream.of("root", "alice", "bob", "carol", "dave", "erin", "frank")
                .map(user -> " user_" + user + "=\"secret\"")
                .collect(Collectors.joining());
        return TestNode.start(
                data,
                "listeners",
                "SASL_PLAINTEXT://127.0.0.1:0,PLAINTEXT://127.0.0.1:0",
                "sasl.enabled.mechanisms",
                "PLAIN,SCRAM-SHA-256,SCRAM-SHA-512",
                "listener.name.sasl_plaintext.plain.sasl.jaas.config",
                "org.apache.kafka.common.security.plain.PlainLoginModule required" + users + ";",
                "connection.failed.authentication.delay.ms",
                "0",
                "authorizer.class.name",
                "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                "super.users",
                "User:root",
                "delegation.token.secret.key",
                secret,
                "delegation.token.expiry.check.interval.ms",
                "50",
                "delegation.token.max.per.owner",
                Integer.toString(MAX_PER_OWNER));
    }

    @AfterAll
    static void stop() {
        USERS.values().forEach(Admin::close);
        USERS.clear();
        node.close();
    }

    @Test
    void tokenAuthenticatesAsItsOwnerUntilItIsExpired() throws Exception {
        allow("alice", AclOperation.CREATE, ResourceType.TOPIC, "of-alice");
        DelegationToken token = create("alice", new CreateDelegationTokenOptions());
        TokenInformation info = token.tokenInfo();
        assertThat(info.owner()).isEqualTo(info.tokenRequester()).isEqualTo(user("alice"));
        assertThat(info.expiryTimestamp() - info.issueTimestamp()).isEqualTo(DAY_MS);
        assertThat(info.maxTimestamp() - info.issueTimestamp()).isEqualTo(7 * DAY_MS);

        try (Admin worker = withToken("SCRAM-SHA-256", token)) {
            worker.createTopics(List.of(new NewTopic("of-alice", 1, (short) 1)))
                    .all()
                    .get();
            assertFails(
                    worker.createTopics(List.of(new NewTopic("other", 1, (short) 1)))
                            .all(),
                    Errors.TOPIC_AUTHORIZATION_FAILED);
        }
        assertRejected(new DelegationToken(info, new byte[64]), "invalid credentials");

        as("alice").expireDelegationToken(token.hmac()).expiryTimestamp().get();
        assertRejected(token, "the delegation token is unknown or has expired");
        assertFails(
                as("alice").renewDelegationToken(token.hmac()).expiryTimestamp(), Errors.DELEGATION_TOKEN_NOT_FOUND);
    }

    @Test
    void deletedUserLosesItsTokensAndCreatesNoMoreOnAnOpenConnection() throws Exception {
        setPassword("leaver", ScramMechanism.SCRAM_SHA_256);
        DelegationToken token = create("leaver", new CreateDelegationTokenOptions());

        as("root")
                .alterUserScramCredentials(
                        List.of(new UserScramCredentialDeletion("leaver", ScramMechanism.SCRAM_SHA_256)))
                .all()
                .get();

        assertRejected(token, "the delegation token is unknown or has expired");
        assertFails(
                as("leaver").createDelegationToken().delegationToken(), Errors.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED);
    }

    @Test
    void replacedPasswordRevokesTheOtherMechanismButNoToken() throws Exception {
        setPassword("rotated", ScramMechanism.SCRAM_SHA_256);
        setPassword("rotated", ScramMechanism.SCRAM_SHA_512);
        assertThat(mechanisms("rotated")).hasSize(2);
        DelegationToken token = create("rotated", new CreateDelegationTokenOptions());

        setPassword("rotated", ScramMechanism.SCRAM_SHA_512);

        assertThat(mechanisms("rotated")).containsExactly(ScramMechanism.SCRAM_SHA_512);
        setPassword("rotated", ScramMechanism.SCRAM_SHA_256);
        assertThat(mechanisms("rotated")).hasSize(2);
        assertThat(as("rotated")
                        .renewDelegationToken(token.hmac())
                        .expiryTimestamp()
                        .get())
                .isPositive();
    }

    private static void setPassword(String user, ScramMechanism mechanism) throws Exception {
        as("root")
                .alterUserScramCredentials(List.of(
                        new UserScramCredentialUpsertion(user, new ScramCredentialInfo(mechanism, 4096), "secret")))
                .all()
                .get();
    }

    private static Stream<ScramMechanism> mechanisms(String user) throws Exception {
        return as("root").describeUserScramCredentials().description(user).get().credentialInfos().stream()
                .map(ScramCredentialInfo::mechanism);
    }

    @Test
    void onlyClientsThatAuthenticatedWithoutATokenManageTokens() throws Exception {
        DelegationToken token = create("root", new CreateDelegationTokenOptions());
        try (Admin worker = withToken("SCRAM-SHA-512", token);
                Admin anonymous = Admin.create(Map.of("bootstrap.servers", node.bootstrap(1)))) {
            for (Admin admin : List.of(worker, anonymous)) {
                Stream.of(
                                admin.createDelegationToken().delegationToken(),
                                admin.renewDelegationToken(token.hmac()).expiryTimestamp(),
                                admin.expireDelegationToken(token.hmac()).expiryTimestamp(),
                                admin.describeDelegationToken().delegationTokens())
                        .forEach(result -> assertFails(result, Errors.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED));
            }
        }
    }

    @Test
    void ownerAndRenewersChangeTheExpiryWithinTheLifetime() throws Exception {
        DelegationToken token = create(
                "bob",
                new CreateDelegationTokenOptions()
                        .renewers(List.of(user("carol")))
                        .maxLifetimeMs(2 * DAY_MS));
        long maxMs = token.tokenInfo().maxTimestamp();
        assertThat(maxMs - token.tokenInfo().issueTimestamp()).isEqualTo(2 * DAY_MS);

        assertFails(
                as("root").renewDelegationToken(token.hmac()).expiryTimestamp(),
                Errors.DELEGATION_TOKEN_OWNER_MISMATCH);
        assertFails(expire("root", token, -1), Errors.DELEGATION_TOKEN_OWNER_MISMATCH);
        assertThat(expire("bob", token, Long.MAX_VALUE).get()).isEqualTo(maxMs);
        long renewedMs = as("carol")
                .renewDelegationToken(token.hmac(), new RenewDelegationTokenOptions().renewTimePeriodMs(5 * DAY_MS))
                .expiryTimestamp()
                .get();
        assertThat(renewedMs).isBetween(token.tokenInfo().expiryTimestamp(), System.currentTimeMillis() + DAY_MS);
        assertThat(visible("carol", token).orElseThrow().tokenInfo().expiryTimestamp())
                .isEqualTo(renewedMs);

        expire("carol", token, 0).get();
        await("the expired token is deleted").until(() -> visible("bob", token).isEmpty());
    }

    @Test
    void aclsAllowCreatingAndDescribingTheTokensOfOthers() throws Exception {
        CreateDelegationTokenOptions forJob = new CreateDelegationTokenOptions().owner(user("job"));
        assertFails(
                as("dave").createDelegationToken(forJob).delegationToken(),
                Errors.DELEGATION_TOKEN_AUTHORIZATION_FAILED);
        allow("dave", AclOperation.CREATE_TOKENS, ResourceType.USER, "User:job");
        DelegationToken token = create("dave", forJob);
        assertThat(token.tokenInfo().owner()).isEqualTo(user("job"));
        assertThat(visible("dave", token).orElseThrow().tokenInfo().tokenRequester())
                .isEqualTo(user("dave"));

        assertThat(visible("bob", token)).isEmpty();
        allow(
                "bob",
                AclOperation.DESCRIBE,
                ResourceType.DELEGATION_TOKEN,
                token.tokenInfo().tokenId());
        assertThat(visible("bob", token).orElseThrow().hmac()).isEqualTo(token.hmac());
        assertThat(visible("carol", token)).isEmpty();
        allow("carol", AclOperation.DESCRIBE_TOKENS, ResourceType.USER, "User:job");
        assertThat(visible("carol", token)).isPresent();

        assertThat(describe(List.of(user("job"))))
                .extracting(DelegationToken::hmac)
                .containsExactly(token.hmac());
        assertThat(describe(List.of())).isEmpty();
        KafkaPrincipal group = new KafkaPrincipal("Group", "job");
        for (var options : List.of(
                new CreateDelegationTokenOptions().owner(group),
                new CreateDelegationTokenOptions().renewers(List.of(group)))) {
            assertFails(as("root").createDelegationToken(options).delegationToken(), Errors.INVALID_PRINCIPAL_TYPE);
        }
    }

    @Test
    @Limit(
            kind = Limit.Kind.STATE,
            of = "Delegation tokens of one owner",
            setting = "delegation.token.max.per.owner",
            error = "`POLICY_VIOLATION`")
    @Limit(
            kind = Limit.Kind.INPUT,
            of = "Renewers of a delegation token",
            value = TokenService.MAX_RENEWERS,
            error = "`INVALID_REQUEST`")
    @Limit(
            kind = Limit.Kind.INPUT,
            of = "User names in a delegation token",
            value = TokenService.MAX_NAMES_LENGTH,
            unit = "characters",
            error = "`INVALID_REQUEST`")
    void tokensAreLimitedInSizeAndNumber() throws Exception {
        for (List<KafkaPrincipal> renewers : List.of(
                Collections.nCopies(TokenService.MAX_RENEWERS + 1, user("r")),
                List.of(user("r".repeat(TokenService.MAX_NAMES_LENGTH))))) {
            assertFails(
                    as("erin")
                            .createDelegationToken(new CreateDelegationTokenOptions().renewers(renewers))
                            .delegationToken(),
                    Errors.INVALID_REQUEST);
        }
        for (int i = 0; i < MAX_PER_OWNER; i++) {
            create("erin", new CreateDelegationTokenOptions());
        }
        assertFails(as("erin").createDelegationToken().delegationToken(), Errors.POLICY_VIOLATION);
    }

    @Test
    void tokenSurvivesARestartWithTheSameKeyAndSecretsAreNotLogged() throws Exception {
        Queue<String> lines = new ConcurrentLinkedQueue<>();
        AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
            @Override
            protected void append(ILoggingEvent event) {
                lines.add(event.getFormattedMessage());
            }
        };
        Logger log = (Logger) LoggerFactory.getLogger("io.braid");
        Level level = log.getLevel();
        appender.start();
        log.addAppender(appender);
        log.setLevel(Level.INFO);
        try {
            DelegationToken token = create("frank", new CreateDelegationTokenOptions());
            stop();
            node = start("");
            try {
                assertRejected(token, "set delegation.token.secret.key");
                assertFails(
                        as("frank").describeDelegationToken().delegationTokens(),
                        Errors.DELEGATION_TOKEN_AUTH_DISABLED);
            } finally {
                stop();
                node = start(SECRET);
            }
            as("frank").renewDelegationToken(token.hmac()).expiryTimestamp().get();
            try (Admin worker = withToken("SCRAM-SHA-256", token)) {
                assertThat(worker.describeCluster().nodes().get()).hasSize(1);
            }

            assertThat(String.join("\n", lines))
                    .contains("token " + token.tokenInfo().tokenId() + " owner frank", "request=RenewDelegationToken")
                    .doesNotContain(SECRET, token.hmacAsBase64String(), Arrays.toString(token.hmac()));
        } finally {
            log.setLevel(level);
            log.detachAppender(appender);
        }
    }

    /** Returns the JAAS configuration with which a client authenticates with the token. */
    public static String jaas(DelegationToken token) {
        return "org.apache.kafka.common.security.scram.ScramLoginModule required tokenauth=\"true\" username=\""
                + token.tokenInfo().tokenId() + "\" password=\"" + token.hmacAsBase64String() + "\";";
    }

    private static Admin withToken(String mechanism, DelegationToken token) {
        return admin(mechanism, jaas(token));
    }

    private static Admin as(String user) {
        return USERS.computeIfAbsent(
                user,
                name -> admin(
                        "PLAIN",
                        "org.apache.kafka.common.security.plain.PlainLoginModule required username=\"" + name
                                + "\" password=\"secret\";"));
    }

    private static Admin admin(String mechanism, String jaas) {
        return Admin.create(Map.of(
                "bootstrap.servers",
                node.bootstrap(),
                "security.protocol",
                "SASL_PLAINTEXT",
                "sasl.mechanism",
                mechanism,
                "sasl.jaas.config",
                jaas));
    }

    private static KafkaPrincipal user(String name) {
        return new KafkaPrincipal(KafkaPrincipal.USER_TYPE, name);
    }

    private static DelegationToken create(String user, CreateDelegationTokenOptions options) throws Exception {
        return as(user).createDelegationToken(options).delegationToken().get();
    }

    private static Future<Long> expire(String user, DelegationToken token, long periodMs) {
        return as(user).expireDelegationToken(
                        token.hmac(), new ExpireDelegationTokenOptions().expiryTimePeriodMs(periodMs))
                .expiryTimestamp();
    }

    private static List<DelegationToken> describe(List<KafkaPrincipal> owners) throws Exception {
        return as("root")
                .describeDelegationToken(new DescribeDelegationTokenOptions().owners(owners))
                .delegationTokens()
                .get();
    }

    private static Optional<DelegationToken> visible(String user, DelegationToken token) throws Exception {
        return as(user).describeDelegationToken().delegationTokens().get().stream()
                .filter(listed ->
                        listed.tokenInfo().tokenId().equals(token.tokenInfo().tokenId()))
                .findFirst();
    }

    private static void allow(String user, AclOperation operation, ResourceType type, String name) throws Exception {
        AclBinding acl = new AclBinding(
                new ResourcePattern(type, name, PatternType.LITERAL),
                new AccessControlEntry("User:" + user, "*", operation, AclPermissionType.ALLOW));
        as("root").createAcls(List.of(acl)).all().get();
    }

    private static void assertFails(Future<?> result, Errors error) {
        assertThatThrownBy(result::get).hasCauseInstanceOf(error.exception().getClass());
    }

    private static void assertRejected(DelegationToken token, String message) {
        try (Admin worker = withToken("SCRAM-SHA-256", token)) {
            assertThatThrownBy(worker.describeCluster().nodes()::get)
                    .hasCauseInstanceOf(SaslAuthenticationException.class)
                    .hasMessageContaining(message);
        }
    }
}
