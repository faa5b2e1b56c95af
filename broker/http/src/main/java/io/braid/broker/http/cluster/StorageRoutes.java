package io.braid.broker.http.cluster;

import com.fasterxml.jackson.core.JsonGenerator;
import io.braid.broker.http.Response;
import io.braid.broker.http.api.Call;
import io.braid.broker.http.api.Cluster;
import io.braid.broker.http.api.HttpError;
import io.braid.broker.http.api.ListPage;
import io.braid.broker.http.api.Paging;
import io.braid.broker.http.api.Route;
import io.braid.broker.operator.OperatorApis;
import io.braid.broker.operator.ShardStorage;
import io.braid.broker.operator.StorageRequest;
import io.braid.broker.operator.StorageResponse;
import io.braid.broker.operator.StorageStatus;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** The routes that describe the cluster's object storage and start uploads. Thread-safe. */
public final class StorageRoutes {
    private final Cluster cluster;

    public StorageRoutes(Cluster cluster) {
        this.cluster = cluster;
    }

    public List<Route> routes() {
        return List.of(
                Route.get("/v1/storage", this::describe, "after", "limit"),
                Route.post("/v1/storage/upload", call -> request(call, OperatorApis.UPLOAD_SHARDS)
                        .thenApply(status -> Response.empty(HttpResponseStatus.NO_CONTENT))));
    }

    private CompletableFuture<Response> describe(Call call) {
        Paging paging = Paging.of(call.query());
        int first = paging.firstNumber();
        return request(call, OperatorApis.DESCRIBE_STORAGE).thenApply(status -> {
            List<ShardStorage> shards =
                    status.shards().stream().filter(one -> one.shard() >= first).toList();
            return new ListPage<>(shards, "")
                    .limit(paging.limit(), last -> Integer.toString(last.shard()))
                    .toResponse("shards", StorageRoutes::writeShard, out -> writeSummary(out, status));
        });
    }

    private CompletableFuture<StorageStatus> request(Call call, short api) {
        return call.client()
                .requestFromBroker(cluster.nodeId(), new StorageRequest(api), 0, StorageResponse.class)
                .thenApply(response -> {
                    HttpError.check(response.error().code(), response.message());
                    return response.status();
                });
    }

    private static void writeSummary(JsonGenerator out, StorageStatus status) throws IOException {
        out.writeBooleanField("enabled", !status.url().isEmpty());
        if (status.url().isEmpty()) {
            return;
        }
        out.writeStringField("store", status.url());
        writeTotals(out, status.shards());
        if (status.lastBackupMs() >= 0) {
            out.writeNumberField("lastBackup", status.lastBackupMs());
        }
        out.writeStringField("erasure", status.erasureState());
        if (status.erasedByMs() >= 0) {
            out.writeNumberField("erasedBy", status.erasedByMs());
        }
        out.writeArrayFieldStart("erasureSteps");
        for (StorageStatus.Erasure step : status.erasure()) {
            out.writeStartObject();
            out.writeStringField("location", step.location());
            out.writeNumberField("by", step.byMs());
            out.writeStringField("waitingFor", step.waitingFor());
            out.writeEndObject();
        }
        out.writeEndArray();
        out.writeFieldName("problems");
        out.writeArray(
                status.problems().toArray(String[]::new), 0, status.problems().size());
    }

    private static void writeShard(JsonGenerator out, ShardStorage shard) throws IOException {
        out.writeNumberField("shard", shard.shard());
        out.writeNumberField("leader", shard.broker());
        writeTotals(out, List.of(shard));
    }

    private static void writeTotals(JsonGenerator out, List<ShardStorage> shards) throws IOException {
        for (Map.Entry<String, Long> total : ShardStorage.totals(shards).entrySet()) {
            out.writeNumberField(total.getKey(), total.getValue());
        }
    }
}
