/**
 * The cost of schema validation. Start at {@link io.braid.perf.validation.ValidationCommand}.
 *
 * <p>{@code libraryNanosPerRecord} times Avro's GenericDatumReader, Protobuf's DynamicMessage, or Jackson followed by
 * the JSON Schema validator. {@code addedCpuOfLibrary} divides the CPU time that validation adds to the broker by that
 * value.
 */
package io.braid.perf.validation;
