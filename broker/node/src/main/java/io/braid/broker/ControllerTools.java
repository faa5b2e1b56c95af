package io.braid.broker;

import io.braid.broker.admin.ApiVersionsHandler;
import io.braid.broker.admin.DescribeQuorumHandler;
import io.braid.broker.audit.ChangeAudit;
import io.braid.broker.config.NodeConfig;
import io.braid.broker.config.value.HostPort;
import io.braid.broker.handler.HandlerTable;
import io.braid.broker.handler.MetadataSource;
import io.braid.broker.operate.BrokerOnlyHandler;
import io.braid.broker.operate.DescribeControllersHandler;
import io.braid.broker.operate.UnregisterBrokerHandler;
import io.braid.broker.operate.UpdateFeaturesHandler;
import io.braid.broker.operate.VoterChanges;
import io.braid.controller.Command;
import io.braid.controller.CommandResult;
import io.braid.image.ClusterImage;
import io.braid.protocol.network.RequestHandler;
import io.braid.protocol.runtime.NodeRuntime;
import io.braid.quorum.ControllerChannel;
import io.braid.quorum.ControllerServer;
import io.braid.quorum.QuorumController;
import io.braid.quorum.message.AlterQuorumResponse;
import io.braid.quorum.message.QuorumInfo;
import io.braid.quorum.message.QuorumStatusRequest;
import io.braid.quorum.message.QuorumStatusResponse;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * Serves Kafka's tools on the controller listener ({@code --bootstrap-controller}, KIP-919). ACLs do not apply, because
 * anyone who can connect to this listener can already submit every command. Thread-safe.
 */
final class ControllerTools implements MetadataSource {
    private final NodeRuntime runtime;
    private final NodeConfig config;
    private volatile ControllerChannel channel;
    /** Null until the controller has started. */
    private volatile QuorumController controller;

    ControllerTools(NodeRuntime runtime, NodeConfig config) {
        this.runtime = runtime;
        this.config = config;
    }

    /** Returns the handlers. They close connections until the cluster exists, which makes clients retry. */
    ControllerServer.KafkaApis apis() {
        int nodeId = config.node().nodeId();
        HandlerTable.Builder builder = HandlerTable.builder()
                .kafkaWithCatalog(ApiKeys.API_VERSIONS, catalog -> new ApiVersionsHandler(catalog, nodeId, this))
                .kafka(
                        ApiKeys.DESCRIBE_CLUSTER,
                        new DescribeControllersHandler(
                                nodeId,
                                this,
                                this::address,
                                () -> controller.node().info().leaderId()))
                .kafka(ApiKeys.DESCRIBE_QUORUM, new DescribeQuorumHandler(this::quorum, runtime::wallMs))
                .kafka(ApiKeys.UPDATE_FEATURES, new UpdateFeaturesHandler(this))
                .kafka(ApiKeys.UNREGISTER_BROKER, new UnregisterBrokerHandler(this));
        new VoterChanges(this, change -> send(change, AlterQuorumResponse.class)).addTo(builder);
        BrokerOnlyHandler.addTo(builder);
        HandlerTable table = builder.build(HandlerTable.Guard.NONE);
        RequestHandler audited = new ChangeAudit(table);
        return new ControllerServer.KafkaApis(table.catalog(), request -> {
            if (controller == null || image().clusterId().isEmpty()) {
                request.close("this controller is starting");
            } else {
                audited.handle(request);
            }
        });
    }

    void serve(QuorumController started) {
        channel = started.channel();
        controller = started;
    }

    @Override
    public ClusterImage image() {
        return controller.node().image();
    }

    @Override
    public NodeRuntime runtime() {
        return runtime;
    }

    @Override
    public CompletableFuture<CommandResult> submit(Command command) {
        return controller.node().submit(command);
    }

    /** Returns this listener's address. A wildcard is replaced with the host that the node advertises to brokers. */
    private HostPort address() {
        HostPort bound = config.listeners().controller();
        HostPort named = bound.isWildcard() ? config.listeners().interBrokerAdvertised() : bound;
        return new HostPort(named.host(), controller.address().getPort());
    }

    private CompletableFuture<QuorumInfo> quorum() {
        return send(new QuorumStatusRequest(), QuorumStatusResponse.class).thenApply(QuorumStatusResponse::info);
    }

    private <R> CompletableFuture<R> send(ApiMessage request, Class<R> response) {
        return channel.send(request, Duration.ofMillis(config.quorum().requestTimeoutMs()))
                .thenApply(response::cast);
    }
}
