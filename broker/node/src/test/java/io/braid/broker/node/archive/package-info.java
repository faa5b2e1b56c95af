/** Tests tiered storage and restores on running nodes. */
package io.braid.broker.node.archive;
