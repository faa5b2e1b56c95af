/** Tests replication, and recovery from crashes and disk faults on running nodes. */
package io.braid.broker.node.replication;
