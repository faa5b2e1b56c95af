package io.braid.broker.config.value;

import java.net.InetSocketAddress;
import java.util.Objects;

/**
 * An address to bind or connect to. Immutable.
 *
 * @param host a host name or IP address (IPv6 without brackets); empty for all interfaces
 * @param port 0 to 65535, where 0 selects a free port
 */
public record HostPort(String host, int port) {
    private static final int MAX_PORT = 65535;

    public HostPort {
        Objects.requireNonNull(host);
        if (port < 0 || port > MAX_PORT) {
            throw outOfRange(Integer.toString(port), 0);
        }
    }

    /**
     * Parses {@code host:port}, {@code [ipv6]:port} or {@code :port}.
     *
     * @throws InvalidValueException if the port is out of range
     * @throws IllegalArgumentException if the address is malformed
     */
    public static HostPort parse(String text) {
        int colon = text.lastIndexOf(':');
        if (colon < 0 || colon == text.length() - 1) {
            throw new IllegalArgumentException("missing port in " + text);
        }
        String host = text.substring(0, colon);
        if (host.startsWith("[") && host.endsWith("]")) {
            host = host.substring(1, host.length() - 1);
        } else if (host.contains(":")) {
            throw new IllegalArgumentException("IPv6 address without brackets in " + text);
        }
        if (host.chars().anyMatch(c -> c <= ' ' || c == '/' || c == '@' || c == ',')) {
            throw new IllegalArgumentException("invalid host: " + host);
        }
        String digits = text.substring(colon + 1);
        if (!digits.chars().allMatch(c -> c >= '0' && c <= '9')) {
            throw new IllegalArgumentException("invalid port: " + digits);
        }
        if (digits.length() > 5) {
            throw outOfRange(digits, 0);
        }
        return new HostPort(host, Integer.parseInt(digits));
    }

    static InvalidValueException outOfRange(String port, int least) {
        return new InvalidValueException("port " + port + " is outside the range " + least + " to " + MAX_PORT);
    }

    /** Returns whether this is a wildcard address, which can be bound but not connected to. */
    public boolean isWildcard() {
        return host.isEmpty() || host.equals("0.0.0.0") || host.equals("::");
    }

    /** Returns whether the host is written as a loopback address. Does not resolve names. */
    public boolean isLoopback() {
        return host.equals("localhost") || host.equals("::1") || host.matches("127\\.[\\d.]+");
    }

    /** Returns whether one machine cannot bind both addresses. Does not resolve names. */
    public boolean overlaps(HostPort other) {
        return port != 0
                && port == other.port
                && (isWildcard() || other.isWildcard() || literalHost().equals(other.literalHost()));
    }

    private String literalHost() {
        return host.equals("localhost") ? "127.0.0.1" : host;
    }

    /** Returns the port that is {@code distance} higher, or lower if that is out of range. */
    public static int shifted(int port, int distance) {
        return port + distance <= MAX_PORT ? port + distance : port - distance;
    }

    /** Returns the socket address to bind. */
    public InetSocketAddress toBind() {
        return host.isEmpty() ? new InetSocketAddress(port) : new InetSocketAddress(host, port);
    }

    /** Returns the same host with port 0, which selects a free port. */
    public HostPort onAnyPort() {
        return new HostPort(host, 0);
    }

    @Override
    public String toString() {
        return (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
    }
}
