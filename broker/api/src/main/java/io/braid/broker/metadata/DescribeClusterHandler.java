package io.braid.broker.metadata;

import io.braid.broker.access.Authorizer;
import io.braid.broker.access.Caller;
import io.braid.broker.handler.ImmediateHandler;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.DescribeClusterRequestData;
import org.apache.kafka.common.message.DescribeClusterResponseData;
import org.apache.kafka.common.message.DescribeClusterResponseData.DescribeClusterBroker;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Handles DescribeCluster (KIP-700): lists the brokers, including fenced ones on request (KIP-1073). Controller
 * endpoints are not supported.
 */
public record DescribeClusterHandler(ListenerViews views, Authorizer authorizer)
        implements ImmediateHandler<DescribeClusterRequestData, DescribeClusterResponseData> {
    private static final byte BROKERS = 1;
    private static final byte CONTROLLERS = 2;

    @Override
    public DescribeClusterResponseData respondNow(Caller caller, short version, DescribeClusterRequestData request) {
        if (request.endpointType() != BROKERS) {
            return wrongEndpoint(version, request);
        }
        ListenerView view = views.of(caller.listener());
        DescribeClusterResponseData response = new DescribeClusterResponseData()
                .setClusterId(view.image().clusterId())
                .setControllerId(view.controllerId(views.nodeId()));
        for (ListenerView.Node node : view.nodes(request.includeFencedBrokers())) {
            response.brokers()
                    .add(new DescribeClusterBroker()
                            .setBrokerId(node.id())
                            .setHost(node.host())
                            .setPort(node.port())
                            .setRack(node.rack())
                            .setIsFenced(node.fenced()));
        }
        if (request.includeClusterAuthorizedOperations()) {
            response.setClusterAuthorizedOperations(clusterOperations(authorizer, caller));
        }
        return response;
    }

    @Override
    public DescribeClusterResponseData failure(short version, DescribeClusterRequestData request, Errors error) {
        return new DescribeClusterResponseData().setErrorCode(error.code()).setErrorMessage(error.message());
    }

    static int clusterOperations(Authorizer authorizer, Caller caller) {
        return authorizer.quietly().allowsOnCluster(caller, AclOperation.DESCRIBE)
                ? authorizer.allowedOperations(caller, ResourceType.CLUSTER, Authorizer.CLUSTER)
                : 0;
    }

    private DescribeClusterResponseData wrongEndpoint(short version, DescribeClusterRequestData request) {
        return request.endpointType() == CONTROLLERS
                ? failure(version, request, Errors.MISMATCHED_ENDPOINT_TYPE)
                        .setErrorMessage("The request was sent to an endpoint of type BROKER, but we wanted an endpoint"
                                + " of type CONTROLLER")
                : failure(version, request, Errors.UNSUPPORTED_ENDPOINT_TYPE)
                        .setErrorMessage("Unsupported endpoint type " + request.endpointType());
    }
}
