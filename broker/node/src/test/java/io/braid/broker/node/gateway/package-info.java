/** Tests gateways on running nodes. */
package io.braid.broker.node.gateway;
