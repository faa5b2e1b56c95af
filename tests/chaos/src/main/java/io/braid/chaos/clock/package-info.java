/**
 * Shifts the wall clock of each node with a Java agent, so that the broker needs no test switch. Read {@link
 * io.braid.chaos.clock.NodeClocks} first; the other two classes run inside the nodes.
 */
package io.braid.chaos.clock;
