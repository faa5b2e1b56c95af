package io.braid.image.acl;

import io.netty.util.NetUtil;
import java.util.Arrays;
import java.util.Optional;

/** An IP network: the addresses that share a bit prefix. An address is 4 bytes, or 16 for IPv6. Immutable. */
final class Network {
    /** The prefix of an IPv4-mapped IPv6 address. */
    private static final byte[] MAPPED = {0, 0, 0, 0, 0, 0, 0, 0, 0, 0, -1, -1};

    private final byte[] first;
    private final int bits;

    private Network(byte[] first, int bits) {
        this.first = first;
        this.bits = bits;
    }

    /** Parses an address or a network such as 10.0.0.0/8, or returns empty. Never performs a DNS lookup. */
    static Optional<Network> of(String text) {
        int slash = text.indexOf('/');
        byte[] given = NetUtil.createByteArrayFromIpAddressString(slash < 0 ? text : text.substring(0, slash));
        if (given == null) {
            return Optional.empty();
        }
        boolean mapped = given.length > MAPPED.length && Arrays.equals(MAPPED, Arrays.copyOf(given, MAPPED.length));
        int spare = mapped ? MAPPED.length : 0;
        int bits = slash < 0 ? 8 * given.length : bits(text.substring(slash + 1));
        return bits < 8 * spare || bits > 8 * given.length
                ? Optional.empty()
                : Optional.of(new Network(Arrays.copyOfRange(given, spare, given.length), bits - 8 * spare));
    }

    boolean contains(byte[] address) {
        if (first.length != address.length) {
            return false;
        }
        int left = bits;
        for (int i = 0; left > 0; i++, left -= 8) {
            int mask = left >= 8 ? 0xFF : 0xFF << (8 - left) & 0xFF;
            if (((first[i] ^ address[i]) & mask) != 0) {
                return false;
            }
        }
        return true;
    }

    private static int bits(String text) {
        return text.matches("[0-9]{1,3}") ? Integer.parseInt(text) : -1;
    }
}
