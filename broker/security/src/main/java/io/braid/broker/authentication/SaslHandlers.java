package io.braid.broker.authentication;

import io.braid.broker.component.Component;
import io.braid.broker.config.ListenerConfig;
import io.braid.broker.config.NodeConfig;
import io.braid.broker.config.key.SaslKeys;
import io.braid.broker.config.value.Listener;
import io.braid.broker.delegation.TokenSession;
import io.braid.broker.handler.HandlerTable;
import io.braid.broker.handler.MetadataSource;
import io.braid.protocol.Principal;
import io.braid.protocol.memory.Parallelism;
import io.braid.protocol.network.ConnectionState;
import io.braid.protocol.network.RequestContext;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import javax.security.sasl.SaslException;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.message.SaslHandshakeResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles SaslHandshake, in which a client chooses a mechanism, and SaslAuthenticate, which carries the mechanism's
 * messages. Clients use them to authenticate, and to re-authenticate before the session expires (KIP-368). Thread-safe.
 */
public final class SaslHandlers implements Component {
    private static final Logger LOG = LoggerFactory.getLogger(SaslHandlers.class);

    /** From this version on, SASL messages are wrapped in SaslAuthenticate requests instead of being sent raw. */
    private static final int FIRST_HANDSHAKE_WITH_REQUESTS = 1;

    private final Map<String, ListenerLogins> listeners;
    private final FailedLogins failures;
    private final MetadataSource metadata;
    private final ThreadPoolExecutor checkers;
    private final LoginQueue queue;
    private final Passwords passwords;

    /**
     * Creates the handlers.
     *
     * @param listeners the SASL listeners by name
     */
    private SaslHandlers(Map<String, ListenerLogins> listeners, long failureDelayMs, MetadataSource metadata) {
        this.metadata = metadata;
        this.listeners = Map.copyOf(listeners);
        this.failures = new FailedLogins(failureDelayMs);
        int threads = Math.max(1, Parallelism.ofProcess().threads() / 2);
        checkers = metadata.runtime().pool("braid-login", threads, 30, new LinkedBlockingQueue<>());
        Map<String, Object> options = new HashMap<>();
        listeners.values().forEach(logins -> options.putAll(logins.plainOptions()));
        queue = new LoginQueue(checkers);
        passwords = new Passwords(metadata.runtime(), metadata::image, options, failures, queue);
    }

    /**
     * Creates the handlers for all SASL listeners.
     *
     * @throws IOException with a one-line message if a setting is invalid
     */
    public static SaslHandlers of(NodeConfig config, MetadataSource metadata) throws IOException {
        Map<String, ListenerLogins> listeners = new HashMap<>();
        for (Listener listener : config.listeners().clients()) {
            ListenerConfig settings = ListenerConfig.of(config.values(), listener);
            if (settings.hasSasl()) {
                listeners.put(listener.name(), ListenerLogins.of(metadata.runtime(), settings, metadata::image));
            }
        }
        return new SaslHandlers(listeners, config.get(SaslKeys.FAILURE_DELAY_MS), metadata);
    }

    /** Returns the password checker for clients that do not use the Kafka protocol. */
    public Passwords passwords() {
        return passwords;
    }

    @Override
    public void addTo(HandlerTable.Builder builder) {
        // Librdkafka authenticates only if all versions are advertised.
        builder.kafka(ApiKeys.SASL_HANDSHAKE, this::handshake);
        builder.kafka(ApiKeys.SASL_AUTHENTICATE, this::authenticate);
        builder.kafka(ApiKeys.DESCRIBE_USER_SCRAM_CREDENTIALS, new DescribeUserScramCredentialsHandler(metadata));
        builder.kafka(ApiKeys.ALTER_USER_SCRAM_CREDENTIALS, new AlterUserScramCredentialsHandler(metadata));
    }

    @Override
    public void close() {
        checkers.shutdown();
        listeners.values().forEach(ListenerLogins::close);
    }

    private void handshake(RequestContext request) {
        SaslHandshakeResponseData response = new SaslHandshakeResponseData();
        ListenerLogins logins = listeners.get(request.listener());
        if (logins == null) {
            request.reply(response.setErrorCode(Errors.ILLEGAL_SASL_STATE.code()));
            return;
        }
        response.setMechanisms(logins.offered());
        String mechanism = ((SaslHandshakeRequestData) request.body()).mechanism();
        if (!logins.offered().contains(mechanism)) {
            LOG.warn(
                    "event=login_refused listener={} from={} reason=\"the client requested a mechanism other than {}\"",
                    request.listener(),
                    request.remoteAddress().getAddress().getHostAddress(),
                    logins.offered());
            request.connection().closeAfterResponses();
            request.reply(response.setErrorCode(Errors.UNSUPPORTED_SASL_MECHANISM.code()));
            return;
        }
        try {
            ConnectionState connection = request.connection();
            Optional<Login> before = connection.get(Login.class).filter(login -> connection.loggedIn());
            if (before.isPresent() && request.apiVersion() < FIRST_HANDSHAKE_WITH_REQUESTS) {
                request.close("re-authentication requires SaslHandshake version 1 or later");
                return;
            }
            connection.put(
                    new Login(metadata.runtime(), mechanism, logins.begin(mechanism), before.map(Login::mechanism)));
            if (request.apiVersion() < FIRST_HANDSHAKE_WITH_REQUESTS) {
                connection.awaitBareLogin();
            }
            request.reply(response);
        } catch (SaslException e) {
            LOG.error("event=login_not_begun {} mechanism={}", request.connection(), mechanism, e);
            request.close("cannot start authentication with " + mechanism + ": " + e.getMessage());
        }
    }

