package io.braid.broker.http.cluster;

import io.braid.broker.http.Response;
import io.braid.broker.http.api.Call;
import io.braid.broker.http.api.Cluster;
import io.braid.broker.http.api.HttpError;
import io.braid.broker.http.api.Route;
import io.braid.quorum.message.DescribeBalancerRequest;
import io.braid.quorum.message.DescribeBalancerResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The route that explains the balancer's decisions. */
public record BalancerRoutes(Cluster cluster) {
    public List<Route> routes() {
        return List.of(Route.get("/v1/balancer", this::describe));
    }

    private CompletableFuture<Response> describe(Call call) {
        return call.client()
                .broker(cluster.nodeId())
                .request(new DescribeBalancerRequest(), 0, DescribeBalancerResponse.class)
                .thenApply(response -> {
                    HttpError.check(response.error().code(), response.message());
                    return Response.json(response.status().fields());
                });
    }
}
