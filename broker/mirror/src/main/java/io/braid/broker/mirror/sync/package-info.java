/**
 * Copies everything except records from a link's source: topics, their settings, group offsets, ACLs and quotas. Start
 * at {@link io.braid.broker.mirror.sync.LinkSync}, which runs on the link's driver. The rules are pure functions of the
 * source's state and the local metadata, so repeating a round, or running it on a stale driver, is harmless.
 */
package io.braid.broker.mirror.sync;
