package io.braid.image.collection;

/** Hashes topic ids and names. Topic files store these hashes, so they must not change. Stateless. */
public final class TopicHashes {
    public static final int MAX_NAME_LENGTH = 249;

    private TopicHashes() {}

    public static int ofId(long msb, long lsb) {
        return fold(msb * 0x9E3779B97F4A7C15L ^ lsb);
    }

    /** Hashes '.' and '_' alike, so that names that {@link #collide} have the same hash. */
    public static int ofName(String name) {
        long hash = 0;
        // No topic has a longer name, but a request can repeat the lookup of a 32 KB name for each of its partitions.
        for (int i = 0; i < Math.min(name.length(), MAX_NAME_LENGTH); i++) {
            hash = mix(hash, name.charAt(i));
        }
        return fold(hash);
    }

    public static int ofName(byte[] latin1, int length) {
        long hash = 0;
        for (int i = 0; i < length; i++) {
            hash = mix(hash, (char) (latin1[i] & 0xFF));
        }
        return fold(hash);
    }

    /** Returns whether a name fits into pages and files. */
    public static boolean isStorable(String name) {
        int bits = 0;
        for (int i = 0; i < Math.min(name.length(), MAX_NAME_LENGTH); i++) {
            bits |= name.charAt(i);
        }
        return bits <= 0xFF && name.length() <= MAX_NAME_LENGTH;
    }

    /** Returns whether the names are equal when '.' and '_' are treated as the same character. */
    public static boolean collide(String one, String other) {
        return one.replace('.', '_').equals(other.replace('.', '_'));
    }

    private static int fold(long hash) {
        long mixed = (hash ^ (hash >>> 32)) * 0xD6E8FEB86659FD93L;
        return (int) (mixed >>> 32);
    }

    private static long mix(long hash, char c) {
        return (hash ^ (c == '.' ? '_' : c)) * 0x100000001B3L + 0x9E3779B97F4A7C15L;
    }
}
