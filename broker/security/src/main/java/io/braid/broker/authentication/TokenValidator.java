package io.braid.broker.authentication;

import io.braid.broker.config.ListenerConfig;
import io.braid.broker.config.key.SaslKeys;
import io.braid.broker.config.value.ConfigKey;
import io.braid.protocol.runtime.NodeRuntime;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URL;
import java.nio.file.Path;
import java.security.Key;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerToken;
import org.apache.kafka.common.security.oauthbearer.internals.secured.BasicOAuthBearerToken;
import org.apache.kafka.common.security.oauthbearer.internals.secured.JaasOptionsUtils;
import org.jose4j.jwa.AlgorithmConstraints;
import org.jose4j.jwk.JsonWebKey;
import org.jose4j.jwt.JwtClaims;
import org.jose4j.jwt.MalformedClaimException;
import org.jose4j.jwt.consumer.ErrorCodeValidator;
import org.jose4j.jwt.consumer.ErrorCodes;
import org.jose4j.jwt.consumer.InvalidJwtException;
import org.jose4j.jwt.consumer.JwtConsumer;
import org.jose4j.jwt.consumer.JwtConsumerBuilder;
import org.jose4j.jwt.consumer.JwtContext;
import org.jose4j.keys.resolvers.JwksVerificationKeyResolver;
import org.jose4j.lang.UnresolvableKeyException;

/**
 * Validates the tokens of one listener: signature, issuer, audience and lifetime. Kafka's validator is not usable here,
 * because it requires the JWKS server at startup and trims the user name. Thread-safe.
 */
final class TokenValidator implements AutoCloseable {
    private static final String MECHANISM = OAuthBearerLoginModule.OAUTHBEARER_MECHANISM;

    private final SigningKeys keys;
    private final JwtConsumer consumer;
    private final String userClaim;
    private final String scopeClaim;

    /**
     * Creates the validator without waiting for the JWKS server.
     *
     * @param jaasOptions may configure TLS to the JWKS server
     * @throws IOException with a one-line message if a setting is invalid
     */
    TokenValidator(NodeRuntime runtime, ListenerConfig config, Map<String, Object> jaasOptions) throws IOException {
        String url = config.get(SaslKeys.JWKS_URL, MECHANISM);
        String issuer = config.get(SaslKeys.ISSUER, MECHANISM);
        List<String> audience = config.get(SaslKeys.AUDIENCE, MECHANISM);
        require(config, !url.isEmpty(), SaslKeys.JWKS_URL, "tokens cannot be verified without keys");
        require(config, !issuer.isEmpty(), SaslKeys.ISSUER, "any holder of a key in the key set could issue tokens");
        require(config, !audience.isEmpty(), SaslKeys.AUDIENCE, "tokens for other services would be accepted");
        userClaim = config.get(SaslKeys.SUBJECT_CLAIM, MECHANISM);
        scopeClaim = config.get(SaslKeys.SCOPE_CLAIM, MECHANISM);
        try {
            keys = open(runtime, url, config, jaasOptions);
        } catch (IOException e) {
            throw config.unusable(SaslKeys.JWKS_URL, e.getMessage(), e);
        }
        consumer = new JwtConsumerBuilder()
                .setAllowedClockSkewInSeconds(config.get(SaslKeys.CLOCK_SKEW_SECONDS, MECHANISM))
                .setExpectedAudience(audience.toArray(String[]::new))
                .setExpectedIssuer(issuer)
                .setJwsAlgorithmConstraints(AlgorithmConstraints.DISALLOW_NONE)
                .setRequireExpirationTime()
                .setRequireIssuedAt()
                .setVerificationKeyResolver((signature, context) ->
                        new JwksVerificationKeyResolver(keys.current()).resolveKey(signature, context))
                .build();
    }

    private static void require(ListenerConfig config, boolean given, ConfigKey<?> key, String otherwise)
            throws IOException {
        if (!given) {
            throw config.unusable(key, "is not set, so " + otherwise);
        }
    }

