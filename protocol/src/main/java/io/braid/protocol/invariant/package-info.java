/** Checks of the server's own state. Read {@link io.braid.protocol.invariant.Invariants}. */
package io.braid.protocol.invariant;
