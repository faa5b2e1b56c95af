package io.braid.broker.http.cluster;

import com.fasterxml.jackson.core.JsonGenerator;
import io.braid.broker.http.Response;
import io.braid.broker.http.api.Call;
import io.braid.broker.http.api.Cluster;
import io.braid.broker.http.api.HttpError;
import io.braid.broker.http.api.Route;
import io.braid.controller.balance.BalancerStatus;
import io.braid.quorum.message.DescribeBalancerRequest;
import io.braid.quorum.message.DescribeBalancerResponse;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** The route that explains the balancer's decisions. */
public record BalancerRoutes(Cluster cluster) {
    public List<Route> routes() {
        return List.of(Route.get("/v1/balancer", this::describe));
    }

    private CompletableFuture<Response> describe(Call call) {
        return call.client()
                .requestFromBroker(cluster.nodeId(), new DescribeBalancerRequest(), 0, DescribeBalancerResponse.class)
                .thenApply(response -> {
                    HttpError.check(response.error().code(), response.message());
                    return Response.json(out -> write(out, response.status()));
                });
    }

    private static void write(JsonGenerator out, BalancerStatus status) throws IOException {
        out.writeStartObject();
        out.writeStringField("mode", status.mode());
        out.writeStringField("state", status.state());
        out.writeFieldName("notes");
        out.writeArray(status.notes().toArray(String[]::new), 0, status.notes().size());
        write(
                out,
                "brokers",
                status.brokers().stream().map(BalancerStatus.Broker::fields).toList());
        write(
                out,
                "decisions",
                status.decisions().stream().map(BalancerStatus.Entry::fields).toList());
        out.writeEndObject();
    }

    private static void write(JsonGenerator out, String name, List<Map<String, Object>> rows) throws IOException {
        out.writeArrayFieldStart(name);
        for (Map<String, Object> row : rows) {
            out.writeStartObject();
            for (Map.Entry<String, Object> field : row.entrySet()) {
                out.writeObjectField(field.getKey(), field.getValue());
            }
            out.writeEndObject();
        }
        out.writeEndArray();
    }
}
