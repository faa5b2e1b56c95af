package io.braid.broker.schema;

/** The fixed limits of schemas and their payloads. */
public final class SchemaLimits {
    /** The limit for one schema and all its references. */
    public static final int MAX_SCHEMA_BYTES = 1 << 20;

    public static final int MAX_REFERENCES = 100;

    /** The limit for cached schemas, by the size of the registry's responses. */
    public static final int MAX_CACHE_BYTES = 4 << 20;

    /** The limit for cached schemas, and separately for cached failures. */
    public static final int MAX_CACHE_ENTRIES = 1000;

    /** The limit for schemas that are being fetched or waiting to be fetched. */
    public static final int MAX_LOOKUPS = 256;

    /** The limit for a key or value to decode or encode, and for a JSON payload to validate. */
    public static final int MAX_ENCODED_BYTES = 2 << 20;

    /** The limit for the JSON of one key or value. */
    public static final int MAX_JSON_CHARS = 4 << 20;

    /** The limit for the estimated heap size of a parsed Protobuf message. */
    public static final int MAX_MESSAGE_HEAP_BYTES = 16 << 20;

    public static final int MAX_DEPTH = 100;

    /** The limit for nested JSON objects and arrays in an Avro or JSON schema. */
    public static final int MAX_SCHEMA_DEPTH = 200;

    /** The limit for the keys, values and brackets of JSON that is read into a tree, at up to 80 bytes of heap each. */
    public static final int MAX_JSON_TOKENS = 250_000;

    /** The limit for comparing two schemas, in the steps of a {@link WorkBudget}. */
    public static final int MAX_COMPARISON_STEPS = 2_000_000;

    /** The limit for compiling a JSON Schema and its patterns. */
    public static final int MAX_COMPILATION_STEPS = 500_000;

    /** The limit for validating or encoding data, in addition to {@link #BASE_STEPS}. */
    public static final int STEPS_PER_BYTE = 50;

    static final int BASE_STEPS = 100_000;

    /** The limit for the JSON values of an Avro schema, times its record types and name length. */
    public static final int MAX_AVRO_PARSING_STEPS = 30_000_000;

    private static final int BASE_JSON_CHARS = 64 << 10;
    private static final int JSON_CHARS_PER_BYTE = 100;

    private SchemaLimits() {}

    static void checkEncodedSize(int payloadBytes) throws SchemaException {
        if (payloadBytes > MAX_ENCODED_BYTES) {
            throw new SchemaException("the payload exceeds " + MAX_ENCODED_BYTES + " bytes");
        }
    }

    /** Returns the limit for the JSON of a payload. A few bytes of Avro can describe billions of array elements. */
    static int maxJsonChars(int payloadBytes) {
        return (int) Math.min(MAX_JSON_CHARS, BASE_JSON_CHARS + (long) JSON_CHARS_PER_BYTE * payloadBytes);
    }
}
