package io.braid.protocol.keys;

import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import io.braid.protocol.message.MalformedException;
import java.util.Base64;
import org.apache.kafka.common.Uuid;

/**
 * A point in the sorted keys of a topic. It stays valid through any change of that topic.
 *
 * @param from the lowest {@linkplain KeyTerms term} that may follow
 */
@SuppressWarnings("ArrayRecordComponent") // nobody changes or compares it
public record KeyListPosition(Uuid topicId, byte[] from) {
    private static final byte FORMAT = 2;

    /**
     * Parses the result of {@link #toText}.
     *
     * @throws IllegalArgumentException if the text is not such a position
     */
    public static KeyListPosition parse(String text) {
        try {
            ByteReader in = new ByteReader(Base64.getUrlDecoder().decode(text));
            boolean known = in.readByte() == FORMAT;
            KeyListPosition position = new KeyListPosition(in.readUuid(), in.readBytes());
            in.expectEnd();
            if (!known || position.from.length > KeyTerms.MAX_BYTES + 1) {
                throw new MalformedException("unknown format");
            }
            return position;
        } catch (IllegalArgumentException | MalformedException e) {
            throw new IllegalArgumentException(
                    "after=" + text + " is not a position in a listing; use next from the previous page", e);
        }
    }

    /** Returns an opaque form that is safe in URLs. */
    public String toText() {
        ByteWriter out = new ByteWriter(48);
        out.writeByte(FORMAT);
        out.writeUuid(topicId);
        out.writeBytes(from);
        return Base64.getUrlEncoder().withoutPadding().encodeToString(out.toByteArray());
    }
}
