package io.braid.broker.authentication;

import io.braid.image.ClusterImage;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.List;
import java.util.Map;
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

/**
 * Handles the callbacks of the PLAIN and SCRAM servers for one authentication attempt. An unknown user is treated like
 * a wrong password and costs the same work, so that clients cannot discover user names.
 */
final class Credentials implements AuthenticateCallbackHandler {
    private static final String USER_OPTION = "user_";

    private final Supplier<ClusterImage> image;
    private final ScramMechanism mechanism;
    private final Map<String, ?> options;
    private volatile String user = "";
    private volatile BooleanSupplier unchanged = () -> true;

    /**
     * Creates the handler for one attempt.
     *
     * @param mechanism the SCRAM mechanism; PLAIN instead uses the credential that was set last
     * @param options the JAAS options, where {@code user_NAME} defines a password for PLAIN
     */
    Credentials(Supplier<ClusterImage> image, ScramMechanism mechanism, Map<String, ?> options) {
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
            } else if (callback instanceof ScramCredentialCallback scram) {
                scram.scramCredential(credential(image.get(), mechanism));
            } else {
                throw new UnsupportedCallbackException(callback);
            }
        }
    }

    @Override
    public void close() {}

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
