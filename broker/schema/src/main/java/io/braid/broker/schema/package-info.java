/**
 * Parses, compares and applies Avro, Protobuf and JSON schemas. Start with {@link io.braid.broker.schema.SchemaFormat}
 * and {@link io.braid.broker.schema.ParsedSchema}. {@link io.braid.broker.schema.remote.SchemaRegistry} finds the schemas of
 * records for the HTTP API and the command line.
 *
 * <p>Only the classes of a format refer to that format's library, so a library is loaded with the first schema that
 * needs it. Schemas and payloads are untrusted: {@link io.braid.broker.schema.SchemaLimits} bounds every operation, and
 * none of them may run on an event loop.
 */
package io.braid.broker.schema;
