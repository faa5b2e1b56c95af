/** The clients of the shared reader and writer, which run inside the nodes in place of HTTP. */
package io.braid.simulation.live;
