/** Tests the HTTP API on running nodes. */
package io.braid.broker.node.http;
