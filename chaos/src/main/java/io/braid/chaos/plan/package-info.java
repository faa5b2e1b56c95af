/** What happens to machines, as plans that Braid and Apache Kafka go through alike. Read {@link io.braid.chaos.plan.Plan} first. */
package io.braid.chaos.plan;
