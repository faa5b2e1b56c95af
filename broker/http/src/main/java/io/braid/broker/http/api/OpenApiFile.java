package io.braid.broker.http.api;

import io.braid.broker.http.Response;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.concurrent.CompletableFuture;

/** Serves the OpenAPI description of the REST API. A test checks the file against the routes. Stateless. */
public final class OpenApiFile {
    private static final String FILE = "/http/openapi.json";

    private OpenApiFile() {}

    public static Route route() {
        return Route.get(
                "/v1/openapi.json",
                call -> CompletableFuture.completedFuture(Response.of(HttpResponseStatus.OK, "application/json", read())
                        .with("x-content-type-options", "nosniff")));
    }

    public static byte[] read() {
        try (InputStream file = OpenApiFile.class.getResourceAsStream(FILE)) {
            if (file == null) {
                throw new FileNotFoundException(FILE);
            }
            return file.readAllBytes();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
