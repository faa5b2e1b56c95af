package io.braid.cli.operator;

import io.braid.broker.config.HostPort;
import io.braid.broker.link.MirrorStatus;
import io.braid.broker.operations.QuorumState;
import io.braid.broker.operations.ReplicaStatuses;
import io.braid.broker.operations.RequestSender;
import io.braid.broker.operator.DescribeHealthRequest;
import io.braid.broker.operator.DescribeHealthResponse;
import io.braid.broker.operator.DescribeMirrorsRequest;
import io.braid.broker.operator.DescribeMirrorsResponse;
import io.braid.broker.operator.DescribeShardsRequest;
import io.braid.broker.operator.DescribeShardsResponse;
import io.braid.broker.operator.OperatorApis;
import io.braid.broker.operator.OperatorResponse;
import io.braid.broker.operator.RestartCheck;
import io.braid.broker.operator.RestartCheckRequest;
import io.braid.broker.operator.RestartCheckResponse;
import io.braid.broker.operator.ShardStatsRequest;
import io.braid.broker.operator.ShardStatsResponse;
import io.braid.cli.console.Failure;
import io.braid.client.network.ClientSecurity;
import io.braid.client.network.LoginExchange;
import io.braid.controller.Command;
import io.braid.controller.CommandResult;
import io.braid.controller.MetadataVersion;
import io.braid.controller.Proposal;
import io.braid.controller.ProposalCodec;
import io.braid.controller.RequestId;
import io.braid.controller.balance.BalancerStatus;
import io.braid.image.BrokerImage;
import io.braid.image.Endpoint;
import io.braid.protocol.ApiCatalog;
import io.braid.protocol.network.ConnectOptions;
import io.braid.protocol.network.ProtocolClient;
import io.braid.protocol.network.ReconnectingLink;
import io.braid.quorum.message.DescribeBalancerRequest;
import io.braid.quorum.message.DescribeBalancerResponse;
import io.braid.quorum.message.SubmitCommandRequest;
import io.braid.quorum.message.SubmitCommandResponse;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/** A client for the operator API of brokers. Confined to one thread; methods block. */
public final class OperatorClient implements AutoCloseable {
    /** The operator APIs, and the Kafka APIs that authenticate and check the quorum. */
    private static final ApiCatalog APIS = OperatorApis.addTo(ApiCatalog.builder())
            .kafka(ApiKeys.SASL_HANDSHAKE)
            .kafka(ApiKeys.SASL_AUTHENTICATE)
            .kafka(ApiKeys.DESCRIBE_QUORUM)
            .build();

    private static final short VERSION = 0;

    /** The first version of DescribeQuorum that has the time of each voter's last response. */
    private static final short QUORUM_VERSION = 1;

    private final EventLoopGroup group;
    private final Duration timeout;
    private final ClientSecurity security;
    private final List<HostPort> brokers;
    private int next; // the index of the next broker to connect to
    private ProtocolClient current;
    private final Map<Endpoint, ReconnectingLink> byBroker = new HashMap<>();

    private OperatorClient(EventLoopGroup group, Duration timeout, ClientSecurity security, List<HostPort> brokers) {
        this.security = security;
        this.group = group;
        this.timeout = timeout;
        this.brokers = List.copyOf(brokers);
    }

    /**
     * Connects to the first reachable broker.
     *
     * @throws IOException with a one-line message if no broker is reachable
     */
    public static OperatorClient connect(List<HostPort> brokers, Duration timeout, ClientSecurity security)
            throws IOException, InterruptedException {
        EventLoopGroup group = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
        OperatorClient client = new OperatorClient(group, timeout, security, brokers);
        try {
            client.connectToNext();
            return client;
        } catch (IOException e) {
            shutDown(group);
            throw e;
        }
    }

    private void connectToNext() throws IOException, InterruptedException {
        IOException problem = new IOException("no broker is specified");
        for (int tries = 0; tries < brokers.size(); tries++) {
            HostPort broker = brokers.get(next);
            next = (next + 1) % brokers.size();
            try {
                current = await(connect(broker.host(), broker.port()), timeout.multipliedBy(2)); // connect, log in
                return;
            } catch (IOException e) {
                // The network layer appends the address, which the message already contains.
                problem = new IOException(e.getMessage().replaceFirst(": /[^ ]*$", ""), e);
            }
        }
        throw problem;
    }

