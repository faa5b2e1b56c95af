/**
 * Finds, lists and patches the corruption in a log's segment files. Start with {@link io.braid.log.damage.LogDamage}, which any
 * thread may use.
 */
package io.braid.log.damage;
