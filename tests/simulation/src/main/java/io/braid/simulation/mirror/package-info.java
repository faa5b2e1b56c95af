/** A link to a second cluster, its operator, and the checks of its copies. Start with {@code MirrorWorkload}. */
package io.braid.simulation.mirror;
