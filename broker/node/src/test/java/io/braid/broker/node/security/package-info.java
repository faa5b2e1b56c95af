/** Tests authentication, authorization and TLS on running nodes. */
package io.braid.broker.node.security;
