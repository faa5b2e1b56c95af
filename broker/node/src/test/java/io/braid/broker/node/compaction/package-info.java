/** Tests compacted topics on running nodes. */
package io.braid.broker.node.compaction;
