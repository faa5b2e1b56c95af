/** Tests the controller quorum and topic metadata on running nodes. */
package io.braid.broker.node.metadata;
