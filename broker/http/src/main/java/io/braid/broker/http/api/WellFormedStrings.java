package io.braid.broker.http.api;

import com.fasterxml.jackson.core.JsonParseException;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.util.JsonParserDelegate;
import java.io.IOException;
import java.io.Writer;

/**
 * Rejects strings and names with an unpaired surrogate, which JSON can escape but UTF-8 cannot encode. Does not check the children
 * that a reader skips. Used by one thread.
 */
final class WellFormedStrings extends JsonParserDelegate {
    static final String PROBLEM = "Unpaired surrogate";

    private boolean awaitsLowSurrogate;

    /** Receives a string in the parser's own segments, which avoids a copy. */
    private final Writer check = new Writer() {
        @Override
        public void write(char[] chars, int from, int length) throws IOException {
            for (int i = from; i < from + length; i++) {
                onChar(chars[i]);
            }
        }

        @Override
        public void flush() {}

        @Override
        public void close() {}
    };

    WellFormedStrings(JsonParser parser) {
        super(parser);
    }

    @Override
    public JsonToken nextToken() throws IOException {
        JsonToken token = super.nextToken();
        if (token == JsonToken.VALUE_STRING) {
            getText(check);
        } else if (token == JsonToken.FIELD_NAME) {
            String name = currentName();
            for (int i = 0; i < name.length(); i++) {
                onChar(name.charAt(i));
            }
        }
        onChar('"');
        return token;
    }

    private void onChar(char next) throws JsonParseException {
        if (Character.isLowSurrogate(next) != awaitsLowSurrogate) {
            throw new JsonParseException(this, PROBLEM);
        }
        awaitsLowSurrogate = Character.isHighSurrogate(next);
    }
}
