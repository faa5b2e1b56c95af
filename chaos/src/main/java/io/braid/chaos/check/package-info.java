/**
 * Checks a history: every acknowledged record must be read once, in order and at one offset. The package is pure: it
 * uses no clocks, threads or files. Read {@link io.braid.chaos.check.Checker} first; docs/internals/chaos.md explains
 * each {@link io.braid.chaos.check.Anomaly}. Owned by the checking thread.
 */
package io.braid.chaos.check;
