package io.braid.broker.http;

/** The fixed limits of the HTTP listener. */
public final class HttpLimits {
    public static final int MAX_LINE_BYTES = 8 << 10;
    public static final int MAX_HEADER_BYTES = 16 << 10;
    public static final int MAX_HEADER_FIELDS = 100;

    /** Request body below {@code /v1}. */
    public static final int MAX_BODY_BYTES = 8 << 20;

    /** Request body for any other path, which ignores it. */
    public static final int MAX_IGNORED_BODY_BYTES = 16 << 10;

    /** Fits a full page of records that ends with the largest record, if JSON doubles the size of each. */
    public static final int MAX_RESPONSE_BYTES = 24 << 20;

    /** Elements of a list, or records, in one response. */
    public static final int MAX_PAGE_ELEMENTS = 1000;

    /** A page of records ends with the record that exceeds this size. */
    public static final int MAX_PAGE_BYTES = 4 << 20;

    /** A larger batch or record is reported with its size only. */
    public static final int MAX_RECORD_BYTES = 8 << 20;

    /** Log that one read may scan for matching records. */
    public static final int MAX_SCAN_BYTES = 64 << 20;

    public static final int MAX_READ_PARTITIONS = 256;
    public static final int MAX_RESET_PARTITIONS = 10_000;
    public static final int MAX_CONNECTIONS = 1000;

    /** Unsent responses that require no authentication, such as metrics, over all connections. */
    public static final int MAX_PUBLIC_RESPONSE_BYTES = 8 << 20;

    /** Requests below {@code /v1} that are in flight, over all users. */
    public static final int MAX_REQUESTS = 128;

    /** Event streams, over all users. */
    public static final int MAX_STREAMS = 200;

    /** The smallest memory budget, whatever the heap: it fits the largest response and the reserve for other users. */
    public static final int MIN_MEMORY_BYTES = 32 << 20;

    /** The part of each shared limit that one authenticated user may hold. */
    public static final int USER_PERCENT = 50;

    private HttpLimits() {}
}
