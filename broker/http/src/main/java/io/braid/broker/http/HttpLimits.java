package io.braid.broker.http;

import io.braid.broker.reader.Fetched;

/** The fixed limits of the HTTP listener. */
public final class HttpLimits {
    public static final int MAX_LINE_BYTES = 8 << 10;
    public static final int MAX_HEADER_BYTES = 16 << 10;
    public static final int MAX_HEADER_FIELDS = 100;

    /** The limit for a request body under {@code /v1} or to the schema registry. */
    public static final int MAX_BODY_BYTES = 8 << 20;

    /** The limit for a request body on any other path, where it is ignored. */
    public static final int MAX_IGNORED_BODY_BYTES = 16 << 10;

    /** The limit for a response. A full page plus the largest record fits, even if JSON doubles their size. */
    public static final int MAX_RESPONSE_BYTES = 24 << 20;

    /** The limit for list elements or records in one response. */
    public static final int MAX_PAGE_ELEMENTS = 1000;

    /** The limit for a page of records. The record that crosses the limit is the last one on the page. */
    public static final int MAX_PAGE_BYTES = 4 << 20;

    /** The limit for a returned batch or record. For a larger one, only the size is reported. */
    public static final int MAX_RECORD_BYTES = Fetched.MAX_BYTES;

    /** The limit for log bytes that one read scans for matching records. */
    public static final int MAX_SCAN_BYTES = 64 << 20;

    /** The limit for topic names that one substring search scans. */
    public static final int MAX_SCANNED_TOPICS = 250_000;

    /** The time after which a list stops requesting the details of its entries, and ends the page. */
    public static final int MAX_LOOKUP_SECONDS = 5;

    /** The time after which a listing continues without the figures of a broker. */
    public static final int MAX_BROKER_WAIT_MS = 3000;

    public static final int MAX_READ_PARTITIONS = 256;
    public static final int MAX_RESET_PARTITIONS = 10_000;
    public static final int MAX_CONNECTIONS = 1500;

    /** The limit for the total size of unsent responses that need no authentication, such as metrics. */
    public static final int MAX_PUBLIC_RESPONSE_BYTES = 8 << 20;

    /** The limit for in-flight requests under {@code /v1}, across all users. */
    public static final int MAX_REQUESTS = 128;

    /** The limit for in-flight requests to the schema registry, which many clients send when they start together. */
    public static final int MAX_REGISTRY_REQUESTS = 500;

    /** The limit for the JSON of a schema's {@code metadata} and {@code ruleSet}. */
    public static final int MAX_SCHEMA_ATTRIBUTE_CHARS = 64 << 10;

    /** The limit for event streams, across all users. */
    public static final int MAX_STREAMS = 200;

    /** The limit for requests that wait for a group or for the records of a queue, across all users. They do not count as in flight. */
    public static final int MAX_LONG_POLLS = 500;

    /** The limit for records in one receive, and for receipts in one acknowledgement. */
    public static final int MAX_RECEIPTS = 500;

    /** The limit for the records that one request waits for a group to pass. */
    public static final int MAX_WAIT_POSITIONS = 200;

    public static final int MAX_RECEIVE_PARTITIONS = 1000;

    /** The limit for concurrent requests on one HTTP/2 connection. */
    public static final int MAX_HTTP2_STREAMS = 1000;

    /** Netty's default of 200 in 30 s is too low for a proxy, which resets a stream for each browser that leaves. */
    public static final int MAX_RESETS_PER_SECOND = 2 * MAX_HTTP2_STREAMS;

    /** No budget covers the HTTP/2 acknowledgments that a client leaves unread, so they may use about as much as the codec. */
    public static final int MAX_UNSENT_CONTROL_FRAMES = 64;

    /** The share of the stream listener's request memory that one holder of tokens may use. */
    public static final int HOLDER_PERCENT = 5;

    /** The share of each global limit that one authenticated user may hold. */
    public static final int USER_PERCENT = 50;

    private HttpLimits() {}
}
