package io.braid.cli.quorum;

import io.braid.broker.config.value.HostPort;
import io.braid.cli.connection.Endpoint;
import io.braid.cli.connection.SecurityOptions;
import io.braid.cli.console.CliException;
import io.braid.cli.console.ConsoleCommand;
import io.braid.cli.console.Failure;
import io.braid.client.network.ClientSecurity;
import io.braid.client.network.ListenerCheck;
import io.braid.protocol.network.ConnectOptions;
import io.braid.protocol.network.MutualTls;
import io.braid.quorum.QuorumClient;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import org.apache.kafka.common.errors.SslAuthenticationException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Base class of the commands that connect to the controllers. */
@Command(sortOptions = false)
abstract class ControllerCommand extends ConsoleCommand {
    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(2);
    private static final String TLS_FIX =
            "pass the files of a node's cluster.tls.* settings as --tls-key, --tls-certificate and --tls-authority"
                    + " (from braid secure: node.key, node.pem and cluster-authority.pem)";

    @Option(
            names = {"--controller", "--bootstrap-controller"},
            paramLabel = "HOST:PORT",
            description =
                    "The controller.listener address of any controller. Default: bootstrap.controllers from"
                            + " --profile or --command-config, then $BRAID_CONTROLLER, then the current profile, then 127.0.0.1:9093.")
    private String controller;

    @Option(
            names = "--timeout",
            paramLabel = "SECONDS",
            description = "How long to search for the active controller. Default: 10.")
    private Duration timeout = Duration.ofSeconds(10);

    @Option(
            names = "--tls-key",
            paramLabel = "FILE",
            description = "The private key (PKCS #8 PEM), for controllers that set cluster.tls.key.file. Requires"
                    + " --tls-certificate and --tls-authority.")
    private Path tlsKey;

    @Option(names = "--tls-certificate", paramLabel = "FILE", description = "The certificate chain of that key (PEM).")
    private Path tlsCertificate;

    @Option(
            names = "--tls-authority",
            paramLabel = "FILE",
            description = "The CA certificates that sign the nodes' certificates (PEM).")
    private Path tlsAuthority;

    @Mixin
    private SecurityOptions security = new SecurityOptions(Endpoint.CONTROLLERS, () -> controller != null);

    @Option(names = "--json", description = "Print JSON, one object per line.")
    private boolean json;

    @Override
    protected final boolean json() {
        return json;
    }

    /** An action that uses the client. */
    @FunctionalInterface
    interface Work<T> {
        T with(QuorumClient client) throws IOException, InterruptedException;
    }

    /**
     * Connects to the controllers and runs the work.
     *
     * @throws CliException if the controllers reject a request or do not respond
     */
    <T> T call(Work<T> work) throws InterruptedException {
        return connectAndRun(
                Endpoint.CONTROLLERS.resolve(controller, Map.of(), security.source(), System.getenv()), work);
    }

    /**
     * Runs work that changes nothing. If the configuration names only brokers, it reaches the local controller with a warning,
     * because that controller may belong to another cluster.
     */
    <T> T query(Work<T> work) throws InterruptedException {
        List<HostPort> controllers = Endpoint.CONTROLLERS.resolve(
                controller,
                Map.of(),
                security.source(),
                System.getenv(),
                problem -> console.error("querying the local controller, because " + problem));
        return connectAndRun(controllers, work);
    }

    private <T> T connectAndRun(List<HostPort> controllers, Work<T> work) throws InterruptedException {
        HostPort at = address(controllers);
        security.warnOfConflict(console);
        security.warnOfUnused(console);
        EventLoopGroup group = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
        try {
            ConnectOptions options = connect();
            try (QuorumClient client = new QuorumClient(at.host(), at.port(), group, timeout, options)) {
                return work.with(client);
            } catch (IOException e) {
                throw CliException.failed(explain(e, at, options.tls().isPresent()), e);
            }
        } catch (IOException e) {
            throw CliException.failed(e.getMessage(), e);
        } finally {
            var unused = group.shutdownGracefully(0, 1, TimeUnit.SECONDS);
        }
    }

    /** Adds the fix to a TLS failure. A controller just disconnects a client without TLS, so that case needs a probe. */
    private String explain(IOException failure, HostPort at, boolean clientUsesTls) {
        boolean tlsFailed = Stream.<Throwable>iterate(failure, Objects::nonNull, Throwable::getCause)
                .anyMatch(SSLException.class::isInstance);
        if (clientUsesTls && tlsFailed) {
            return Failure.withFix(failure.getMessage(), TLS_FIX);
        }
        if (failure instanceof QuorumClient.RejectedException) {
            return failure.getMessage();
        }
        if (Endpoint.probe(at, PROBE_TIMEOUT).isPresent()) {
            return Failure.withFix(failure.getMessage(), "name a running controller with --controller");
        }
        boolean controllerUsesTls = new ListenerCheck(Optional.empty(), Optional.empty())
                .mismatch(at.host(), at.port(), PROBE_TIMEOUT)
                .filter(SslAuthenticationException.class::isInstance)
                .isPresent();
        if (controllerUsesTls && !clientUsesTls) {
            return Failure.withFix(at + " uses TLS, but this command does not", TLS_FIX);
        }
        return clientUsesTls && !controllerUsesTls
                ? Failure.withFix(
                        failure.getMessage(),
                        "if the controller has no cluster.tls.key.file, omit the --tls-* options and the client's TLS settings")
                : failure.getMessage();
    }

    private ConnectOptions connect() throws IOException {
        if (tlsKey == null && tlsCertificate == null && tlsAuthority == null) {
            ClientSecurity client = security.forBraid(Map.of());
            return new ConnectOptions(
                    "braid-cli", ConnectOptions.DEFAULT.connectTimeout(), client.tls(), client.verifiesHostname());
        }
        if (tlsKey == null || tlsCertificate == null || tlsAuthority == null) {
            throw CliException.usage("--tls-key, --tls-certificate and --tls-authority must be specified together");
        }
        return ConnectOptions.DEFAULT.withTls(
                Optional.of(MutualTls.of(tlsKey, tlsCertificate, tlsAuthority).client()));
    }

    private HostPort address(List<HostPort> controllers) {
        if (timeout.toSeconds() < 1) {
            throw CliException.usage("--timeout must be at least 1");
        }
        // Any controller leads to the active one. The last address is not probed, so that the client reports the
        // failure.
        return controllers.subList(0, controllers.size() - 1).stream()
                .filter(address -> Endpoint.probe(address, ConnectOptions.DEFAULT.connectTimeout())
                        .isEmpty())
                .findFirst()
                .orElse(controllers.get(controllers.size() - 1));
    }
}
