/**
 * Regular expressions that clients send. Read {@link io.braid.broker.pattern.ClientPattern} first. Immutable and
 * thread-safe.
 */
package io.braid.broker.pattern;
