/**
 * {@code braid acls}: creates, lists and deletes ACLs. Start with {@link io.braid.cli.acls.AclsCommand}.
 */
package io.braid.cli.acls;
