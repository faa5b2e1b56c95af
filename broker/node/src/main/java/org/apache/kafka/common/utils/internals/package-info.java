/**
 * Replaces the two base classes of the keyed lists in Kafka's generated messages, because the originals take quadratic time for
 * consecutive or colliding keys (decision 44). Start at {@code ImplicitLinkedHashCollection}. This module must precede kafka-clients on
 * the node's class path. Braid's client libraries do not contain this package.
 */
package org.apache.kafka.common.utils.internals;
