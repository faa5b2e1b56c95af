package io.braid.broker.acl;

import io.braid.broker.access.Authorizer;
import io.braid.broker.config.key.AccessKeys;
import io.braid.broker.config.value.ConfigValues;
import io.braid.image.ClusterImage;
import java.util.Set;
import java.util.function.Supplier;

/**
 * The authorization settings of a node.
 *
 * @param enabled whether ACLs are enforced; if not, all clients may perform all operations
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

    /** Creates the authorizer for this node. */
    public Authorizer authorizer(Supplier<ClusterImage> image) {
        return enabled
                ? new AclAuthorizer(
                        () -> image.get().acls(),
                        prefix -> !image.get().topicShapes(prefix).isEmpty(),
                        superUsers,
                        allowsWithoutAcl)
                : Authorizer.ALLOW_ALL;
    }
}
