/**
 * The built-in schema registry, independent of HTTP. Start at {@link io.braid.broker.schema.registry.Registry}. Reads
 * use the broker's metadata image, worker threads parse and compare schemas, and the controller orders all changes.
 */
package io.braid.broker.schema.registry;
