/** Tests mirror links and standbys on running nodes. */
package io.braid.broker.node.mirror;
