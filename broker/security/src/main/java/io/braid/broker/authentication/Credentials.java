package io.braid.broker.authentication;

import io.braid.broker.config.key.DelegationTokenKeys;
import io.braid.broker.delegation.TokenKey;
import io.braid.image.ClusterImage;
import io.braid.image.acl.DelegationToken;
import io.braid.protocol.runtime.NodeRuntime;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.NameCallback;
import javax.security.auth.callback.UnsupportedCallbackException;
import javax.security.auth.login.AppConfigurationEntry;
import org.apache.kafka.common.security.auth.AuthenticateCallbackHandler;
import org.apache.kafka.common.security.plain.PlainAuthenticateCallback;
import org.apache.kafka.common.security.scram.ScramCredential;
import org.apache.kafka.common.security.scram.ScramCredentialCallback;
import org.apache.kafka.common.security.scram.internals.ScramFormatter;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.apache.kafka.common.security.token.delegation.internals.DelegationTokenCredentialCallback;

/**
 * Handles the callbacks of the PLAIN and SCRAM servers for one authentication attempt. An unknown user is treated like
 * a wrong password and costs the same work, so that clients cannot discover user names.
 */
final class Credentials implements AuthenticateCallbackHandler {
    private static final String USER_OPTION = "user_";

    /** Kafka's Java client converts a session lifetime to nanoseconds, which overflows for a token that never expires. */
    private static final long MAX_TOKEN_SESSION_MS = TimeUnit.DAYS.toMillis(3650);

    private final NodeRuntime runtime;
    private final Supplier<ClusterImage> image;
    private final ScramMechanism mechanism;
    private final Map<String, ?> options;
    private final Optional<TokenKey> tokenKey;
    private volatile String user = "";
    private volatile BooleanSupplier unchanged = () -> true;

    /**
     * Creates the handler for one attempt.
     *
     * @param mechanism the SCRAM mechanism; PLAIN instead uses the credential that was set last
     * @param options the JAAS options, where {@code user_NAME} defines a password for PLAIN
     */
    Credentials(NodeRuntime runtime, Supplier<ClusterImage> image, ScramMechanism mechanism, Map<String, ?> options) {
        this(runtime, image, mechanism, options, Optional.empty());
    }

    /** Creates a handler that also accepts delegation tokens if it has their key. */
    Credentials(
            NodeRuntime runtime,
            Supplier<ClusterImage> image,
            ScramMechanism mechanism,
            Map<String, ?> options,
            Optional<TokenKey> tokenKey) {
        this.runtime = runtime;
        this.tokenKey = tokenKey;
        this.image = image;
        this.mechanism = mechanism;
        this.options = options;
    }

    /** Returns the name of the authenticating user, or an empty string if it is not known yet. */
    String user() {
        return user;
    }

    /** Returns whether the user still has the credentials that this attempt was checked against. */
    boolean unchanged() {
        return unchanged.getAsBoolean();
    }

    @Override
    public void configure(Map<String, ?> configs, String saslMechanism, List<AppConfigurationEntry> entries) {}

    @Override
    public void handle(Callback[] callbacks) throws UnsupportedCallbackException {
        for (Callback callback : callbacks) {
            if (callback instanceof NameCallback name) {
                user = name.getDefaultName();
                SaslLimits.checkUser(user);
                unchanged = ScramUsers.unchanged(image, user);
            } else if (callback instanceof PlainAuthenticateCallback plain) {
                plain.authenticated(isCorrect(plain.password()));
            } else if (callback instanceof DelegationTokenCredentialCallback token) {
                supplyToken(token);
            } else if (callback instanceof ScramCredentialCallback scram) {
                scram.scramCredential(credential(image.get(), mechanism));
            } else {
                throw new UnsupportedCallbackException(callback);
            }
        }
    }

    @Override
    public void close() {}

    /** Looks up the token whose id is the user name. Ids are random, so a client may learn that one is not valid. */
    private void supplyToken(DelegationTokenCredentialCallback callback) {
        TokenKey key = tokenKey.orElseThrow(() -> new ExplainedFailureException(
                "delegation tokens are disabled; set " + DelegationTokenKeys.SECRET + " on all brokers"));
        DelegationToken token = validToken()
                .orElseThrow(() -> new ExplainedFailureException("the delegation token is unknown or has expired"));
        unchanged = () -> validToken().isPresent();
        callback.scramCredential(key.credential(token.id(), mechanism));
        callback.tokenOwner(token.owner());
        callback.tokenExpiryTimestamp(Math.min(token.expiryMs(), runtime.wallMs() + MAX_TOKEN_SESSION_MS));
    }

    private Optional<DelegationToken> validToken() {
        return image.get().delegationTokens().valid(user, runtime.wallMs());
    }

    private boolean isCorrect(char[] password) {
        byte[] given = new String(password).getBytes(StandardCharsets.UTF_8);
        if (options.get(USER_OPTION + user) instanceof String expected) {
            return MessageDigest.isEqual(given, expected.getBytes(StandardCharsets.UTF_8));
        }
        ClusterImage current = image.get();
        ScramMechanism latest = ScramUsers.latest(current, user);
        return matches(password, latest, credential(current, latest));
    }

    private ScramCredential credential(ClusterImage current, ScramMechanism wanted) {
        // Both are computed for every user, so that the response time does not show which one applies.
        ScramCredential decoy = DecoyCredentials.of(current, user, wanted);
        return ScramUsers.credential(current, user, wanted).orElse(decoy);
    }

    private static boolean matches(char[] password, ScramMechanism mechanism, ScramCredential credential) {
        try {
            ScramFormatter formatter = new ScramFormatter(mechanism);
            byte[] salted = formatter.saltedPassword(new String(password), credential.salt(), credential.iterations());
            return MessageDigest.isEqual(formatter.storedKey(formatter.clientKey(salted)), credential.storedKey());
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e); // Every JVM provides these algorithms.
        }
    }
}
