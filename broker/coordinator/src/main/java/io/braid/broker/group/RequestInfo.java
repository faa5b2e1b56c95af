package io.braid.broker.group;

import java.util.Objects;

/**
 * Who sent a request, and in which version.
 *
 * @param clientId from the request's header, "" when it has none
 * @param clientHost the peer's address as groups show it, such as "/127.0.0.1"
 * @param topics what it may be told of
 */
public record RequestInfo(String clientId, String clientHost, short version, TopicAccess topics) {
    public RequestInfo {
        Objects.requireNonNull(clientId);
        Objects.requireNonNull(clientHost);
        Objects.requireNonNull(topics);
    }

    /** Of a client that may know of every topic. */
    public RequestInfo(String clientId, String clientHost, short version) {
        this(clientId, clientHost, version, TopicAccess.ALL);
    }

    /** Returns the principal that sent the request, or "" if it is unknown. */
    public String user() {
        return topics.principal();
    }
}
