/** Tests produce, fetch and scan requests on running nodes. */
package io.braid.broker.node.fetch;
