package io.braid.broker.config;

import static io.braid.broker.config.ConfigKey.key;
import static io.braid.broker.config.ConfigType.bool;
import static io.braid.broker.config.ConfigType.decimal;
import static io.braid.broker.config.ConfigType.integer;
import static io.braid.broker.config.ConfigType.require;
import static io.braid.broker.config.ConfigType.secret;
import static io.braid.broker.config.ConfigType.text;
import static io.braid.broker.config.ConfigType.whole;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Kafka's keys for logins by SASL. Each may be given for one listener alone, and there for one mechanism, see {@link ListenerConfig}.
 */
public final class SaslKeys {
    private static final Set<String> KNOWN = Set.of("PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512", "OAUTHBEARER", "GSSAPI");

    public static final ConfigKey<List<String>> MECHANISMS = key(
            "sasl.enabled.mechanisms",
            ConfigType.listOf("a list of PLAIN, SCRAM-SHA-256, SCRAM-SHA-512, OAUTHBEARER, GSSAPI", false, text -> {
                require(KNOWN.contains(text));
                return text;
            }),
            "SCRAM-SHA-256,SCRAM-SHA-512",
            "",
            "How clients may log in.");
    public static final ConfigKey<String> INITIAL_USERS = key(
            "sasl.initial.users.file",
            text(),
            "",
            "",
            "Users that the cluster gets while it has none, a line for each: admin=SCRAM-SHA-256=[password=...]. bin/braid secure"
                    + " writes one.");
    public static final ConfigKey<String> JAAS = key(
            "sasl.jaas.config",
            secret(),
            "",
            "",
            "For PLAIN, where user_NAME=\"PASSWORD\" adds a user to those of the cluster, and for GSSAPI, where it names the node's"
                    + " keytab. Only as listener.name.NAME.plain.sasl.jaas.config or ...gssapi.sasl.jaas.config.");
    public static final ConfigKey<Integer> MAX_RECEIVE_SIZE = key(
            "sasl.server.max.receive.size",
            integer(1024, 1 << 20),
            "65536",
            "bytes",
            "Largest request of a client that has not logged in.");
    public static final ConfigKey<Long> MAX_REAUTH_MS = key(
            "connections.max.reauth.ms",
            whole(0, Long.MAX_VALUE),
            "0",
            "ms",
            "Time after which a client has to log in again on its connection; 0 for never, unless its token expires.");
    public static final ConfigKey<Integer> FAILURE_DELAY_MS = key(
            "connection.failed.authentication.delay.ms",
            integer(0, 10_000),
            "100",
            "ms",
            "How long the first failure of a user at an address is not answered. It doubles with each further one, up to 5 s.");
    public static final ConfigKey<String> JWKS_URL = key(
            "sasl.oauthbearer.jwks.endpoint.url",
            text(),
            "",
            "",
            "Keys that sign tokens, as a JSON Web Key Set: https://... or file:///...");
    public static final ConfigKey<List<String>> AUDIENCE = key(
            "sasl.oauthbearer.expected.audience",
            ConfigType.setOf("a list", text -> text),
            "",
            "",
            "A token must be meant for one of these (claim aud).");
    public static final ConfigKey<String> ISSUER =
            key("sasl.oauthbearer.expected.issuer", text(), "", "", "Who must have made a token (claim iss).");
    public static final ConfigKey<String> SUBJECT_CLAIM = key(
            "sasl.oauthbearer.sub.claim.name", text(), "sub", "", "The claim of a token that becomes the user's name.");
    public static final ConfigKey<String> SCOPE_CLAIM =
            key("sasl.oauthbearer.scope.claim.name", text(), "scope", "", "The claim of a token that holds its scope.");
    public static final ConfigKey<Integer> CLOCK_SKEW_SECONDS = key(
            "sasl.oauthbearer.clock.skew.seconds",
            integer(0, 86_400),
            "30",
            "s",
            "How much the clock of those who make tokens may differ.");
    public static final ConfigKey<Long> JWKS_REFRESH_MS = key(
            "sasl.oauthbearer.jwks.endpoint.refresh.ms",
            whole(1, Long.MAX_VALUE),
            "3600000",
            "ms",
            "Time between two looks for new keys at an address.");
    public static final ConfigKey<Long> JWKS_RETRY_MS = key(
            "sasl.oauthbearer.jwks.endpoint.retry.backoff.ms",
            whole(1, Long.MAX_VALUE),
            "100",
            "ms",
            "First pause after keys could not be had.");
    public static final ConfigKey<Long> JWKS_RETRY_MAX_MS = key(
            "sasl.oauthbearer.jwks.endpoint.retry.backoff.max.ms",
            whole(1, Long.MAX_VALUE),
            "10000",
            "ms",
            "Longest such pause.");

