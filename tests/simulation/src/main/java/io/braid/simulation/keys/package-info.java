/**
 * Reads by key and conditional appends to keys. Start with {@link io.braid.simulation.keys.KeyWorkload}. Clients record
 * their operations in a {@code KeyedTopic}, which checks them after the last scan has revealed the outcome of each write.
 */
package io.braid.simulation.keys;
