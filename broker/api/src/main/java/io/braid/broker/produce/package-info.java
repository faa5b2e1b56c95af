/**
 * The Produce path: batch validation and appends to the shards.
 *
 * <p>Read {@link io.braid.broker.produce.ProduceHandler} first. {@link io.braid.broker.produce.BatchCheck} validates a
 * batch using only its bytes and its topic's rules. It runs on event loops, or on the validation pool if it must
 * decompress or parse records. {@link io.braid.broker.produce.SchemaCheck} validates records against their schemas.
 */
package io.braid.broker.produce;
