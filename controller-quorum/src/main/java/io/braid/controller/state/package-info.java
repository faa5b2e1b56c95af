/** The metadata state machine around the decisions: proposals, their admission, and snapshots. Pure. */
package io.braid.controller.state;
