package io.braid.broker;

import io.braid.broker.authentication.DeletedTokenOwners;
import io.braid.broker.authentication.IdentityProvider;
import io.braid.broker.authentication.ScramUsers;
import io.braid.broker.config.ListenerConfig;
import io.braid.broker.config.key.ApplicationListenerKeys;
import io.braid.broker.config.key.SaslKeys;
import io.braid.broker.metrics.Metric;
import io.braid.broker.resource.ClientMemory;
import io.braid.broker.token.IssuerKeyFile;
import io.braid.broker.token.TokenVerifier;
import io.braid.protocol.Principal;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule;

/** Creates the verifier of one listener's tokens, and reloads its keys. Owned by the thread that starts and stops the node. */
final class ListenerTokens implements AutoCloseable {
    private static final long CHECK_INTERVAL_MS = 500;

    private final BrokerContext node;
    private final ListenerConfig listener;
    private final ScheduledThreadPoolExecutor timer;
    private Optional<IdentityProvider> provider = Optional.empty();

    ListenerTokens(BrokerContext node, ListenerConfig listener) {
        this.node = node;
        this.listener = listener;
        this.timer =
                node.runtime().scheduler("braid-" + listener.listener().name().toLowerCase(Locale.ROOT) + "-tokens");
    }

    /** Returns empty if the listener accepts no tokens. */
    Optional<TokenVerifier> open() throws IOException {
        String file = node.values().get(ApplicationListenerKeys.TOKEN_KEYS_FILE);
        // The provider of the Kafka listeners does not open this one, which is often public.
        if (listener.hasOwn(SaslKeys.JWKS_URL, OAuthBearerLoginModule.OAUTHBEARER_MECHANISM)) {
            provider = Optional.of(new IdentityProvider(node.runtime(), listener));
            repeat(provider.get()::reloadKeys);
        } else if (file.isEmpty()) {
            return Optional.empty();
        }
        TokenVerifier verifier = new TokenVerifier(node.runtime()::wallMs, this::exists, provider);
        if (!file.isEmpty()) {
            IssuerKeyFile keys = new IssuerKeyFile(Path.of(file), verifier);
            repeat(keys::reload);
            node.metrics().bind(Metric.SECURITY_GAPS, () -> keys.hasProblems() ? 1 : 0, "token_keys");
            node.metrics().bind(Metric.SECURITY_GAPS, keys::keysWithoutIssuer, "token_issuers");
        }
        return Optional.of(verifier);
    }

    /** Deleting a user leaves its ACLs in place, so tokens must also depend on the user itself. */
    private BooleanSupplier exists(String user) {
        boolean unmanaged = !ClientMemory.isPerUser(node.config())
                || user.equals(Principal.ANONYMOUS.name())
                || DeletedTokenOwners.mayHaveOtherLogin(node.values(), user);
        return () -> unmanaged || ScramUsers.exists(node.metadata().image(), user);
    }

    void repeat(Runnable task) {
        var unused = timer.scheduleWithFixedDelay(task, CHECK_INTERVAL_MS, CHECK_INTERVAL_MS, TimeUnit.MILLISECONDS);
    }

    @Override
    public void close() {
        timer.shutdown();
        provider.ifPresent(IdentityProvider::close);
    }
}
