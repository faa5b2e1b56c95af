package io.braid.controller;

import io.braid.controller.CommandResult.Item;
import io.braid.image.ClusterImage;
import io.braid.image.MetadataRecord;
import io.braid.image.acl.AclGrant;
import io.braid.image.acl.ResourceName;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.protocol.Errors;

/** Decides ACL changes. The broker validates each ACL beforehand. */
final class AclDecisions {
    private AclDecisions() {}

    private record GrantKey(String principal, ResourceName pattern) implements Comparable<GrantKey> {
        private static final Comparator<GrantKey> ORDER = Comparator.comparing(GrantKey::principal)
                .thenComparing(key -> key.pattern().name())
                .thenComparingInt(key -> key.pattern().type())
                .thenComparing(key -> key.pattern().prefixed());

        /** Lets hash maps search colliding keys in logarithmic time. */
        @Override
        public int compareTo(GrantKey other) {
            return ORDER.compare(this, other);
        }
    }

    static Decision alter(Command.AlterAcls command, ClusterImage image) {
        if (command.acls().size() > Limits.MAX_ACLS_PER_REQUEST) {
            return Decision.rejected(
                    Errors.INVALID_REQUEST, "a request can change at most " + Limits.MAX_ACLS_PER_REQUEST + " ACLs");
        }
        Map<GrantKey, AclGrant> changed = new LinkedHashMap<>();
        List<Item> items = new ArrayList<>();
        for (AclBinding acl : command.acls()) {
            GrantKey place = new GrantKey(acl.entry().principal(), ResourceName.of(acl.pattern()));
            AclGrant before = changed.getOrDefault(place, image.acls().grant(place.principal(), place.pattern()));
            AclGrant after = before.with(acl.entry(), command.present());
            if (after.hosts().size() > Limits.MAX_ACL_HOSTS
                    && after.hosts().size() > before.hosts().size()) {
                items.add(failed(
                        Errors.INVALID_REQUEST,
                        "the ACLs of " + place.principal() + " on one resource can name at most " + Limits.MAX_ACL_HOSTS
                                + " hosts; specify a network instead"));
            } else if (after.equals(before)) {
                items.add(failed(command.present() ? Errors.DUPLICATE_RESOURCE : Errors.RESOURCE_NOT_FOUND, ""));
            } else {
                changed.put(place, after);
                items.add(Item.done("", Uuid.ZERO_UUID));
            }
        }
        List<MetadataRecord> records = new ArrayList<>();
        changed.forEach((place, now) -> {
            if (!now.equals(image.acls().grant(place.principal(), place.pattern()))) {
                records.add(new MetadataRecord.AclsChanged(now));
            }
        });
        return new Decision(records, CommandResult.of(items));
    }

    private static Item failed(Errors error, String message) {
        return Item.failed("", error, message);
    }
}
