package io.braid.broker.config.value;

/** A role of a node. {@code process.roles} lists one or both. */
public enum Role {
    BROKER,
    CONTROLLER
}
