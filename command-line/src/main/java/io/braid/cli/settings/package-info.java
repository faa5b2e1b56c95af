/**
 * Maps Kafka client properties to Braid's own clients. Start with {@link io.braid.cli.settings.KafkaSettings}; the
 * {@code *Keys} classes map the individual properties.
 */
package io.braid.cli.settings;
