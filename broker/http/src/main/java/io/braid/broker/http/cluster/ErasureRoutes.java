package io.braid.broker.http.cluster;

import io.braid.broker.archive.erasure.KeyFile;
import io.braid.broker.http.Response;
import io.braid.broker.http.api.Call;
import io.braid.broker.http.api.Cluster;
import io.braid.broker.http.api.DryRun;
import io.braid.broker.http.api.HttpError;
import io.braid.broker.http.api.JsonInput;
import io.braid.broker.http.api.ListPage;
import io.braid.broker.http.api.Paging;
import io.braid.broker.http.api.Route;
import io.braid.broker.operations.RequestSender;
import io.braid.broker.operator.AlterErasuresRequest;
import io.braid.broker.operator.AlterErasuresRequest.Action;
import io.braid.broker.operator.EraseRequest;
import io.braid.broker.operator.EraseResponse;
import io.braid.broker.operator.ErasuresResponse;
import io.braid.broker.operator.ListErasuresRequest;
import io.braid.broker.operator.Receipts;
import io.braid.controller.ErasureDecisions;
import io.braid.image.ErasedKeys;
import io.braid.image.Erasure;
import io.braid.image.ErasureExtent;
import io.braid.protocol.Principal;
import io.braid.protocol.json.Fields;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.resource.ResourceType;

/** The routes that start erasures and show their receipts. Keys appear only in bodies, because URLs are logged. Thread-safe. */
public record ErasureRoutes(Cluster cluster) {
    private static final String PATH = "/v1/erasures";
    private static final KeyFile KEY_FILE = new KeyFile("the column option", "the exact option");

    /** The heap for each byte of a key file: the parsers' buffers, the text, the keys and the response. */
    private static final int KEY_FILE_COPIES = 6;

    private static final int KEY_OVERHEAD_BYTES = 64;

    public List<Route> routes() {
        return List.of(
                Route.post(PATH, this::erase, DryRun.PARAMETER).withIdempotency(),
                Route.post("/v1/erasure-keys", this::readKeys, "column", "exact"),
                Route.get(PATH, this::list, "after", "limit"),
                Route.get(
                        PATH + "/{erasure}",
                        call -> receipt(call, new ListErasuresRequest(call.path("erasure"), "", 1))),
                Route.post(PATH + "/{erasure}/cancel", call -> alter(call, Action.CANCEL)),
                Route.post(PATH + "/{erasure}/start", call -> alter(call, Action.START)),
                Route.post(PATH + "/{erasure}/abandon", call -> alter(call, Action.ABANDON), "location"));
    }

    private void authorize(Call call) {
        if (!cluster.authorizer().quietly().allowsOnSome(call.caller(), AclOperation.DELETE, ResourceType.TOPIC)) {
            cluster.authorizeOnCluster(call, AclOperation.DELETE); // before the body is buffered
        }
    }

    /** Reads the keys from a file's text, so that the console follows the rules of {@code braid erase}. Stores nothing. */
    private CompletableFuture<Response> readKeys(Call call) {
        authorize(call);
        String column = call.query().text("column", "");
        boolean exact = call.query().flag("exact");
        return call.content().get().thenApply(body -> {
            long bytes = body.available();
            call.memory()
                    .add(KEY_FILE_COPIES * bytes + KEY_OVERHEAD_BYTES * Math.min(bytes, ErasureDecisions.MAX_KEYS));
            String text = JsonInput.stream(body, EraseBody::readText);
            try {
                return Response.json(Fields.of("keys", KEY_FILE.read(text, column, exact)));
            } catch (IllegalArgumentException e) {
                throw HttpError.invalid(e.getMessage());
            }
        });
    }

    private CompletableFuture<Response> erase(Call call) {
        authorize(call);
        boolean dryRun = DryRun.isRequested(call);
        long id = call.client().runtime().randomUuid().getMostSignificantBits();
        return call.content()
                .get()
                .thenApply(body -> JsonInput.stream(body, parser -> EraseBody.read(parser, id, dryRun)))
                .thenApply(request -> call.request()
                        .header(Route.IDEMPOTENCY_KEY)
                        .filter(key -> !dryRun)
                        .map(key -> repeatable(request, call.caller().principal(), key))
                        .orElse(request))
                .thenCompose(request -> broker(call)
                        .call(request, EraseResponse.class)
                        .thenApply(response -> dryRun
                                ? Response.json(Receipts.preview(response, request.keys()))
                                : accepted(call, response)));
    }

    /**
     * Derives the erasure's id from the request, so that a retry returns the first receipt. The id covers the content,
     * because a completed erasure no longer knows its keys, and would pass for a request with other keys.
     */
    private static EraseRequest repeatable(EraseRequest request, Principal user, String idempotencyKey) {
        if (idempotencyKey.isEmpty()) {
            throw HttpError.invalid(Route.IDEMPOTENCY_KEY + " is empty; use a random value, such as a UUID");
        }
        Uuid hash = Uuid.ZERO_UUID;
        for (Object part : List.of(
                user, idempotencyKey, request.name(), request.prefixed(), request.withinMs(), request.tombstones())) {
            hash = ErasedKeys.hash(hash, StandardCharsets.UTF_8.encode(part.toString()));
        }
        for (byte[] key : request.keys()) {
            hash = ErasedKeys.hash(hash, ByteBuffer.wrap(key));
        }
        return new EraseRequest(
                hash.getMostSignificantBits(),
                request.name(),
                request.prefixed(),
                request.keys(),
                request.withinMs(),
                request.validateOnly(),
                request.tombstones());
    }

    private static Response accepted(Call call, EraseResponse response) {
        Erasure erasure = response.receipt().orElseThrow();
        return Response.json(
                        HttpResponseStatus.ACCEPTED,
                        fields(call, erasure, response.extent()).with("warnings", response.warnings()))
                .with("Location", PATH + "/" + erasure.request().name());
    }

    private CompletableFuture<Response> list(Call call) {
        Paging paging = Paging.of(call.query());
        return broker(call)
                .call(new ListErasuresRequest("", paging.after(), paging.limit()), ErasuresResponse.class)
                .thenApply(page -> new ListPage<>(page.receipts(), page.next())
                        .toResponse("erasures", erasure -> fields(call, erasure, page.extentOf(erasure))));
    }

    private CompletableFuture<Response> alter(Call call, Action action) {
        return receipt(
                call,
                new AlterErasuresRequest(
                        action, call.path("erasure"), call.query().text("location", "")));
    }

    private CompletableFuture<Response> receipt(Call call, ApiMessage request) {
        if (call.path("erasure").isEmpty()) {
            throw HttpError.invalid("the path lacks the id of an erasure");
        }
        return broker(call)
                .call(request, ErasuresResponse.class)
                .thenApply(response -> Response.json(fields(
                        call,
                        response.receipts().get(0),
                        response.extents().stream().findFirst())));
    }

    private static Fields fields(Call call, Erasure erasure, Optional<ErasureExtent> extent) {
        return Receipts.fields(erasure, extent, call.client().runtime().wallMs());
    }

    private RequestSender broker(Call call) {
        return call.client().broker(cluster.nodeId());
    }
}
