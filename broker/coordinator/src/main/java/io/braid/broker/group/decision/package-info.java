/** The group coordinator's state machine, with one class for each request. Pure. Start with {@link io.braid.broker.group.decision.GroupCore}. */
package io.braid.broker.group.decision;
