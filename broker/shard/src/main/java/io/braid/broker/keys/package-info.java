/**
 * Runs the key indexes of a broker's shards. {@link io.braid.broker.keys.KeyIndexer} owns the threads, and
 * {@link io.braid.log.keys.KeyIndex} does the work.
 */
package io.braid.broker.keys;