    private CompletableFuture<ProtocolClient> connect(String host, int port) {
        ConnectOptions options = new ConnectOptions("braid-cli", timeout, security.tls(), security.verifiesHostname());
        return ProtocolClient.connect(host, port, APIS, group, options)
                .thenCompose(client -> logIn(client, host, port));
    }

    private CompletableFuture<ProtocolClient> logIn(ProtocolClient client, String host, int port) {
        if (security.login().isEmpty()) {
            return CompletableFuture.completedFuture(client);
        }
        return LoginExchange.run(client, security.login().get(), host, timeout)
                .thenApply(done -> client)
                .exceptionallyCompose(failure -> {
                    client.close();
                    return CompletableFuture.failedFuture(new IOException(
                            host + ":" + port + ": " + Failure.oneLine(failure), Failure.root(failure)));
                });
    }

    /**
     * Describes the brokers, pools and shards.
     *
     * @param topic a topic for which the response also lists its pools and the topics in them, or "" for none
     */
    public DescribeShardsResponse describe(String topic) throws IOException, InterruptedException {
        return send(new DescribeShardsRequest(topic), DescribeShardsResponse.class);
    }

    /** Returns the status of each replica. Omits fenced and unresponsive brokers. */
    ReplicaStatuses stats(DescribeShardsResponse cluster) throws IOException, InterruptedException {
        Map<Integer, ShardStatsResponse> stats = new TreeMap<>();
        for (BrokerImage broker : cluster.image().brokers()) {
            try {
                if (isReachable(cluster, broker)) {
                    ShardStatsRequest request =
                            isGateway(cluster) ? new ShardStatsRequest(broker.id()) : new ShardStatsRequest();
                    ShardStatsResponse response = requestFrom(cluster, broker, request, ShardStatsResponse.class);
                    if (response.brokerId() == broker.id()) {
                        stats.put(broker.id(), response);
                    }
                }
            } catch (IOException e) {
                // The broker may have just stopped, so its replicas are shown as unknown.
            }
        }
        return new ReplicaStatuses(stats);
    }

    /**
     * Returns the health report of each running broker, which has an error if the broker does not respond. Omits the
     * brokers of older releases.
     */
    public Map<Integer, DescribeHealthResponse> health(DescribeShardsResponse cluster) throws InterruptedException {
        Map<Integer, DescribeHealthResponse> reports = new TreeMap<>();
        for (BrokerImage broker : cluster.image().brokers()) {
            boolean supported = cluster.image().metadataVersion() >= MetadataVersion.HEALTH_CHECKS
                    || (!isGateway(cluster)
                            && broker.features().stream()
                                    .anyMatch(range -> range.name().equals(MetadataVersion.FEATURE)
                                            && range.max() >= MetadataVersion.HEALTH_CHECKS));
            try {
                if (supported && isReachable(cluster, broker)) {
                    reports.put(
                            broker.id(),
                            requestFrom(
                                    cluster,
                                    broker,
                                    new DescribeHealthRequest(broker.id()),
                                    DescribeHealthResponse.class));
                }
            } catch (IOException e) {
                reports.put(broker.id(), new DescribeHealthResponse(Errors.BROKER_NOT_AVAILABLE, e.getMessage()));
            }
        }
        return reports;
    }

    /** Returns the state of the quorum, which is unknown if no controller responds. */
    public QuorumState quorum() throws InterruptedException {
        RequestSender broker = (request, version) -> current.send(request.apiKey(), (short) version, request, timeout);
        try {
            QuorumState state = await(QuorumState.query(broker, QUORUM_VERSION), timeout);
            return state.partition().errorCode() == Errors.NONE.code() ? state : QuorumState.unknown();
        } catch (IOException e) {
            return QuorumState.unknown();
        }
    }

    private static boolean isGateway(DescribeShardsResponse cluster) {
        return cluster.listener().isEmpty();
    }

    private static boolean isReachable(DescribeShardsResponse cluster, BrokerImage broker) {
        return !broker.fenced()
                && (isGateway(cluster) || broker.endpoint(cluster.listener()).isPresent());
    }

    /** Sends a request to one broker, or to the gateway, which forwards it to the broker that the request names. */
    private <T extends OperatorResponse> T requestFrom(
            DescribeShardsResponse cluster, BrokerImage broker, ApiMessage request, Class<T> type)
            throws IOException, InterruptedException {
        if (isGateway(cluster)) {
            return checked(request(request, type));
        }
        ReconnectingLink link = byBroker.computeIfAbsent(
                broker.endpoint(cluster.listener()).orElseThrow(),
                at -> new ReconnectingLink(() -> connect(at.host(), at.port()), ReconnectingLink.Retirement.WHEN_IDLE));
        Duration limit = timeout.multipliedBy(link.hasConnection() ? 1 : 3); // connect, log in, request
        return checked(type.cast(await(link.send(request.apiKey(), VERSION, request, timeout), limit)));
    }

