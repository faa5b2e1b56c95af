/**
 * The messages between brokers and controllers, which use Braid's own API keys on Kafka's framing.
 * {@link io.braid.quorum.message.VendorApis} lists them. A message is owned by one thread at a time.
 */
package io.braid.quorum.message;
