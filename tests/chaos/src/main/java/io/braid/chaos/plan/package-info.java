/**
 * Machine failure plans that run identically on Braid and Apache Kafka. Read {@link io.braid.chaos.plan.Plan} first.
 */
package io.braid.chaos.plan;
