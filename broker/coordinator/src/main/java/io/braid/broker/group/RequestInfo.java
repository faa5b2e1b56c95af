package io.braid.broker.group;

import java.util.Objects;

/**
 * The sender and version of a request.
 *
 * @param clientId the id in the request header, or "" if absent
 * @param clientHost the client's address as group descriptions show it, such as "/127.0.0.1"
 * @param topics the topics that the sender may describe
 */
public record RequestInfo(String clientId, String clientHost, short version, TopicAccess topics) {
    public RequestInfo {
        Objects.requireNonNull(clientId);
        Objects.requireNonNull(clientHost);
        Objects.requireNonNull(topics);
    }

    /** Creates the info for a client that may describe every topic. */
    public RequestInfo(String clientId, String clientHost, short version) {
        this(clientId, clientHost, version, TopicAccess.ALL);
    }

    /** Returns the principal that sent the request, or "" if it is unknown. */
    public String user() {
        return topics.principal();
    }
}
