package io.braid.broker.authentication;

import io.braid.broker.config.ListenerConfig;
import io.braid.broker.config.key.DelegationTokenKeys;
import io.braid.broker.config.key.SaslKeys;
import io.braid.broker.delegation.TokenKey;
import io.braid.image.ClusterImage;
import io.braid.protocol.runtime.NodeRuntime;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import javax.security.auth.login.AppConfigurationEntry;
import javax.security.sasl.SaslException;
import javax.security.sasl.SaslServer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.SaslConfigs;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.security.JaasContext;
import org.apache.kafka.common.security.oauthbearer.internals.OAuthBearerSaslServer;
import org.apache.kafka.common.security.plain.internals.PlainSaslServer;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.apache.kafka.common.security.scram.internals.ScramSaslServer;

/** The SASL mechanisms of one listener and the servers that implement them. Thread-safe. */
public final class ListenerLogins implements AutoCloseable {

    /** Starts authentication attempts with one mechanism. */
    @FunctionalInterface
    private interface Mechanism {
        Attempt begin() throws SaslException;
    }

    /**
     * An authentication attempt in progress.
     *
     * @param user the user name for the log; empty if it is not known
     * @param unchanged whether the user still has the credentials that the server checked
     * @param toUser maps the identity that the server authenticated to a user name
     */
    record Attempt(SaslServer server, Supplier<String> user, BooleanSupplier unchanged, UnaryOperator<String> toUser) {
        Attempt(SaslServer server, Supplier<String> user, BooleanSupplier unchanged) {
            this(server, user, unchanged, UnaryOperator.identity());
        }
    }

    private final NodeRuntime runtime;
    private final ListenerConfig config;
    private final Supplier<ClusterImage> image;
    private final Map<String, Mechanism> mechanisms = new HashMap<>();
    private final Map<String, Object> plainOptions = new HashMap<>();
    private Optional<KerberosService> kerberos = Optional.empty();
    private Optional<TokenValidator> tokens = Optional.empty();

    private ListenerLogins(NodeRuntime runtime, ListenerConfig config, Supplier<ClusterImage> image)
            throws IOException {
        this.runtime = runtime;
        this.config = config;
        this.image = image;
        try {
            for (String name : offered()) {
                if (!mechanisms.containsKey(name)) {
                    mechanisms.put(name, mechanism(name));
                }
            }
        } catch (IOException e) {
            close();
            throw e;
        }
    }

    /**
     * Creates the mechanisms of a SASL listener.
     *
     * @param image supplies the latest metadata image
     * @throws IOException with a one-line message if a setting is invalid
     */
    public static ListenerLogins of(NodeRuntime runtime, ListenerConfig config, Supplier<ClusterImage> image)
            throws IOException {
        return new ListenerLogins(runtime, config, image);
    }

    /** Returns the mechanisms that are offered to clients. */
    List<String> offered() {
        return config.get(SaslKeys.MECHANISMS);
    }

    /** Returns the JAAS options of PLAIN, which hold the passwords from the node's configuration. */
    Map<String, Object> plainOptions() {
        return plainOptions;
    }

    /** Returns the maximum session lifetime for the mechanism, or 0 if there is no limit. */
    long maxSessionMs(String mechanism) {
        return config.get(SaslKeys.MAX_REAUTH_MS, mechanism);
    }

    /** Returns the maximum size of a SASL message, which also applies to re-authentication. */
    int maxMessageBytes() {
        return config.get(SaslKeys.MAX_RECEIVE_SIZE);
    }

    /** Starts an attempt with one of the offered mechanisms. */
    Attempt begin(String mechanism) throws SaslException {
        return mechanisms.get(mechanism).begin();
    }

    private Mechanism mechanism(String name) throws IOException {
        return switch (name) {
            case PlainSaslServer.PLAIN_MECHANISM -> plain();
            case "OAUTHBEARER" -> oauthBearer();
            case SaslConfigs.GSSAPI_MECHANISM -> kerberos();
            default -> scram(ScramMechanism.forMechanismName(name));
        };
    }

    private Mechanism plain() throws IOException {
        Map<String, Object> options = plainOptions;
        jaas(PlainSaslServer.PLAIN_MECHANISM).forEach(entry -> options.putAll(entry.getOptions()));
        return () -> {
            Credentials credentials = new Credentials(runtime, image, ScramMechanism.SCRAM_SHA_256, options);
            return new Attempt(new PlainSaslServer(credentials), credentials::user, credentials::unchanged);
        };
    }

    private Mechanism scram(ScramMechanism mechanism) {
        Optional<TokenKey> tokenKey = TokenKey.of(config.get(DelegationTokenKeys.SECRET));
        return () -> {
            Credentials credentials = new Credentials(runtime, image, mechanism, Map.of(), tokenKey);
            try {
                return new Attempt(
                        new ScramSaslServer(mechanism, Map.of(), credentials),
                        credentials::user,
                        credentials::unchanged);
            } catch (java.security.NoSuchAlgorithmException e) {
                throw new SaslException(e.getMessage(), e);
            }
        };
    }

    private Mechanism kerberos() throws IOException {
        JaasContext jaas = context(SaslConfigs.GSSAPI_MECHANISM)
                .orElseThrow(() -> config.unusable(
                        SaslKeys.JAAS, "is required for gssapi, because the node needs its own key to verify tickets"));
        KerberosService service = KerberosService.of(config, jaas);
        kerberos = Optional.of(service);
        return () -> {
            SaslServer server = service.newServer();
            return new Attempt(
                    server, () -> server.isComplete() ? server.getAuthorizationID() : "", () -> true, service::user);
        };
    }

    @Override
    public void close() {
        kerberos.ifPresent(KerberosService::close);
        tokens.ifPresent(TokenValidator::close);
    }

    /** Always verifies token signatures. Kafka's default accepts unsigned tokens, which anyone can forge. */
    private Mechanism oauthBearer() throws IOException {
        Map<String, Object> options = new HashMap<>();
        jaas("OAUTHBEARER").forEach(entry -> options.putAll(entry.getOptions()));
        TokenValidator validator = new TokenValidator(runtime, config, options);
        tokens = Optional.of(validator);
        return () -> {
            TokenCheck check = new TokenCheck(validator);
            return new Attempt(new OAuthBearerSaslServer(check), check::user, () -> true);
        };
    }

    private List<AppConfigurationEntry> jaas(String mechanism) throws IOException {
        return context(mechanism).map(JaasContext::configurationEntries).orElse(List.of());
    }

    /** Returns the JAAS configuration of a mechanism, or empty if there is none. */
    private Optional<JaasContext> context(String mechanism) throws IOException {
        Map<String, Object> settings = config.forKafka(mechanism);
        Object jaas = settings.get(SaslConfigs.SASL_JAAS_CONFIG);
        if (jaas == null) {
            return Optional.empty();
        }
        settings.put(mechanism.toLowerCase(Locale.ROOT) + "." + SaslConfigs.SASL_JAAS_CONFIG, jaas);
        try {
            return Optional.of(JaasContext.loadServerContext(
                    new ListenerName(config.listener().name()), mechanism, settings));
        } catch (KafkaException | IllegalArgumentException e) {
            throw config.unusable(SaslKeys.JAAS, "is invalid: " + innermost(e), e);
        }
    }

    static String innermost(Throwable failure) {
        Throwable cause = failure;
        while (cause.getCause() != null) {
            cause = cause.getCause();
        }
        return cause.getMessage();
    }
}
