package io.braid.broker.config.key;

import static io.braid.broker.config.value.ConfigKey.key;
import static io.braid.broker.config.value.ConfigKey.unused;
import static io.braid.broker.config.value.ConfigType.bool;
import static io.braid.broker.config.value.ConfigType.checked;
import static io.braid.broker.config.value.ConfigType.decimal;
import static io.braid.broker.config.value.ConfigType.integer;
import static io.braid.broker.config.value.ConfigType.longInteger;
import static io.braid.broker.config.value.ConfigType.secret;
import static io.braid.broker.config.value.ConfigType.text;

import io.braid.broker.config.value.ConfigKey;
import io.braid.broker.config.value.ConfigType;
import java.util.List;
import java.util.Set;

/** Kafka's keys for SASL. Each can be set per listener and per mechanism. See {@code ListenerConfig}. */
public final class SaslKeys {
    private static final Set<String> KNOWN = Set.of("PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512", "OAUTHBEARER", "GSSAPI");

    public static final ConfigKey<List<String>> MECHANISMS = key(
            "sasl.enabled.mechanisms",
            ConfigType.listOf(
                    "a list of PLAIN, SCRAM-SHA-256, SCRAM-SHA-512, OAUTHBEARER, GSSAPI",
                    false,
                    checked(KNOWN::contains)),
            "SCRAM-SHA-256,SCRAM-SHA-512",
            "The SASL mechanisms that clients can use to authenticate.");
    public static final ConfigKey<String> INITIAL_USERS = key(
            "sasl.initial.users.file",
            text(),
            "A file of users that are created if the cluster has no users yet. Each line defines one"
                    + " user, such as admin=SCRAM-SHA-256=[password=...]. The command bin/braid secure generates"
                    + " this file.");
    public static final ConfigKey<String> INITIAL_USERS_INLINE =
            key("sasl.initial.users", secret(), "Further initial users, in the format of sasl.initial.users.file.");
    public static final ConfigKey<String> INTER_BROKER_MECHANISM = key(
            "sasl.mechanism.inter.broker.protocol",
            text(),
            "With cluster.tls.from.listeners, the mechanism whose JAAS entry has the user name and password that the"
                    + " brokers share.");
    public static final ConfigKey<String> CONTROLLER_MECHANISM = key(
            "sasl.mechanism.controller.protocol",
            text(),
            "With cluster.tls.from.listeners, the mechanism whose JAAS entry has the user name and password for"
                    + " connections to controllers.");
    public static final ConfigKey<String> JAAS = key(
            "sasl.jaas.config",
            secret(),
            "The JAAS login module of a mechanism. For PLAIN, each user_NAME=\"PASSWORD\" option defines"
                    + " a user in addition to the cluster's users. For GSSAPI, it specifies the node's keytab. Set"
                    + " it only as listener.name.NAME.plain.sasl.jaas.config or"
                    + " listener.name.NAME.gssapi.sasl.jaas.config.");
    public static final ConfigKey<Integer> MAX_RECEIVE_SIZE = key(
            "sasl.server.max.receive.size",
            integer(1024, 1 << 20).in("bytes"),
            "65536",
            "The maximum size of a request from a client that has not authenticated yet.");
    public static final ConfigKey<Long> MAX_REAUTH_MS = key(
            "connections.max.reauth.ms",
            longInteger(0, Long.MAX_VALUE).in("ms"),
            "0",
            "The time after which a client must re-authenticate on its connection. With the value 0, a"
                    + " client must re-authenticate only when its token expires.");
    public static final ConfigKey<Integer> FAILURE_DELAY_MS = key(
            "connection.failed.authentication.delay.ms",
            integer(0, 10_000).in("ms"),
            "100",
            "The delay before the response to the first failed authentication of a user from an address."
                    + " The delay doubles with each further failure, up to 5 seconds.");
    public static final ConfigKey<String> JWKS_URL = key(
            "sasl.oauthbearer.jwks.endpoint.url",
            text(),
            "The https:// or file:// URL of the JSON Web Key Set with the keys that sign tokens.");
    public static final ConfigKey<List<String>> AUDIENCE = key(
            "sasl.oauthbearer.expected.audience",
            ConfigType.setOf("a list", text -> text),
            "The accepted audiences. The aud claim of a token must contain one of them.");
    public static final ConfigKey<String> ISSUER =
            key("sasl.oauthbearer.expected.issuer", text(), "The issuer that the iss claim of a token must match.");
    public static final ConfigKey<String> SUBJECT_CLAIM =
            key("sasl.oauthbearer.sub.claim.name", text(), "sub", "The token claim that provides the user name.");
    public static final ConfigKey<String> SCOPE_CLAIM =
            key("sasl.oauthbearer.scope.claim.name", text(), "scope", "The token claim that provides the scope.");
    public static final ConfigKey<Integer> CLOCK_SKEW_SECONDS = key(
            "sasl.oauthbearer.clock.skew.seconds",
            integer(0, 86_400).in("s"),
            "30",
            "The allowed difference between the clocks of the token issuer and this node.");
    public static final ConfigKey<Long> JWKS_REFRESH_MS = key(
            "sasl.oauthbearer.jwks.endpoint.refresh.ms",
            longInteger(1, Long.MAX_VALUE).in("ms"),
            "3600000",
            "The interval at which the node refreshes the keys from the JWKS endpoint.");
    public static final ConfigKey<Long> JWKS_RETRY_MS = key(
            "sasl.oauthbearer.jwks.endpoint.retry.backoff.ms",
            longInteger(1, Long.MAX_VALUE).in("ms"),
            "100",
            "The initial backoff after a failed attempt to retrieve the keys from the JWKS endpoint.");
    public static final ConfigKey<Long> JWKS_RETRY_MAX_MS = key(
            "sasl.oauthbearer.jwks.endpoint.retry.backoff.max.ms",
            longInteger(1, Long.MAX_VALUE).in("ms"),
            "10000",
            "The maximum backoff between attempts to retrieve the keys from the JWKS endpoint.");

