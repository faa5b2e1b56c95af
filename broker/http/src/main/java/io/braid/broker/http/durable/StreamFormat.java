package io.braid.broker.http.durable;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import org.apache.kafka.common.utils.Utils;

/** The three ways in which a content type maps records to bodies and events. */
enum StreamFormat {
    JSON,
    TEXT,
    BINARY;

    static StreamFormat of(String contentType) {
        String type = contentType.split(";", 2)[0].strip().toLowerCase(Locale.ROOT);
        return type.equals("application/json") ? JSON : type.startsWith("text/") ? TEXT : BINARY;
    }

    /** Returns the record values of a request body. */
    List<byte[]> split(byte[] body) {
        return body.length == 0 ? List.of() : this == JSON ? JsonMessages.split(body) : List.of(body);
    }

    /** Joins record values, which are null for tombstones. Returns no bytes for no values, even in JSON. */
    byte[] join(List<ByteBuffer> values) {
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        for (ByteBuffer value : values) {
            if (this == JSON) {
                body.write(body.size() == 0 ? '[' : ',');
                body.writeBytes(value == null ? "null".getBytes(UTF_8) : JsonMessages.element(Utils.toArray(value)));
            } else if (value != null) {
                body.writeBytes(Utils.toArray(value));
            }
        }
        if (this == JSON && !values.isEmpty()) {
            body.write(']');
        }
        return body.toByteArray();
    }

    /** Returns the {@code data} lines of an event. Each line break starts another, so a body cannot end the event. */
    String dataLines(byte[] body) {
        if (this == BINARY) {
            return "data:" + Base64.getEncoder().encodeToString(body);
        }
        return ("\n" + new String(body, UTF_8))
                .replace("\r\n", "\n")
                .replace('\r', '\n')
                .replace("\n ", "\n  ") // clients remove one leading space
                .replace("\n", "\ndata:")
                .substring(1);
    }

    /** Returns whether text ends with an incomplete UTF-8 sequence, which an event cannot carry. */
    boolean endsInsideCharacter(byte[] body) {
        for (int length = 1; this == TEXT && length <= Math.min(3, body.length); length++) {
            int leadingOnes = Integer.numberOfLeadingZeros(~(body[body.length - length] << 24));
            if (leadingOnes != 1) {
                return leadingOnes > length;
            }
        }
        return false;
    }
}
