package io.braid.broker.http;

/** Answers requests. */
@FunctionalInterface
public interface HttpService {
    /** Sees to it that a request is answered, now or later. On the event loop of its connection: must not block. */
    void handle(Exchange exchange);
}
