/** Regular expressions that clients send. Read {@link io.braid.broker.pattern.ClientPattern} first. Immutable; any thread. */
package io.braid.broker.pattern;
