/** Tests queues on running nodes. */
package io.braid.broker.node.queue;
