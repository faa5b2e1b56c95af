/**
 * The authorizer that enforces the ACLs in the metadata image.
 *
 * <p>Read {@link io.braid.broker.acl.AclAuthorizer} first. All classes are thread-safe.
 */
package io.braid.broker.acl;
