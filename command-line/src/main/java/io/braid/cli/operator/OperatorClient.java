package io.braid.cli.operator;

import io.braid.broker.config.value.HostPort;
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
import io.braid.broker.operator.ErasuresResponse;
import io.braid.broker.operator.ListErasuresRequest;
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
import io.braid.controller.balance.BalancerStatus;
import io.braid.controller.state.Proposal;
import io.braid.controller.state.ProposalCodec;
import io.braid.controller.state.RequestId;
import io.braid.image.BrokerImage;
import io.braid.image.Endpoint;
import io.braid.image.Erasure;
import io.braid.image.ErasureExtent;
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
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/** A client for the operator API of brokers. Confined to one thread. Methods block, and throw an {@link OperatorException} if a request fails. */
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

    private final EventLoopGroup group = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final Duration timeout;
    private final ClientSecurity security;
    private final List<HostPort> brokers;
    private int next; // the index of the next broker to connect to
    private ProtocolClient current;
    private final Map<Endpoint, ReconnectingLink> byBroker = new HashMap<>();

    /**
     * Connects to the first reachable broker.
     *
     * @throws OperatorException with a one-line message if no broker is reachable
     */
    public OperatorClient(List<HostPort> brokers, Duration timeout, ClientSecurity security) {
        this.brokers = List.copyOf(brokers);
        this.timeout = timeout;
        this.security = security;
        try {
            connectToNext();
        } catch (OperatorException e) {
            shutDown();
            throw e;
        }
    }

    private void connectToNext() {
        OperatorException problem = new OperatorException("no broker is specified");
        for (int tries = 0; tries < brokers.size(); tries++) {
            HostPort broker = brokers.get(next);
            next = (next + 1) % brokers.size();
            try {
                current = await(connect(broker.host(), broker.port()), timeout.multipliedBy(2)); // connect, log in
                return;
            } catch (OperatorException e) {
                // The network layer appends the address, which the message already contains.
                problem = new OperatorException(e.getMessage().replaceFirst(": /[^ ]*$", ""), e);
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
                    return CompletableFuture.failedFuture(new OperatorException(
                            host + ":" + port + ": " + Failure.oneLine(failure), Failure.root(failure)));
                });
    }

    /**
     * Describes the brokers, pools and shards.
     *
     * @param topic a topic for which the response also lists its pools and the topics in them, or "" for none
     */
    public DescribeShardsResponse describe(String topic) {
        return send(new DescribeShardsRequest(topic), DescribeShardsResponse.class);
    }

    /** Returns the status of each replica. Omits fenced and unresponsive brokers. */
    ReplicaStatuses stats(DescribeShardsResponse cluster) {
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
            } catch (OperatorException e) {
                // The broker may have just stopped, so its replicas are shown as unknown.
            }
        }
        return new ReplicaStatuses(stats);
    }

    /**
     * Returns the health report of each running broker, which has an error if the broker does not respond.
     */
    public Map<Integer, DescribeHealthResponse> health(DescribeShardsResponse cluster) {
        Map<Integer, DescribeHealthResponse> reports = new TreeMap<>();
        for (BrokerImage broker : cluster.image().brokers()) {
            try {
                if (isReachable(cluster, broker)) {
                    ApiMessage request = new DescribeHealthRequest(broker.id());
                    reports.put(broker.id(), requestFrom(cluster, broker, request, DescribeHealthResponse.class));
                }
            } catch (OperatorException e) {
                reports.put(broker.id(), new DescribeHealthResponse(Errors.BROKER_NOT_AVAILABLE, e.getMessage()));
            }
        }
        return reports;
    }

    /** Returns the state of the quorum, which is unknown if no controller responds. */
    public QuorumState quorum() {
        RequestSender broker = (request, version) -> current.send(request.apiKey(), (short) version, request, timeout);
        try {
            QuorumState state = await(QuorumState.query(broker, QUORUM_VERSION), timeout);
            return state.partition().errorCode() == Errors.NONE.code() ? state : QuorumState.unknown();
        } catch (OperatorException e) {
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
            DescribeShardsResponse cluster, BrokerImage broker, ApiMessage request, Class<T> type) {
        if (isGateway(cluster)) {
            return send(request, type);
        }
        ReconnectingLink link = byBroker.computeIfAbsent(
                broker.endpoint(cluster.listener()).orElseThrow(),
                at -> new ReconnectingLink(() -> connect(at.host(), at.port()), ReconnectingLink.Retirement.WHEN_IDLE));
        Duration limit = timeout.multipliedBy(link.hasConnection() ? 1 : 3); // connect, log in, request
        return checked(type.cast(await(link.send(request.apiKey(), VERSION, request, timeout), limit)));
    }

    /** Returns the reasons why a broker cannot be stopped safely now. */
    public List<RestartCheck.Reason> restartCheck(int brokerId) {
        return send(new RestartCheckRequest(brokerId), RestartCheckResponse.class)
                .reasons();
    }

    public BalancerStatus balancer() {
        DescribeBalancerResponse response = request(new DescribeBalancerRequest(), DescribeBalancerResponse.class);
        if (response.error() != Errors.NONE) {
            throw rejection(response.error(), response.message());
        }
        return response.status();
    }

    /** Returns the status of all mirror links, without partitions. */
    public List<MirrorStatus> mirrors() {
        return send(new DescribeMirrorsRequest(), DescribeMirrorsResponse.class).links();
    }

    /** Returns the status of a mirror link with its most urgent partitions. */
    public MirrorStatus mirror(String link, int maxPartitions) {
        return send(new DescribeMirrorsRequest(link, 0, maxPartitions), DescribeMirrorsResponse.class)
                .links()
                .get(0);
    }

    /** Passes the receipts of all erasures to {@code each}, newest first, and returns their number. */
    public int forEachErasure(int pageSize, BiConsumer<Erasure, Optional<ErasureExtent>> each) {
        int count = 0;
        String after = "";
        do {
            ErasuresResponse page = send(new ListErasuresRequest("", after, pageSize), ErasuresResponse.class);
            page.receipts().forEach(receipt -> each.accept(receipt, page.extentOf(receipt)));
            count += page.receipts().size();
            after = page.next();
        } while (!after.isEmpty());
        return count;
    }

    /** Sends a request to any broker, and throws its error. */
    public <T extends OperatorResponse> T send(ApiMessage request, Class<T> type) {
        return checked(request(request, type));
    }

    /** Like {@link #send}, for a long operation that is not repeated on another broker. */
    public <T extends OperatorResponse> T sendOnce(ApiMessage request, Class<T> type, Duration limit) {
        return checked(exchange(request, type, limit));
    }

    /**
     * Submits a command to the controller.
     *
     * @throws OperatorException with a one-line message if the entire command is rejected
     */
    public CommandResult submit(Command command) {
        byte[] bytes = ProposalCodec.encode(new Proposal(new RequestId(Uuid.ZERO_UUID, 0, 0), command));
        CommandResult result = request(new SubmitCommandRequest(bytes), SubmitCommandResponse.class)
                .result();
        if (!result.ok()) {
            throw rejection(result.error(), result.message());
        }
        return result;
    }

    private static <T extends OperatorResponse> T checked(T response) {
        if (response.error() != Errors.NONE) {
            throw rejection(response.error(), response.message());
        }
        return response;
    }

    private static OperatorException rejection(Errors error, String message) {
        String text = message.isEmpty() ? error.message() : message;
        return new OperatorException(
                error.exception() instanceof AuthorizationException ? Failure.oneLine(error.exception(text)) : text);
    }

    /**
     * Sends a request to the current broker, and fails over to the others if it does not respond. Commands are
     * idempotent, so a retry is safe.
     */
    private <T extends ApiMessage> T request(ApiMessage request, Class<T> type) {
        for (int tries = 1; ; tries++) {
            try {
                return exchange(request, type, timeout);
            } catch (OperatorException e) {
                if (tries == brokers.size()) {
                    throw e;
                }
                current.close();
                connectToNext();
            }
        }
    }

    private <T extends ApiMessage> T exchange(ApiMessage request, Class<T> type, Duration limit) {
        return type.cast(await(current.send(request.apiKey(), VERSION, request, limit), limit));
    }

    private static <T> T await(CompletableFuture<T> response, Duration timeout) {
        try {
            return response.get(timeout.toMillis() + 500, TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            throw new OperatorException(Failure.oneLine(e), e);
        } catch (TimeoutException e) {
            throw new OperatorException("no response within " + timeout.toSeconds() + " s", e);
        } catch (InterruptedException e) {
            throw new InterruptException(e);
        }
    }

    @Override
    public void close() {
        byBroker.values().forEach(ReconnectingLink::close);
        current.close();
        shutDown();
    }

    private void shutDown() {
        var unused = group.shutdownGracefully(0, 1, TimeUnit.SECONDS);
    }
}
