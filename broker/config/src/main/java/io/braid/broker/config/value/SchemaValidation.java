package io.braid.broker.config.value;

/** The values of {@code key.schema.validation} and {@code value.schema.validation}. */
public enum SchemaValidation {
    NONE,
    /** The record must name a version of the subject. */
    ID,
    /** The data must also match that version. Plain JSON names no version, and must match the latest one. */
    PAYLOAD
}
