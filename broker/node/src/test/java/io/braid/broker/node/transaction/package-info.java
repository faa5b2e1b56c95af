/** Tests transactions on running nodes. */
package io.braid.broker.node.transaction;
