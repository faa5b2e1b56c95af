package io.braid.log.store;

/** The types of requests to an {@link ObjectStore}. */
public enum StoreOperation {
    PUT,
    /** A read of a range or of an entire object. */
    GET,
    LIST,
    DELETE
}
