package io.braid.broker.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.braid.protocol.Principal;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.HttpHeaders;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Map;

/** Builds requests and reads responses without a socket. */
public final class Requests {
    private Requests() {}

    public static Request of(String method, String target, Map<String, String> headers) {
        return of(method, target, headers, "127.0.0.1", false);
    }

    public static JsonNode bodyOf(Response response) throws IOException {
        return new ObjectMapper().readTree(response.body());
    }

    /** Builds a request from a given client address. */
    public static Request of(
            String method, String target, Map<String, String> headers, String from, boolean encrypted) {
        HttpHeaders given = new DefaultHttpHeaders();
        headers.forEach(given::set);
        return new Request(
                method,
                target,
                given,
                new Request.Peer(new InetSocketAddress(from, 1), encrypted, Principal.ANONYMOUS, null));
    }
}
