/**
 * Two CPU profilers. {@link io.braid.perf.profile.ProfileCommand} attaches to a running node with Java Flight Recorder.
 * {@link io.braid.perf.profile.AccountCommand} starts Braid and Apache Kafka nodes and breaks down their CPU time per GB with async-profiler,
 * using the classification in {@link io.braid.perf.profile.PartRules}.
 */
package io.braid.perf.profile;
