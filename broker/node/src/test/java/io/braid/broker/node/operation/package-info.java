/** Tests startup, configuration, tools, telemetry and upgrades on running nodes. */
package io.braid.broker.node.operation;
