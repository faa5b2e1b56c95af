/**
 * Checks a history: every acknowledged record must be read once, in order and at one offset. The package is pure: it
 * uses no clocks, threads or files. Read {@link io.braid.chaos.check.Checker} first;
 * {@link io.braid.chaos.check.Anomaly} lists the violations. Owned by the checking thread.
 */
package io.braid.chaos.check;
