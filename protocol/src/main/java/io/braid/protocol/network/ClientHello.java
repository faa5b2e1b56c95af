package io.braid.protocol.network;

import io.netty.buffer.ByteBuf;

/** Finds the end of a TLS ClientHello (RFC 8446, sections 4 and 5.1; TLS 1.2 uses the same framing). Stateless. */
final class ClientHello {
    private static final int HANDSHAKE = 22;
    private static final int RECORD_HEADER_BYTES = 5; // type, version, length
    private static final int LENGTH_AT = 3;
    private static final int MESSAGE_HEADER_BYTES = 4; // type, length

    private ClientHello() {}

    /**
     * Returns whether the message is complete, even if it spans several records. Also returns true for data that cannot
     * be a ClientHello, so that TLS rejects it.
     *
     * @param in its reader index is not changed
     */
    static boolean isComplete(ByteBuf in) {
        int length = 0; // the length of the message
        int seen = 0;
        int at = in.readerIndex();
        while (at < in.writerIndex()) {
            if (in.getUnsignedByte(at) != HANDSHAKE) {
                return true;
            }
            int left = in.writerIndex() - at - RECORD_HEADER_BYTES;
            if (left < 0) {
                return false;
            }
            int fragment = in.getUnsignedShort(at + LENGTH_AT);
            at += RECORD_HEADER_BYTES;
            for (int i = 0; i < Math.min(fragment, left) && seen + i < MESSAGE_HEADER_BYTES; i++) {
                length = length << Byte.SIZE | (seen + i == 0 ? 0 : in.getUnsignedByte(at + i));
            }
            seen += Math.min(fragment, left);
            at += fragment;
            if (at <= in.writerIndex() && seen >= MESSAGE_HEADER_BYTES && seen >= MESSAGE_HEADER_BYTES + length) {
                return true;
            }
        }
        return false;
    }
}
