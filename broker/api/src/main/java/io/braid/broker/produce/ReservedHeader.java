package io.braid.broker.produce;

import io.braid.broker.access.Caller;
import io.braid.image.ClusterImage;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.function.BiPredicate;

/**
 * A header that only one listener may set, because it verifies the value. Immutable.
 *
 * @param name ASCII
 * @param appliesTo selects the topics that the listener writes. Others accept the header, because stream processors copy headers
 */
public record ReservedHeader(String name, String listener, BiPredicate<ClusterImage, String> appliesTo) {
    /** The length of the names that the scan of a compressed batch compares. */
    static final int MAX_NAME_BYTES = 32;

    public ReservedHeader {
        if (name.length() > MAX_NAME_BYTES) {
            throw new IllegalArgumentException("the header name " + name + " exceeds " + MAX_NAME_BYTES + " bytes");
        }
    }

    boolean isName(ByteBuffer in, int at, int length) {
        boolean same = length == name.length();
        for (int i = 0; same && i < length; i++) {
            same = in.get(at + i) == name.charAt(i);
        }
        return same;
    }

    /** Returns why a caller may not write the header. */
    Optional<String> problem(Caller caller, ClusterImage image, String topic) {
        return caller.listener().equals(listener) || !appliesTo.test(image, topic)
                ? Optional.empty()
                : Optional.of("only the " + listener + " listener may set the header " + name + " in topic " + topic
                        + "; remove or rename it");
    }
}
