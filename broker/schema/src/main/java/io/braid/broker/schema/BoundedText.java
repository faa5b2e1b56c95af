package io.braid.broker.schema;

import java.io.Writer;

/** Collects the JSON of one key or value, up to a limit. Confined to one thread. */
final class BoundedText extends Writer {
    private final StringBuilder text = new StringBuilder();
    private final int maxChars;

    BoundedText(Encoded data) {
        this.maxChars = SchemaLimits.maxJsonChars(data.payload().remaining());
    }

    @Override
    public void write(char[] chars, int offset, int length) throws SchemaException {
        requireRoom(length);
        text.append(chars, offset, length);
    }

    private void requireRoom(int length) throws SchemaException {
        if (length > maxChars - text.length()) {
            throw new SchemaException("the decoded data would exceed " + maxChars + " characters");
        }
    }

    int length() {
        return text.length();
    }

    String from(int start) {
        return text.substring(start);
    }

    /** Encloses the text from a position to the end. */
    void wrap(int start, String before, String after) throws SchemaException {
        requireRoom(before.length() + after.length());
        text.insert(start, before).append(after);
    }

    @Override
    public void flush() {}

    @Override
    public void close() {}

    @Override
    public String toString() {
        return text.toString();
    }
}