    public static final ConfigKey<String> KERBEROS_SERVICE = key(
            "sasl.kerberos.service.name",
            text(),
            "The first component of the node's Kerberos principal, such as kafka for kafka/host@REALM."
                    + " Clients must use the same service name.");
    public static final ConfigKey<List<String>> KERBEROS_USERS = key(
            "sasl.kerberos.principal.to.local.rules",
            ConfigType.setOf("a list", text -> text),
            "DEFAULT",
            "The rules that map Kerberos principals to user names, like auth_to_local in krb5.conf."
                    + " DEFAULT maps alice@REALM to alice if REALM is the machine's default realm.");
    public static final ConfigKey<String> KINIT = key(
            "sasl.kerberos.kinit.cmd",
            text(),
            "/usr/bin/kinit",
            "The command that renews the node's ticket if the ticket comes from a ticket cache rather"
                    + " than a keytab.");
    public static final ConfigKey<Double> KERBEROS_RENEW_FACTOR = key(
            "sasl.kerberos.ticket.renew.window.factor",
            decimal(0, 1),
            "0.8",
            "The fraction of its lifetime after which the node's ticket is renewed.");
    public static final ConfigKey<Double> KERBEROS_RENEW_JITTER = key(
            "sasl.kerberos.ticket.renew.jitter",
            decimal(0, 1),
            "0.05",
            "The random jitter that is added to the ticket renewal time.");
    public static final ConfigKey<Long> KERBEROS_MIN_RENEW_MS = key(
            "sasl.kerberos.min.time.before.relogin",
            longInteger(0, Long.MAX_VALUE).in("ms"),
            "60000",
            "The minimum time between two ticket renewals.");

    private static final String CLIENT_ONLY =
            "These keys apply to the client side of SASL. Nodes authenticate each other with certificates.";

    /** Keys that are accepted but have no effect. */
    static final List<ConfigKey<?>> UNUSED = List.of(
            unused("sasl.client.callback.handler.class", text(), "", CLIENT_ONLY),
            unused("sasl.login.callback.handler.class", text(), "", CLIENT_ONLY),
            unused("sasl.login.class", text(), "", CLIENT_ONLY),
            unused("sasl.login.refresh.window.factor", decimal(0.5, 1), "0.8", CLIENT_ONLY),
            unused("sasl.login.refresh.window.jitter", decimal(0, 0.25), "0.05", CLIENT_ONLY),
            unused("sasl.login.refresh.min.period.seconds", integer(0, 900), "60", CLIENT_ONLY),
            unused("sasl.login.refresh.buffer.seconds", integer(0, 3600), "300", CLIENT_ONLY),
            unused("sasl.oauthbearer.header.urlencode", bool(), "false", CLIENT_ONLY),
            unused(
                    "sasl.server.callback.handler.class",
                    ConfigType.oneOf(
                            "", "org.apache.kafka.common.security.oauthbearer.OAuthBearerValidatorCallbackHandler"),
                    "",
                    "Tokens are always validated by Kafka's OAuthBearerValidatorCallbackHandler, and passwords by"
                            + " Braid's own handlers."));

    private SaslKeys() {}
}