    private void authenticate(RequestContext request) {
        Optional<Login> login = request.connection().get(Login.class);
        if (login.isEmpty()) {
            request.connection().closeAfterResponses();
            request.reply(new SaslAuthenticateResponseData()
                    .setErrorCode(Errors.ILLEGAL_SASL_STATE.code())
                    .setErrorMessage("SaslAuthenticate must be preceded by SaslHandshake"));
            return;
        }
        byte[] token = ((SaslAuthenticateRequestData) request.body()).authBytes();
        int maxBytes = listeners.get(request.listener()).maxMessageBytes();
        if (token.length > maxBytes) { // an authenticated connection accepts much larger requests
            String problem = "the SASL message has " + token.length + " bytes, which exceeds "
                    + SaslKeys.MAX_RECEIVE_SIZE.name() + "=" + maxBytes;
            reject(
                    request,
                    login.get(),
                    new ExplainedFailureException(problem),
                    metadata.runtime().nowNs());
            return;
        }
        checkAfter(CompletableFuture.completedFuture(null), request, login.get(), token);
    }

    private void checkAfter(CompletableFuture<?> condition, RequestContext request, Login login, byte[] token) {
        try {
            queue.submitAfter(
                    condition, request.remoteAddress().getAddress(), token.length, () -> check(request, login, token));
        } catch (RejectedExecutionException e) {
            request.close(e.getMessage());
        }
    }

    private void check(RequestContext request, Login login, byte[] token) {
        ConnectionState connection = request.connection();
        if (connection.closed()) {
            request.close("the client has disconnected");
            return;
        }
        long startNs = metadata.runtime().nowNs();
        try {
            byte[] reply = login.evaluate(token);
            SaslAuthenticateResponseData response = new SaslAuthenticateResponseData().setAuthBytes(reply);
            if (!login.isComplete()) {
                request.reply(response);
                return;
            }
            Principal principal = login.principal(connection);
            afterDelay(request, login, true, startNs, () -> accept(request, login, principal, response));
        } catch (KeysPendingException e) {
            checkAfter(e.refreshed(), request, login, token);
        } catch (SaslException | AuthenticationException e) {
            reject(request, login, e, startNs);
        } catch (RuntimeException | StackOverflowError e) {
            LOG.error("event=login_failed {} mechanism={}", connection, login.mechanism(), e);
            request.close("authentication failed because of an internal broker error");
        }
    }

    private void accept(
            RequestContext request, Login login, Principal principal, SaslAuthenticateResponseData response) {
        BooleanSupplier exists = () -> ScramUsers.exists(metadata.image(), principal.name());
        boolean existed = exists.getAsBoolean();
        if (!login.credentialsUnchanged()) { // the password may be the same, so let the client try again
            request.close("the credentials of the user changed during authentication");
            return;
        }
        long sessionMs = login.sessionMs(listeners.get(request.listener()).maxSessionMs(login.mechanism()));
        request.connection()
                .put(new TokenSession(login.usedDelegationToken(), () -> existed && !exists.getAsBoolean()));
        request.connection()
                .logIn(
                        principal,
                        sessionMs < 0 ? 0 : metadata.runtime().nowNs() + TimeUnit.MILLISECONDS.toNanos(sessionMs));
        request.reply(response.setSessionLifetimeMs(Math.max(0, sessionMs)));
    }

    /** Rejects the client. The cause is only logged, so that the response does not help password guessing. */
    private void reject(RequestContext request, Login login, Exception cause, long startNs) {
        LOG.warn(
                "event=login_failed listener={} from={} mechanism={} user=\"{}\" reason=\"{}\"",
                request.listener(),
                request.remoteAddress().getAddress().getHostAddress(),
                login.mechanism(),
                sanitize(login.user()),
                sanitize(String.valueOf(cause.getMessage())));
        afterDelay(request, login, false, startNs, () -> {
            request.connection().closeAfterResponses();
            request.reply(new SaslAuthenticateResponseData()
                    .setErrorCode(Errors.SASL_AUTHENTICATION_FAILED.code())
                    .setErrorMessage(clientMessage(login, cause)));
        });
    }

    private static String clientMessage(Login login, Exception cause) {
        // The PLAIN server wraps the exceptions from its callback.
        if (cause.getCause() instanceof ExplainedFailureException wrapped) {
            return clientMessage(login, wrapped);
        }
        if (cause instanceof ExplainedFailureException) {
            return "Authentication failed: " + cause.getMessage();
        }
        // The nonce is checked before the password, so this message does not help password guessing.
        return String.valueOf(cause.getMessage()).contains("client nonce")
                ? "This client has a SCRAM bug, like librdkafka before 2.6.1. Upgrade the client, or use PLAIN"
                        + " over TLS"
                : "Authentication failed due to invalid credentials with SASL mechanism " + login.mechanism();
    }

    /**
     * Runs the action after the delay for failed attempts. If the user has too many failures, closes the connection
     * instead, because clients retry after a disconnect but not after an error.
     */
    private void afterDelay(RequestContext request, Login login, boolean correct, long startNs, Runnable action) {
        FailedLogins.Source source =
                FailedLogins.Source.of(request.remoteAddress().getAddress(), login.user());
        OptionalLong delay = failures.delayNs(source, correct, startNs);
        if (delay.isEmpty()) {
            request.close(FailedLogins.TOO_MANY);
            return;
        }
        long delayNs = startNs + delay.getAsLong() - metadata.runtime().nowNs();
        if (delayNs <= 0) {
            action.run();
            return;
        }
        try {
            var unused = request.connection().eventLoop().schedule(action, delayNs, TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException e) {
            request.close("the node is shutting down");
        }
    }

    static String sanitize(String text) {
        String line = text.replaceAll("[\\p{Cntrl}\"]", "?");
        return line.length() <= 200 ? line : line.substring(0, 200) + "...";
    }
}