    /** Returns the reasons why a broker cannot be stopped safely now. */
    public List<RestartCheck.Reason> restartCheck(int brokerId) throws IOException, InterruptedException {
        return send(new RestartCheckRequest(brokerId), RestartCheckResponse.class)
                .reasons();
    }

    public BalancerStatus balancer() throws IOException, InterruptedException {
        DescribeBalancerResponse response = request(new DescribeBalancerRequest(), DescribeBalancerResponse.class);
        if (response.error() != Errors.NONE) {
            throw rejection(response.error(), response.message());
        }
        return response.status();
    }

    /** Returns the status of all mirror links, without partitions. */
    public List<MirrorStatus> mirrors() throws IOException, InterruptedException {
        return send(new DescribeMirrorsRequest(), DescribeMirrorsResponse.class).links();
    }

    /** Returns the status of a mirror link with its most urgent partitions. */
    public MirrorStatus mirror(String link, int maxPartitions) throws IOException, InterruptedException {
        return send(new DescribeMirrorsRequest(link, 0, maxPartitions), DescribeMirrorsResponse.class)
                .links()
                .get(0);
    }

    /** Sends a request to any broker, and throws its error. */
    public <T extends OperatorResponse> T send(ApiMessage request, Class<T> type)
            throws IOException, InterruptedException {
        return checked(request(request, type));
    }

    /** Like {@link #send}, for a long operation that is not repeated on another broker. */
    public <T extends OperatorResponse> T sendOnce(ApiMessage request, Class<T> type, Duration limit)
            throws IOException, InterruptedException {
        return checked(type.cast(await(current.send(request.apiKey(), VERSION, request, limit), limit)));
    }

    /**
     * Submits a command to the controller.
     *
     * @throws IOException with a one-line message if the entire command is rejected
     */
    public CommandResult submit(Command command) throws IOException, InterruptedException {
        byte[] bytes = ProposalCodec.encode(new Proposal(new RequestId(Uuid.ZERO_UUID, 0, 0), command));
        CommandResult result = request(new SubmitCommandRequest(bytes), SubmitCommandResponse.class)
                .result();
        if (!result.ok()) {
            throw rejection(result.error(), result.message());
        }
        return result;
    }

    private static <T extends OperatorResponse> T checked(T response) throws IOException {
        if (response.error() != Errors.NONE) {
            throw rejection(response.error(), response.message());
        }
        return response;
    }

    private static IOException rejection(Errors error, String message) {
        String text = message.isEmpty() ? error.message() : message;
        return new IOException(
                error.exception() instanceof AuthorizationException ? Failure.oneLine(error.exception(text)) : text);
    }

    /**
     * Sends a request to the current broker, and fails over to the others if it does not respond. Commands are
     * idempotent, so a retry is safe.
     */
    private <T extends ApiMessage> T request(ApiMessage request, Class<T> type)
            throws IOException, InterruptedException {
        for (int tries = 1; ; tries++) {
            try {
                return request(current, request, type);
            } catch (IOException e) {
                if (tries == brokers.size()) {
                    throw e;
                }
                current.close();
                connectToNext();
            }
        }
    }

    private <T extends ApiMessage> T request(ProtocolClient client, ApiMessage request, Class<T> type)
            throws IOException, InterruptedException {
        return type.cast(await(client.send(request.apiKey(), VERSION, request, timeout), timeout));
    }

    private static <T> T await(CompletableFuture<T> response, Duration timeout)
            throws IOException, InterruptedException {
        try {
            return response.get(timeout.toMillis() + 500, TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            throw new IOException(Failure.oneLine(e), e);
        } catch (TimeoutException e) {
            throw new IOException("no response within " + timeout.toSeconds() + " s", e);
        }
    }

    @Override
    public void close() {
        byBroker.values().forEach(ReconnectingLink::close);
        current.close();
        shutDown(group);
    }

    private static void shutDown(EventLoopGroup group) {
        var unused = group.shutdownGracefully(0, 1, TimeUnit.SECONDS);
    }
}
