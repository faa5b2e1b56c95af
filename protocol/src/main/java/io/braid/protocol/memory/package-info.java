/**
 * The division of the JVM's memory. {@link io.braid.protocol.memory.MemoryShare} is the table from which every budget takes its size.
 */
package io.braid.protocol.memory;
