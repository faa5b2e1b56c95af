/** Tests partition moves and reassignments on running nodes. */
package io.braid.broker.node.move;