    public static final ConfigKey<String> KERBEROS_SERVICE = key(
            "sasl.kerberos.service.name",
            text(),
            "",
            "",
            "First part of the principal that the node has in Kerberos, as clients give it too: kafka for kafka/host@REALM.");
    public static final ConfigKey<List<String>> KERBEROS_USERS = key(
            "sasl.kerberos.principal.to.local.rules",
            ConfigType.setOf("a list", text -> text),
            "DEFAULT",
            "",
            "Make users of Kerberos principals, as auth_to_local in krb5.conf does. DEFAULT: alice@REALM is alice where REALM is that of"
                    + " the machine.");
    public static final ConfigKey<String> KINIT = key(
            "sasl.kerberos.kinit.cmd",
            text(),
            "/usr/bin/kinit",
            "",
            "Renews the node's ticket where it has one from a cache, not from a keytab.");
    public static final ConfigKey<Double> KERBEROS_RENEW_FACTOR = key(
            "sasl.kerberos.ticket.renew.window.factor",
            decimal(0, 1),
            "0.8",
            "",
            "After which part of its life the node's ticket is renewed.");
    public static final ConfigKey<Double> KERBEROS_RENEW_JITTER =
            key("sasl.kerberos.ticket.renew.jitter", decimal(0, 1), "0.05", "", "How much that is varied at random.");
    public static final ConfigKey<Long> KERBEROS_MIN_RENEW_MS = key(
            "sasl.kerberos.min.time.before.relogin",
            whole(0, Long.MAX_VALUE),
            "60000",
            "ms",
            "Shortest time between two renewals.");

    private static final String OF_CLIENTS = "It is for those who log in; nodes know each other by certificates.";

    /** Taken without an effect. */
    static final List<ConfigKey<?>> UNUSED = unused();

    private SaslKeys() {}

    static List<ConfigKey<?>> all() {
        return List.of(
                MECHANISMS,
                INITIAL_USERS,
                JAAS,
                MAX_RECEIVE_SIZE,
                MAX_REAUTH_MS,
                FAILURE_DELAY_MS,
                JWKS_URL,
                AUDIENCE,
                ISSUER,
                SUBJECT_CLAIM,
                SCOPE_CLAIM,
                CLOCK_SKEW_SECONDS,
                JWKS_REFRESH_MS,
                JWKS_RETRY_MS,
                JWKS_RETRY_MAX_MS,
                KERBEROS_SERVICE,
                KERBEROS_USERS,
                KINIT,
                KERBEROS_RENEW_FACTOR,
                KERBEROS_RENEW_JITTER,
                KERBEROS_MIN_RENEW_MS);
    }

    private static List<ConfigKey<?>> unused() {
        List<ConfigKey<?>> keys = new ArrayList<>();
        for (String name : List.of(
                "sasl.mechanism.inter.broker.protocol",
                "sasl.mechanism.controller.protocol",
                "sasl.client.callback.handler.class",
                "sasl.login.callback.handler.class",
                "sasl.login.class")) {
            keys.add(key(name, text(), "", "", "").ignored(OF_CLIENTS));
        }
        keys.add(key("sasl.login.refresh.window.factor", decimal(0.5, 1), "0.8", "", "")
                .ignored(OF_CLIENTS));
        keys.add(key("sasl.login.refresh.window.jitter", decimal(0, 0.25), "0.05", "", "")
                .ignored(OF_CLIENTS));
        keys.add(key("sasl.login.refresh.min.period.seconds", integer(0, 900), "60", "", "")
                .ignored(OF_CLIENTS));
        keys.add(key("sasl.login.refresh.buffer.seconds", integer(0, 3600), "300", "", "")
                .ignored(OF_CLIENTS));
        keys.add(key("sasl.oauthbearer.header.urlencode", bool(), "false", "", "")
                .ignored(OF_CLIENTS));
        keys.add(key(
                        "sasl.server.callback.handler.class",
                        ConfigType.oneOf(
                                "", "org.apache.kafka.common.security.oauthbearer.OAuthBearerValidatorCallbackHandler"),
                        "",
                        "",
                        "")
                .ignored("Tokens are always checked by that class, passwords by Braid's own."));
        return List.copyOf(keys);
    }
}
