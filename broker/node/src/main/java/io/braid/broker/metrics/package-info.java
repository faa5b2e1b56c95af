/**
 * The node's metrics.
 *
 * <p>{@link io.braid.broker.metrics.NodeMetrics} creates the meters that {@link io.braid.broker.metrics.Metric} lists,
 * and hands each component the part that it reports to. Recording a value never looks up a meter by tag, because meters
 * are stored in arrays indexed by API key or thread. Any thread may call these classes.
 */
package io.braid.broker.metrics;
