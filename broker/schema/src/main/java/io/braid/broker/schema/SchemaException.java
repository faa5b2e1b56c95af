package io.braid.broker.schema;

import java.io.IOException;

/**
 * An unavailable or invalid schema, or data that does not match its schema. The message is shown to users, has a
 * bounded length, and never holds credentials.
 */
public final class SchemaException extends IOException {
    private static final long serialVersionUID = 1L;
    private static final int MAX_REASON_CHARS = 500;
    private static final int MAX_PATH_CHARS = 200;

    private String path = "";

    public SchemaException(String reason) {
        this(reason, null);
    }

    public SchemaException(String reason, Throwable cause) {
        super(shorten(reason, MAX_REASON_CHARS), cause);
    }

    static SchemaException tooDeep() {
        return new SchemaException("the data is nested more than " + SchemaLimits.MAX_DEPTH + " levels deep");
    }

    static String shorten(String text, int maxChars) {
        return text.length() <= maxChars ? text : text.substring(0, text.offsetByCodePoints(maxChars, -1)) + "...";
    }

    /** Prepends a field name or map key to the path. Building the path on failure keeps valid data free of the cost. */
    SchemaException inField(String name) {
        path = shorten(name + (path.isEmpty() || path.startsWith("[") ? "" : ".") + path, MAX_PATH_CHARS);
        return this;
    }

    SchemaException inElement(long index) {
        return inField("[" + index + "]");
    }

    /** Returns, for example, {@code field items[2].price: expected double, but found "9"}. */
    @Override
    public String getMessage() {
        return path.isEmpty() ? super.getMessage() : "field " + path + ": " + super.getMessage();
    }

    /** Omits the stack trace, because clients can cause this exception for every record. */
    @Override
    public synchronized Throwable fillInStackTrace() {
        return this;
    }
}
