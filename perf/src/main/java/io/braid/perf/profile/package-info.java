/**
 * Two CPU profilers. {@link io.braid.perf.profile.ProfileCommand} attaches to a running node with Java Flight Recorder.
 * {@link io.braid.perf.profile.AccountCommand} starts Braid and Apache Kafka nodes and breaks down their CPU time per GB with async-profiler,
 * using the classification in {@link io.braid.perf.profile.PartRules}.
 *
 * <p>{@code partSecondsPerGb} has the order of {@code parts}. {@code coldSecondsPerGb} is time in interpreted or
 * C1-compiled code, and {@code restPlaces} the most expensive code that no rule matches.
 * {@code kernelThreadSecondsPerGb} and {@code pagesAllocatedPerMb} cover the entire machine.
 */
package io.braid.perf.profile;
