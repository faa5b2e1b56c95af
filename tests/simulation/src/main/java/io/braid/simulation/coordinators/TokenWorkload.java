package io.braid.simulation.coordinators;

import io.braid.client.network.SaslLogin;
import io.braid.simulation.SeededRandom;
import io.braid.simulation.cluster.Actor;
import io.braid.simulation.cluster.Cluster;
import io.braid.simulation.cluster.Machine;
import io.braid.simulation.cluster.Workload;
import io.braid.simulation.faults.ClockJumps;
import io.braid.simulation.kernel.SimProcess;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.NameCallback;
import javax.security.auth.callback.PasswordCallback;
import javax.security.sasl.SaslClient;
import org.apache.kafka.common.message.CreateDelegationTokenRequestData;
import org.apache.kafka.common.message.CreateDelegationTokenResponseData;
import org.apache.kafka.common.message.ExpireDelegationTokenRequestData;
import org.apache.kafka.common.message.ExpireDelegationTokenResponseData;
import org.apache.kafka.common.message.RenewDelegationTokenRequestData;
import org.apache.kafka.common.message.RenewDelegationTokenResponseData;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.security.plain.PlainLoginModule;
import org.apache.kafka.common.security.scram.ScramExtensionsCallback;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.apache.kafka.common.security.scram.internals.ScramSaslClient;

/** Creates, renews, expires and removes delegation tokens, and authenticates with them, on random brokers. */
public final class TokenWorkload extends Actor implements Workload {
    private static final int PORT = 9097;
    private static final long REMOVED = 0;
    private static final String REVOKED = "an expired or removed token never authenticates";
    private static final String KEPT = "a valid token authenticates";

    private final SeededRandom random;
    private final Connection connection;
    private final long skewMs;
    private final List<Token> tokens = new ArrayList<>();

    /** @param mayLag the nodes that were running at the last change, and know of it from metadata {@code version} on */
    private record Token(
            CreateDelegationTokenResponseData created, long expiryMs, long version, List<SimProcess> mayLag) {}

    public TokenWorkload(Cluster cluster) {
        super(cluster);
        random = world.random("tokens");
        connection = new Connection(cluster);
        skewMs = 500 + (world.has("clock-jumps") ? ClockJumps.MAX_ERROR_MS : 0);
        cluster.settings.merge("listeners", ",SASL_PLAINTEXT://{ip}:" + PORT, String::concat);
        cluster.settings.put(
                "listener.name.sasl_plaintext.plain.sasl.jaas.config",
                PlainLoginModule.class.getName() + " required user_owner=\"password\";");
        cluster.set("sasl.enabled.mechanisms=PLAIN,SCRAM-SHA-256 delegation.token.expiry.check.interval.ms=3000");
        cluster.set("delegation.token.secret.key=the-key-of-a-simulated-cluster-only");
    }

    @Override
    public void start() {
        world.spawn("token-client", () -> {
            while (world.isWriting()) {
                Machine broker = random.pick(cluster.machines);
                try (connection) {
                    connection.open(broker, PORT);
                    if (!tokens.isEmpty() && random.oneIn(2)) {
                        check(broker, random.pick(tokens));
                    } else if (authenticate(SaslLogin.plain("owner", "password").newClient(broker.host.ip()))) {
                        change(broker);
                    }
                } catch (ExecutionException e) {
                    world.log("no response: " + e.getCause());
                }
                Thread.sleep(random.below(1_200));
            }
        });
    }

    private void change(Machine broker) throws Exception {
        if (tokens.isEmpty() || random.oneIn(4)) {
            var request = new CreateDelegationTokenRequestData().setMaxLifetimeMs(random.between(1_000, 60_000));
            var created = connection.send(request, 2, CreateDelegationTokenResponseData.class);
            if (created.errorCode() == 0) {
                remember(broker, created, created.expiryTimestampMs());
            }
            return;
        }
        // The client forgets a token whose change has an unknown outcome.
        Token token = tokens.remove(random.below(tokens.size()));
        byte[] hmac = token.created.hmac();
        long periodMs = random.oneIn(4) ? -1 : random.between(1, 20_000);
        if (random.oneIn(2)) {
            var request = new RenewDelegationTokenRequestData().setHmac(hmac).setRenewPeriodMs(periodMs);
            var renewed = connection.send(request, 2, RenewDelegationTokenResponseData.class);
            onChanged(broker, token, renewed.errorCode(), renewed.expiryTimestampMs());
        } else {
            var request = new ExpireDelegationTokenRequestData().setHmac(hmac).setExpiryTimePeriodMs(periodMs);
            var expired = connection.send(request, 2, ExpireDelegationTokenResponseData.class);
            onChanged(broker, token, expired.errorCode(), periodMs < 0 ? REMOVED : expired.expiryTimestampMs());
        }
    }

    private void onChanged(Machine broker, Token token, short error, long expiryMs) {
        if (error == 0) {
            world.check(
                    expiryMs <= (token.expiryMs == REMOVED ? REMOVED : token.created.maxTimestampMs()),
                    REVOKED,
                    () -> broker + " renewed " + token);
            remember(broker, token.created, expiryMs);
        } else if (error == Errors.DELEGATION_TOKEN_NOT_FOUND.code()
                || error == Errors.DELEGATION_TOKEN_EXPIRED.code()) {
            world.check(mayHaveExpired(token), KEPT, () -> broker + " cannot change " + token);
            tokens.add(token);
        }
    }

    private void remember(Machine broker, CreateDelegationTokenResponseData created, long expiryMs) {
        world.log("token " + created.tokenId() + " expires at " + expiryMs);
        if (broker.isServing()) {
            tokens.add(new Token(
                    created,
                    expiryMs,
                    broker.image().version(),
                    cluster.machines.stream().map(Machine::process).toList()));
        }
    }

    private boolean mayHaveExpired(Token token) {
        return token.expiryMs <= System.currentTimeMillis() + skewMs;
    }

    private void check(Machine broker, Token token) throws Exception {
        if (token.mayLag.contains(broker.process())
                && (!broker.isServing() || broker.image().version() < token.version)) {
            return;
        }
        boolean expired = token.expiryMs < System.currentTimeMillis() - skewMs;
        boolean accepted = authenticate(new ScramSaslClient(ScramMechanism.SCRAM_SHA_256, callbacks -> {
            for (Callback callback : callbacks) {
                if (callback instanceof NameCallback name) {
                    name.setName(token.created.tokenId());
                } else if (callback instanceof PasswordCallback password) {
                    password.setPassword(Base64.getEncoder()
                            .encodeToString(token.created.hmac())
                            .toCharArray());
                } else if (callback instanceof ScramExtensionsCallback extensions) {
                    extensions.extensions(Map.of("tokenauth", "true"));
                }
            }
        }));
        world.check(!accepted || !expired, REVOKED, () -> broker + " accepted " + token);
        world.check(accepted || mayHaveExpired(token), KEPT, () -> broker + " rejected " + token);
        world.tally.count(accepted ? "tokens accepted" : "tokens rejected");
    }

    private boolean authenticate(SaslClient client) throws Exception {
        connection.send(new SaslHandshakeRequestData().setMechanism(client.getMechanismName()), 1, ApiMessage.class);
        byte[] message = client.evaluateChallenge(new byte[0]);
        while (message != null) {
            var response = connection.send(
                    new SaslAuthenticateRequestData().setAuthBytes(message), 2, SaslAuthenticateResponseData.class);
            if (response.errorCode() != 0) {
                return false;
            }
            message = client.isComplete() ? null : client.evaluateChallenge(response.authBytes());
        }
        return true;
    }
}
