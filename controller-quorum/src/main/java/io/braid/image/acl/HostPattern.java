package io.braid.image.acl;

import java.util.Objects;
import java.util.Optional;

/** An ACL host: "*", an IP address, or a network such as 10.0.0.0/8. Other strings match nothing. Immutable. */
public final class HostPattern {
    private static final HostPattern ANYWHERE = new HostPattern("*");

    private final String text;
    private final Optional<Network> network;

    private HostPattern(String text) {
        this.text = Objects.requireNonNull(text);
        this.network = Network.of(text);
    }

    public static HostPattern of(String text) {
        return text.equals(ANYWHERE.text) ? ANYWHERE : new HostPattern(text);
    }

    /** Returns whether the pattern is an IP address or a network. */
    public boolean isNumeric() {
        return network.isPresent();
    }

    /** Returns whether the pattern looks like a network but is malformed. */
    public boolean isMalformedNetwork() {
        return network.isEmpty() && text.indexOf('/') >= 0;
    }

    @SuppressWarnings("ReferenceEquality") // ANYWHERE is a singleton
    public boolean matches(byte[] address) {
        return this == ANYWHERE || (network.isPresent() && network.get().contains(address));
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof HostPattern that && text.equals(that.text);
    }

    @Override
    public int hashCode() {
        return text.hashCode();
    }

    /** Returns the original string. */
    @Override
    public String toString() {
        return text;
    }
}
