package io.braid.broker.acl;

import io.braid.broker.access.Authorizer;
import io.braid.broker.config.AccessKeys;
import io.braid.broker.config.ConfigValues;
import io.braid.image.Acls;
import java.util.Set;
import java.util.function.Supplier;

/**
 * What a node's file says of access control.
 *
 * @param enabled whether there is any: else every client may do everything
 */
public record AccessConfig(boolean enabled, Set<String> superUsers, boolean allowsWithoutAcl) {

    public AccessConfig {
        superUsers = Set.copyOf(superUsers);
    }

    public static AccessConfig of(ConfigValues values) {
        return new AccessConfig(
                !values.get(AccessKeys.AUTHORIZER).isEmpty(),
                Set.copyOf(values.get(AccessKeys.SUPER_USERS)),
                values.get(AccessKeys.ALLOW_WITHOUT_ACL));
    }

    /** What decides on this node. */
    public Authorizer authorizer(Supplier<Acls> acls) {
        return enabled ? new AclAuthorizer(acls, superUsers, allowsWithoutAcl) : Authorizer.ALLOW_ALL;
    }
}
