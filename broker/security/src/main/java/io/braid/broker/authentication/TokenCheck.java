package io.braid.broker.authentication;

import io.braid.broker.config.key.SaslKeys;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.UnsupportedCallbackException;
import javax.security.auth.login.AppConfigurationEntry;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.security.auth.AuthenticateCallbackHandler;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerExtensionsValidatorCallback;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerValidatorCallback;
import org.jose4j.jwt.MalformedClaimException;
import org.jose4j.jwt.consumer.InvalidJwtException;
import org.jose4j.jwt.consumer.JwtConsumer;
import org.jose4j.jwt.consumer.JwtConsumerBuilder;

/**
 * Validates the token for the OAUTHBEARER server in one authentication attempt. Unlike Kafka's callback handler, it
 * reports why a token is invalid and which user it names.
 */
final class TokenCheck implements AuthenticateCallbackHandler {
    private static final JwtConsumer READER = new JwtConsumerBuilder()
            .setSkipAllValidators()
            .setDisableRequireSignature()
            .setSkipSignatureVerification()
            .build();

    private final TokenValidator validator;
    private volatile String user = "";
    private boolean refreshed;

    TokenCheck(TokenValidator validator) {
        this.validator = validator;
    }

    /** Returns the unverified user name from the token, or an empty string if it is not known yet. */
    String user() {
        return user;
    }

    @Override
    public void configure(Map<String, ?> configs, String saslMechanism, List<AppConfigurationEntry> entries) {}

    @Override
    public void handle(Callback[] callbacks) throws UnsupportedCallbackException {
        for (Callback callback : callbacks) {
            if (callback instanceof OAuthBearerValidatorCallback token) {
                check(token);
            } else if (callback instanceof OAuthBearerExtensionsValidatorCallback extensions) {
                extensions.inputExtensions().map().keySet().forEach(extensions::valid);
            } else {
                throw new UnsupportedCallbackException(callback);
            }
        }
    }

    @Override
    public void close() {}

    private void check(OAuthBearerValidatorCallback callback) {
        String token = callback.tokenValue();
        SaslLimits.checkToken(token);
        user = named(token);
        try {
            callback.token(validator.validate(token));
        } catch (InvalidJwtException e) {
            if (TokenValidator.hasUnknownKey(e)) {
                onUnknownKey();
            }
            throw new SaslAuthenticationException(TokenValidator.reason(e, token));
        } catch (MalformedClaimException e) {
            throw new SaslAuthenticationException(e.getMessage());
        }
    }

    /** The issuer may have rotated its keys, with or without a new key id, so each login may wait for one refresh. */
    private void onUnknownKey() {
        if (!refreshed) {
            refreshed = true;
            Optional<CompletableFuture<Void>> refresh = validator.refreshKeys();
            if (refresh.isPresent()) {
                throw new KeysPendingException(refresh.get());
            }
        }
        if (!validator.hasKeys()) {
            throw new ExplainedFailureException(
                    "the broker has no signing keys from " + SaslKeys.JWKS_URL.name() + "; try again later");
        }
    }

    private String named(String token) {
        try {
            return READER.processToClaims(token).getClaimValue(validator.userClaim()) instanceof String name
                    ? name
                    : "";
        } catch (InvalidJwtException e) {
            return ""; // Validation reports the problem.
        }
    }
}
