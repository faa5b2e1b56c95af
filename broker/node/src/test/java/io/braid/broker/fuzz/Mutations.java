package io.braid.broker.fuzz;

import java.nio.ByteBuffer;
import java.util.Arrays;

/** Corrupts bytes: flips bits, overwrites lengths, truncates, and inserts, removes or repeats ranges. */
final class Mutations {
    private static final byte[] LARGEST_VARINT = {-1, -1, -1, -1, 7};
    private static final byte[] ENDLESS_VARINT = {-1, -1, -1, -1, -1, -1, -1, -1, -1, -1, -1};

    private Mutations() {}

    static byte[] mutate(Choices choices, byte[] original) {
        byte[] bytes = original;
        for (int left = choices.size(4); left > 0; left--) {
            bytes = bytes.length == 0 ? choices.bytes(choices.size(20)) : mutateOnce(choices, bytes);
        }
        return bytes;
    }

    private static byte[] mutateOnce(Choices choices, byte[] bytes) {
        int at = choices.oneIn(3) ? choices.size(bytes.length) - 1 : choices.below(bytes.length);
        int length = choices.size(bytes.length - at);
        return switch (choices.below(9)) {
            case 0, 1 -> replace(bytes, at, 1, new byte[] {(byte) (bytes[at] ^ (1 << choices.below(8)))});
            case 2 -> replace(bytes, at, 1, new byte[] {(byte) choices.boundary(Byte.SIZE)});
            case 3 ->
                replace(
                        bytes,
                        at,
                        4,
                        ByteBuffer.allocate(4)
                                .putInt((int) choices.boundary(Integer.SIZE))
                                .array());
            case 4 -> replace(bytes, at, 1, choices.oneIn(3) ? ENDLESS_VARINT : LARGEST_VARINT);
            case 5 -> Arrays.copyOf(bytes, at);
            case 6 -> replace(bytes, at, length, new byte[0]);
            case 7 -> replace(bytes, at, 0, Arrays.copyOfRange(bytes, at, at + length));
            default -> replace(bytes, at + 1, 0, choices.bytes(choices.size(64)));
        };
    }

    private static byte[] replace(byte[] bytes, int at, int length, byte[] replacement) {
        int end = Math.min(bytes.length, at + length);
        return ByteBuffer.allocate(at + replacement.length + bytes.length - end)
                .put(bytes, 0, at)
                .put(replacement)
                .put(bytes, end, bytes.length - end)
                .array();
    }
}
