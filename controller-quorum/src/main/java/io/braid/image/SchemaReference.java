package io.braid.image;

/**
 * A schema's dependency on a version of a subject.
 *
 * @param name the type name, import path or URI by which the schema's text refers to the version
 */
public record SchemaReference(String name, String subject, int version) {}
