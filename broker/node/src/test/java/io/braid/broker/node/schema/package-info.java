/** Tests the schema registry and validation on running nodes. */
package io.braid.broker.node.schema;
