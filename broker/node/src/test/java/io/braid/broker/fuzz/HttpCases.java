package io.braid.broker.fuzz;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.braid.broker.BraidNode;
import io.netty.handler.codec.http2.Http2Exception;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Sends generated HTTP requests, each on a new connection, and checks their status. Owned by the fuzzing thread. */
final class HttpCases {
    private static final String RECORDS = "/v1/topics/{topic}/records";
    private static final Duration SHORT_WAIT = Duration.ofMillis(100);

    private static final Pattern DATA_ROUTE =
            Pattern.compile(".*/(append|records|keys|history|latest|receive|acknowledge).*");
    private static final Pattern NEXT_OFFSET = Pattern.compile("stream-next-offset: (\\S+)");

    private record Operation(String method, String route) {}

    private final FuzzedNode node;
    private final Resources resources;
    private final Findings findings;
    private final Coverage coverage;
    private final JsonNode description;
    private final List<Operation> operations = new ArrayList<>();

    HttpCases(FuzzedNode node, Resources resources, Findings findings, Coverage coverage) throws IOException {
        this.node = node;
        this.resources = resources;
        this.findings = findings;
        this.coverage = coverage;
        try (InputStream in = BraidNode.class.getResourceAsStream("/http/openapi.json")) {
            description = new ObjectMapper().readTree(in);
        }
        description.get("paths").fieldNames().forEachRemaining(route -> {
            for (String method : List.of("GET", "POST", "PUT", "PATCH", "DELETE")) {
                if (description.get("paths").get(route).has(method.toLowerCase(Locale.ROOT))) {
                    // The routes that read and write records have most of the parameters.
                    operations.addAll(Collections.nCopies(
                            route.startsWith(RECORDS) && !method.equals("DELETE") ? 12 : 1,
                            new Operation(method, route)));
                }
            }
        });
        Stream.of("/", "/metrics", "/healthz", "/readyz").forEach(route -> operations.add(new Operation("GET", route)));
    }

    void run(Choices choices) throws IOException {
        run(choices, choices.pick(operations));
    }

    /** Reads records. Unlike a random operation, these cases stay the same when a route is added. */
    void read(Choices choices) throws IOException {
        run(choices, new Operation("GET", RECORDS));
    }

    /** Sends one data request to {@code stream.listener}, and then the requests of one Durable Stream's life. */
    void stream(Choices choices) throws IOException, GeneralSecurityException {
        Operation operation = dataOperation(choices);
        send(
                choices,
                node.streamPort(),
                "stream.listener " + operation.route(),
                withToken(choices).next(operation.method(), operation.route()));
        String stream = User.PREFIX.replace('.', '/') + "stream" + choices.below(5);
        String offset = "-1";
        for (String method : List.of("PUT", "POST", "GET", choices.pick("HEAD", "DELETE", "DELETE"))) {
            byte[] request = withToken(choices).durable(method, stream, offset);
            Matcher next = NEXT_OFFSET.matcher(send(choices, node.streamPort(), method + " /v1/stream", request));
            offset = next.find() ? next.group(1) : offset;
        }
    }

    /** Sends concurrent requests to {@code stream.listener} on one HTTP/2 connection, half of the time with odd frames. */
    void http2(Choices choices) throws IOException, GeneralSecurityException {
        Http2Session session = new Http2Session(choices);
        String stream = User.PREFIX.replace('.', '/') + "multiplexed" + choices.below(5);
        for (int left = choices.between(1, 6); left > 0; left--) {
            Operation operation = dataOperation(choices);
            session.add(
                    choices.oneIn(3)
                            ? withToken(choices).next(operation.method(), operation.route())
                            : withToken(choices)
                                    .durable(choices.pick("PUT", "POST", "GET", "HEAD", "DELETE"), stream, "-1"));
        }
        int disturbances = choices.oneIn(2) ? choices.size(6) : 0;
        for (int i = 0; i < disturbances; i++) {
            session.disturb();
        }
        byte[] bytes = session.bytes();
        findings.onInput(() -> new String(bytes, ISO_8859_1));
        try (Socket socket = FuzzedNode.connect(node.streamPort())) {
            try {
                socket.setSoTimeout((int) (disturbances > 0 ? SHORT_WAIT : FuzzedNode.TIMEOUT).toMillis());
                socket.getOutputStream().write(bytes);
                session.readResponses(socket.getInputStream());
            } catch (SocketTimeoutException e) {
                if (disturbances == 0) {
                    findings.add("an HTTP/2 request got no response", "");
                }
            } catch (Http2Exception e) {
                findings.add("an HTTP/2 response is unreadable", e);
            } catch (IOException expected) {
                // The node closes the connection after a violation of the protocol.
            }
        }
        if (session.statuses().contains("500")) {
            findings.add("an HTTP/2 request returned status 500", "");
        }
        session.statuses().forEach(status -> coverage.add("HTTP/2", status.startsWith("2")));
    }

    private Operation dataOperation(Choices choices) {
        return choices.pick(operations.stream()
                .filter(one -> DATA_ROUTE.matcher(one.route()).matches())
                .toList());
    }

    private HttpRequests withToken(Choices choices) throws GeneralSecurityException {
        choices.nextMessage(!choices.oneIn(4));
        String token = Tokens.forStreams(choices);
        choices.nextMessage(false);
        return new HttpRequests(description, choices, resources, Optional.of(token));
    }

    private void run(Choices choices, Operation operation) throws IOException {
        byte[] valid = new HttpRequests(description, choices, resources, Optional.empty())
                .next(operation.method(), operation.route());
        send(choices, node.httpPort(), operation.method() + " " + operation.route(), valid);
    }

    /** Returns the start of the response, which is empty if there is none. */
    private String send(Choices choices, int port, String name, byte[] valid) throws IOException {
        boolean mutated = choices.oneIn(12);
        byte[] request = mutated ? Mutations.mutate(choices, valid) : valid;

        findings.onInput(() -> new String(request, ISO_8859_1));
        String status = "";
        try (Socket socket = FuzzedNode.connect(port)) {
            try {
                // A mutated request may be incomplete, in which case the node waits for the rest.
                status = exchange(socket, request, mutated ? SHORT_WAIT : FuzzedNode.TIMEOUT);
            } catch (SocketTimeoutException e) {
                if (!mutated) {
                    findings.add(name + " got no response", "");
                }
            } catch (IOException expected) {
                // The node may close the connection before it has read an oversized request.
            }
        }
        if (status.startsWith("500")) {
            findings.add(name + " returned status 500", status);
        }
        coverage.add(name, status.startsWith("2"));
        return status;
    }

    /** Returns the start of the response, from the status code on. */
    private static String exchange(Socket socket, byte[] request, Duration timeout) throws IOException {
        socket.setSoTimeout((int) timeout.toMillis());
        socket.getOutputStream().write(request);
        InputStream in = socket.getInputStream();
        in.skipNBytes("HTTP/1.1 ".length());
        String response = new String(in.readNBytes(3), ISO_8859_1)
                + new String(in.readNBytes(Math.min(1000, in.available())), ISO_8859_1);
        if (response.contains("text/event-stream")) {
            socket.setSoTimeout((int) SHORT_WAIT.toMillis());
            try {
                in.readNBytes(10_000);
            } catch (SocketTimeoutException expected) {
                // The stream has delivered its first events.
            }
        }
        return response;
    }
}