    private static SigningKeys open(
            NodeRuntime runtime, String address, ListenerConfig config, Map<String, Object> jaasOptions)
            throws IOException {
        try {
            URI uri = new URI(address);
            String scheme = String.valueOf(uri.getScheme()).toLowerCase(Locale.ROOT);
            if (scheme.equals("file") && !uri.isOpaque()) {
                return new FileSigningKeys(Path.of(uri.getPath()));
            }
            if (!Set.of("http", "https").contains(scheme) || uri.getAuthority() == null) {
                throw new IOException("must start with https:// or file://");
            }
            URL url = uri.toURL();
            JaasOptionsUtils tls = new JaasOptionsUtils(jaasOptions);
            return new RemoteSigningKeys(
                    runtime,
                    url,
                    tls.shouldCreateSSLSocketFactory(url)
                            ? Optional.of(tls.createSSLSocketFactory())
                            : Optional.empty(),
                    new RemoteSigningKeys.Schedule(
                            config.get(SaslKeys.JWKS_REFRESH_MS, MECHANISM),
                            config.get(SaslKeys.JWKS_RETRY_MS, MECHANISM),
                            config.get(SaslKeys.JWKS_RETRY_MAX_MS, MECHANISM)));
        } catch (URISyntaxException e) {
            throw new IOException("is not a valid URL: " + e.getReason(), e);
        } catch (KafkaException | IllegalArgumentException e) {
            throw new IOException("is invalid: " + ListenerLogins.innermost(e), e);
        }
    }

    /** The claim that names the user. */
    String userClaim() {
        return userClaim;
    }

    boolean hasKeys() {
        return !keys.current().isEmpty();
    }

    /** See {@link SigningKeys#refresh}. */
    Optional<CompletableFuture<Void>> refreshKeys() {
        return keys.refresh();
    }

    Set<Key> keys() {
        return keys.current().stream().map(JsonWebKey::getKey).collect(Collectors.toSet());
    }

    /** Checks the signature and the registered claims of a token that has passed {@link SaslLimits#checkToken}. */
    JwtContext verify(String token) throws InvalidJwtException {
        return consumer.process(token);
    }

    String userOf(JwtClaims claims) throws MalformedClaimException {
        String user = claims.getStringClaimValue(userClaim);
        if (user == null || user.isEmpty()) {
            throw new SaslAuthenticationException("the token has no claim " + userClaim);
        }
        if (!user.equals(user.trim()) || !user.equals(user.strip())) {
            throw new SaslAuthenticationException("the claim " + userClaim + " starts or ends with whitespace");
        }
        return user;
    }

    /** Returns whether newer keys could make a token valid. A rotation need not change the key id. */
    static boolean hasUnknownKey(InvalidJwtException invalid) {
        return invalid.getCause() instanceof UnresolvableKeyException
                || invalid.hasErrorCode(ErrorCodes.SIGNATURE_INVALID);
    }

    /** Omits the token, which the library quotes, and which may still be valid for another service. */
    static String reason(InvalidJwtException invalid, String token) {
        String reason = invalid.getErrorDetails().isEmpty()
                ? invalid.getMessage()
                : invalid.getErrorDetails().stream()
                        .map(ErrorCodeValidator.Error::getErrorMessage)
                        .collect(Collectors.joining("; "));
        return reason.replace(token, "...");
    }

    /** Validates a token for a Kafka connection, which gets all permissions of its user. */
    OAuthBearerToken validate(String token) throws InvalidJwtException, MalformedClaimException {
        JwtClaims claims = verify(token).getJwtClaims();
        String user = userOf(claims);
        if (claims.getClaimNames().contains(IdentityProvider.SCOPE_CLAIM)) {
            throw new ExplainedFailureException("the claim " + IdentityProvider.SCOPE_CLAIM
                    + " limits the token to stream.listener; request a token without that claim");
        }
        return new BasicOAuthBearerToken(
                token,
                scopes(claims.getClaimValue(scopeClaim)),
                claims.getExpirationTime().getValueInMillis(),
                user,
                claims.getIssuedAt().getValueInMillis());
    }

    private static Set<String> scopes(Object claim) {
        if (claim instanceof Collection<?> scopes) {
            return scopes.stream().map(String::valueOf).collect(Collectors.toSet());
        }
        return claim instanceof String scope ? Set.of(scope) : Set.of();
    }

    @Override
    public void close() {
        keys.close();
    }
}
