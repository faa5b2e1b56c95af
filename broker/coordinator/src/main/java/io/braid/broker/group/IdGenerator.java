package io.braid.broker.group;

import org.apache.kafka.common.Uuid;

/** Generates ids. This is a core's only source of randomness. */
@FunctionalInterface
public interface IdGenerator {
    /** Returns a new unique id. */
    Uuid next();
}
