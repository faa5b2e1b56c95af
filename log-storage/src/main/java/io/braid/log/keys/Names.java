package io.braid.log.keys;

import io.braid.protocol.keys.KeyTerms;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import org.apache.kafka.common.Uuid;

/**
 * Encodes the names by which runs are sorted: a topic id, one byte for the <em>space</em>, and a term. Each space is a separate
 * sorted range of its topic, so another kind of term needs only another space. Stateless.
 */
final class Names {
    static final int TOPIC_BYTES = 16;

    /** The space of {@link KeyTerms}. The entries of a long key have a {@link KeyReference} instead of a copy. */
    static final byte KEYS = 0;

    /**
     * The space whose terms are the length of a header's name in one byte, the name, and as much of the value as fits. Its
     * entries have a {@link KeyReference} instead of a copy.
     */
    static final byte HEADERS = 2;

    /** Like {@link #HEADERS}, for the records with too many headers. Its only term is empty, and matches every header. */
    static final byte ANY_HEADER = 3;

    static final int MAX_KEY_BYTES = KeyTerms.HEAD_BYTES;
    static final int TERM_AT = TOPIC_BYTES + 1;
    static final int MAX_BYTES = TERM_AT + KeyTerms.MAX_BYTES;

    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

    private Names() {}

    static byte[] of(Uuid topic, byte space, byte[] term) {
        byte[] name = new byte[TERM_AT + term.length];
        LONGS.set(name, 0, topic.getMostSignificantBits());
        LONGS.set(name, Long.BYTES, topic.getLeastSignificantBits());
        name[TOPIC_BYTES] = space;
        System.arraycopy(term, 0, name, TERM_AT, term.length);
        return name;
    }

    static byte[] headerTerm(ByteBuffer name, ByteBuffer value) {
        ByteBuffer term = ByteBuffer.allocate(Math.min(MAX_KEY_BYTES, 1 + name.remaining() + value.remaining()));
        term.put((byte) name.remaining()).put(name.duplicate());
        return term.put(value.slice(value.position(), term.remaining())).array();
    }

    /** Returns the header of a name in the space {@link #HEADERS}. */
    static String header(byte[] bytes, int at) {
        return new String(bytes, at + TERM_AT + 1, bytes[at + TERM_AT] & 0xFF, StandardCharsets.UTF_8);
    }

    static byte space(byte[] bytes, int at) {
        return bytes[at + TOPIC_BYTES];
    }

    static boolean isOfHeader(byte[] bytes, int at) {
        return space(bytes, at) >= HEADERS;
    }

    /** Returns whether the entries of a name have a {@link KeyReference} instead of a copy. */
    static boolean hasReferences(byte[] bytes, int at, int end) {
        return isOfHeader(bytes, at) || KeyTerms.isLong(end - at - TERM_AT);
    }

    static Uuid topic(byte[] bytes, int at) {
        ByteBuffer name = ByteBuffer.wrap(bytes);
        return new Uuid(name.getLong(at), name.getLong(at + Long.BYTES));
    }
}
