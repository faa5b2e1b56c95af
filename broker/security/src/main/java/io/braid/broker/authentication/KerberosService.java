package io.braid.broker.authentication;

import io.braid.broker.config.ListenerConfig;
import io.braid.broker.config.key.SaslKeys;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import javax.security.auth.kerberos.KerberosPrincipal;
import javax.security.auth.login.LoginException;
import javax.security.sasl.Sasl;
import javax.security.sasl.SaslException;
import javax.security.sasl.SaslServer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.SaslConfigs;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.internals.SecurityManagerCompatibility;
import org.apache.kafka.common.security.JaasContext;
import org.apache.kafka.common.security.authenticator.LoginManager;
import org.apache.kafka.common.security.authenticator.SaslServerCallbackHandler;
import org.apache.kafka.common.security.kerberos.KerberosLogin;
import org.apache.kafka.common.security.kerberos.KerberosName;
import org.apache.kafka.common.security.kerberos.KerberosShortNamer;

/**
 * The node's identity as a Kerberos service. Clients present service tickets, which the JDK verifies with the node's
 * key. Thread-safe; close it together with the listener.
 */
final class KerberosService implements AutoCloseable {
    private final LoginManager login;
    private final KerberosName name;
    private final Map<String, ?> configs;
    private final KerberosShortNamer users;

    private KerberosService(LoginManager login, KerberosName name, Map<String, ?> configs, KerberosShortNamer users) {
        this.login = login;
        this.name = name;
        this.configs = configs;
        this.users = users;
    }

    /**
     * Logs the node in to Kerberos. Blocks.
     *
     * @param jaas specifies the service principal and its keytab
     * @throws IOException with a one-line message if the settings are invalid or the realm does not know the node
     */
    static KerberosService of(ListenerConfig config, JaasContext jaas) throws IOException {
        Map<String, Object> configs = config.forKafka(SaslConfigs.GSSAPI_MECHANISM);
        List<String> rules = config.get(SaslKeys.KERBEROS_USERS, SaslConfigs.GSSAPI_MECHANISM);
        KerberosShortNamer users;
        try {
            users = KerberosShortNamer.fromUnparsedRules(defaultRealm(), rules);
        } catch (IllegalArgumentException e) {
            throw config.unusable(SaslKeys.KERBEROS_USERS, e.getMessage(), e);
        }
        LoginManager login = null;
        try {
            login = LoginManager.acquireLoginManager(jaas, SaslConfigs.GSSAPI_MECHANISM, KerberosLogin.class, configs);
            String principal = login.subject().getPrincipals(KerberosPrincipal.class).stream()
                    .map(KerberosPrincipal::getName)
                    .findFirst()
                    .orElseThrow(() -> new LoginException("the login produced no Kerberos principal"));
            return new KerberosService(login, KerberosName.parse(principal), configs, users);
        } catch (LoginException | KafkaException | IllegalArgumentException e) {
            if (login != null) {
                login.release();
            }
            throw config.unusable(SaslKeys.JAAS, "the Kerberos login of the node failed: " + e.getMessage(), e);
        }
    }

    /** Returns the machine's default realm, or an empty string if it has none. */
    private static String defaultRealm() {
        try {
            return new KerberosPrincipal("any", KerberosPrincipal.KRB_NT_PRINCIPAL).getRealm();
        } catch (IllegalArgumentException e) {
            return "";
        }
    }

    /**
     * Creates the SASL server for one client, on its event loop. The server gets no host name, which the JDK would look up
     * in both directions. It uses the principal of the node's login instead.
     */
    SaslServer newServer() throws SaslException {
        SaslServerCallbackHandler responses = new SaslServerCallbackHandler();
        responses.configure(configs, SaslConfigs.GSSAPI_MECHANISM, List.of());
        try {
            return SecurityManagerCompatibility.get()
                    .callAs(
                            login.subject(),
                            () -> Sasl.createSaslServer(
                                    SaslConfigs.GSSAPI_MECHANISM, name.serviceName(), null, configs, responses));

        } catch (CompletionException e) {
            throw new SaslException("cannot create a SASL server for " + name + ": " + e.getCause(), e.getCause());
        }
    }

    /**
     * Maps a client's Kerberos principal to a user name.
     *
     * @throws SaslAuthenticationException if the rules give it no valid name
     */
    String user(String principal) {
        try {
            return users.shortName(KerberosName.parse(principal));
        } catch (IOException | IllegalArgumentException e) {
            throw new SaslAuthenticationException("cannot map " + principal + " to a user name: " + e.getMessage(), e);
        }
    }

    @Override
    public void close() {
        login.release();
    }
}
