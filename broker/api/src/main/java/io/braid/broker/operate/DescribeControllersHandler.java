package io.braid.broker.operate;

import io.braid.broker.access.Caller;
import io.braid.broker.config.value.HostPort;
import io.braid.broker.handler.ImmediateHandler;
import io.braid.broker.handler.MetadataSource;
import io.braid.image.ClusterImage;
import io.braid.image.ControllerImage;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.apache.kafka.common.message.DescribeClusterRequestData;
import org.apache.kafka.common.message.DescribeClusterResponseData;
import org.apache.kafka.common.message.DescribeClusterResponseData.DescribeClusterBroker;
import org.apache.kafka.common.protocol.Errors;

/**
 * Handles DescribeCluster on the controller listener (KIP-919): lists the controllers and names the active one.
 *
 * @param address returns this controller's address, which the metadata of a standalone node lacks
 * @param leaderId returns the active controller, or -1
 */
public record DescribeControllersHandler(
        int nodeId, MetadataSource metadata, Supplier<HostPort> address, IntSupplier leaderId)
        implements ImmediateHandler<DescribeClusterRequestData, DescribeClusterResponseData> {
    private static final byte CONTROLLERS = 2;

    @Override
    public DescribeClusterResponseData respondNow(Caller caller, short version, DescribeClusterRequestData request) {
        if (request.endpointType() != CONTROLLERS) {
            return failure(version, request, Errors.MISMATCHED_ENDPOINT_TYPE)
                    .setErrorMessage("this address is a controller listener; use --bootstrap-controller, or the"
                            + " address of a broker");
        }
        ClusterImage image = metadata.image();
        DescribeClusterResponseData response = new DescribeClusterResponseData()
                .setEndpointType(CONTROLLERS)
                .setClusterId(image.clusterId())
                .setControllerId(leaderId.getAsInt());
        for (ControllerImage controller : image.controllers()) {
            response.brokers().add(node(controller.nodeId(), controller.host(), controller.controllerPort()));
        }
        if (image.controllers().isEmpty()) {
            HostPort self = address.get();
            response.brokers().add(node(nodeId, self.host(), self.port()));
        }
        // Kafka's admin client retries after an error, but would cache a list without the active controller for
        // minutes.
        boolean leaderListed = response.brokers().find(response.controllerId()) != null;
        return leaderListed
                ? response
                : failure(version, request, Errors.LEADER_NOT_AVAILABLE)
                        .setErrorMessage("the active controller is not known yet");
    }

    private static DescribeClusterBroker node(int id, String host, int port) {
        return new DescribeClusterBroker().setBrokerId(id).setHost(host).setPort(port);
    }

    @Override
    public DescribeClusterResponseData failure(short version, DescribeClusterRequestData request, Errors error) {
        return new DescribeClusterResponseData().setErrorCode(error.code()).setErrorMessage(error.message());
    }
}
