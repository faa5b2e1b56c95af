package io.braid.broker.tls;

import java.io.ByteArrayOutputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;

/** Writes and reads the distinguished encoding of ASN.1 (X.690), as far as certificates and keys need it. Stateless. */
final class Der {
    static final int BOOLEAN = 0x01;
    static final int INTEGER = 0x02;
    static final int BIT_STRING = 0x03;
    static final int OCTET_STRING = 0x04;
    static final int NULL = 0x05;
    static final int UTC_TIME = 0x17;
    static final int GENERALIZED_TIME = 0x18;
    static final int SEQUENCE = 0x30;

    /** Of a value that the surrounding type numbers; the number is added. */
    static final int CONTEXT = 0x80;

    /** The same for one that is made of others. */
    static final int CONTEXT_MADE = 0xA0;

    private static final int OBJECT_IDENTIFIER = 0x06;

    private Der() {}

    /** Tag, length and contents. */
    static byte[] value(int tag, byte[]... contents) {
        int length = 0;
        for (byte[] content : contents) {
            length += content.length;
        }
        ByteArrayOutputStream out = new ByteArrayOutputStream(length + 5);
        out.write(tag);
        if (length < 0x80) {
            out.write(length);
        } else {
            int bytes = (Integer.SIZE - Integer.numberOfLeadingZeros(length) + 7) / Byte.SIZE;
            out.write(0x80 | bytes);
            for (int i = bytes - 1; i >= 0; i--) {
                out.write(length >>> (i * Byte.SIZE));
            }
        }
        for (byte[] content : contents) {
            out.writeBytes(content);
        }
        return out.toByteArray();
    }

    static byte[] sequence(byte[]... contents) {
        return value(SEQUENCE, contents);
    }

    /** @param bytes as X.690 encodes the numbers */
    static byte[] oid(int... bytes) {
        byte[] contents = new byte[bytes.length];
        for (int i = 0; i < bytes.length; i++) {
            contents[i] = (byte) bytes[i];
        }
        return value(OBJECT_IDENTIFIER, contents);
    }

    /**
     * The contents of the next value.
     *
     * @throws IllegalArgumentException there is none with this tag
     */
    static byte[] contents(int tag, ByteBuffer in) {
        try {
            int found = Byte.toUnsignedInt(in.get());
            int length = Byte.toUnsignedInt(in.get());
            if (length > 0x80) {
                int bytes = length & 0x7F;
                length = 0;
                for (int i = 0; i < bytes; i++) {
                    length = length << Byte.SIZE | Byte.toUnsignedInt(in.get());
                }
            }
            if (found != tag || length < 0 || length > in.remaining()) {
                throw new IllegalArgumentException("no value with tag " + tag);
            }
            byte[] contents = new byte[length];
            in.get(contents);
            return contents;
        } catch (BufferUnderflowException e) {
            throw new IllegalArgumentException(e);
        }
    }
}
