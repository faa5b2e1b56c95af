package io.braid.perf.streams;

/** The HTTP requests for each way to store a stream. */
enum StreamApi {
    /** A topic per stream, through the Durable Streams protocol. */
    DURABLE("/v1/stream/s/%", "/v1/stream/s/%?offset=now&live=sse"),
    /** A topic per stream, through the REST API. */
    RECORDS("/v1/topics/r.%/records", "/v1/topics/r.%/records?from=latest"),
    /** A key per stream, in the topic that {@link #CREATE_KEYED_TOPIC} creates. */
    KEYS("/v1/topics/keyed/keys/%", "/v1/topics/keyed/records?from=latest&key=%");

    private static final String JSON = "Content-Type: application/json\r\n";
    private static final String TEXT = "Content-Type: text/plain\r\n";

    static final String CREATE_KEYED_TOPIC = HttpConnection.request(
            "POST", "/v1/topics", JSON, "{\"name\":\"keyed\",\"partitions\":16,\"settings\":{\"key.index\":\"true\"}}");

    private final String writeTarget;
    private final String readTarget;

    StreamApi(String writeTarget, String readTarget) {
        this.writeTarget = writeTarget;
        this.readTarget = readTarget;
    }

    /** Creates a stream with its first record. */
    String create(long stream, String value) {
        return write(this == DURABLE ? "PUT" : "POST", stream, "", value);
    }

    String append(long stream, String headers, String value) {
        return write("POST", stream, headers, value);
    }

    /** Follows a stream after an event, or from its end if the id is empty. */
    String follow(long stream, String lastEventId) {
        String resume = lastEventId.isEmpty() ? "" : "Last-Event-ID: " + lastEventId + "\r\n";
        return HttpConnection.request("GET", readTarget(stream), "Accept: text/event-stream\r\n" + resume, "");
    }

    String readTarget(long stream) {
        return readTarget.replace("%", Long.toString(stream));
    }

    private String write(String method, long stream, String headers, String value) {
        String target = writeTarget.replace("%", Long.toString(stream));
        return this == DURABLE
                ? HttpConnection.request(method, target, TEXT + headers, value)
                : HttpConnection.request(method, target, JSON + headers, "{\"value\":\"" + value + "\"}");
    }
}
