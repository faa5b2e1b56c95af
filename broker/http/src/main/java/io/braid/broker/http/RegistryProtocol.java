package io.braid.broker.http;

import io.braid.protocol.json.Fields;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.Set;

/** The paths, media types and error format of the schema registry's API, which differ from those of {@code /v1}. */
public final class RegistryProtocol {
    public static final String MEDIA_TYPE = "application/vnd.schemaregistry.v1+json";

    /** The accepted types other than JSON. A browser sends none of them to another site without a CORS preflight. */
    public static final Set<String> BODY_TYPES =
            Set.of(MEDIA_TYPE, "application/vnd.schemaregistry+json", "application/octet-stream");

    private static final Set<String> ROOTS =
            Set.of("/subjects", "/schemas", "/config", "/mode", "/compatibility", "/associations", "/contexts");

    private RegistryProtocol() {}

    /** Returns whether a path, without its query, belongs to the registry. */
    public static boolean isPath(String path) {
        int end = path.indexOf('/', 1);
        return ROOTS.contains(end < 0 ? path : path.substring(0, end));
    }

    public static Response response(HttpResponseStatus status, Object body) {
        return Response.json(status, body).with("content-type", MEDIA_TYPE);
    }

    public static Response error(HttpResponseStatus status, int code, String message) {
        return response(status, Fields.of("error_code", code).with("message", message));
    }
}
