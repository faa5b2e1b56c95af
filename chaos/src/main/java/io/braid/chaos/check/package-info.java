/**
 * Judges a history: what was acknowledged must be read, once, in order, at one offset. Pure: no clock, no thread, no file.
 * Read {@link io.braid.chaos.check.Checker} first; docs/internals/chaos.md explains the words of {@link
 * io.braid.chaos.check.Anomaly}. Everything here belongs to the thread that checks.
 */
package io.braid.chaos.check;
