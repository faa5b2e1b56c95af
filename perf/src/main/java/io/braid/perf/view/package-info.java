/**
 * Compares reading many topics through a Braid view with reading an ordinary topic, and with a pattern subscription on
 * Apache Kafka. Start with {@link io.braid.perf.view.ViewsCommand}.
 */
package io.braid.perf.view;
