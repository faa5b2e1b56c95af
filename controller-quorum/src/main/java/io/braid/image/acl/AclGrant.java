package io.braid.image.acl;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;

/**
 * All ACLs of one principal on one resource pattern. Immutable.
 *
 * @param principal the type and name, such as {@code User:alice}; {@code User:*} matches all users
 * @param hosts one entry per host, in insertion order; empty if the principal has no ACLs left on the pattern
 */
public record AclGrant(String principal, ResourceName pattern, List<HostPermissions> hosts)
        implements ResourceRules.Element {
    public AclGrant {
        Objects.requireNonNull(principal);
        Objects.requireNonNull(pattern);
        hosts = List.copyOf(hosts);
    }

    public boolean isEmpty() {
        return hosts.isEmpty();
    }

    /** Adds or removes one ACL. Returns this same instance if nothing changes. */
    public AclGrant with(AccessControlEntry entry, boolean present) {
        HostPattern host = HostPattern.of(entry.host());
        int bit = HostPermissions.bit(entry.operation());
        boolean allow = entry.permissionType() == AclPermissionType.ALLOW;
        List<HostPermissions> changed = new ArrayList<>(hosts);
        int at = 0;
        while (at < changed.size() && !changed.get(at).host().equals(host)) {
            at++;
        }
        HostPermissions before = at < changed.size() ? changed.get(at) : new HostPermissions(host, 0, 0);
        int allowed = allow ? set(before.allowed(), bit, present) : before.allowed();
        int denied = allow ? before.denied() : set(before.denied(), bit, present);
        HostPermissions after = new HostPermissions(host, allowed, denied);
        if (after.equals(before)) {
            return this;
        }
        if (at == changed.size()) {
            changed.add(after);
        } else if (after.isEmpty()) {
            changed.remove(at);
        } else {
            changed.set(at, after);
        }
        return new AclGrant(principal, pattern, changed);
    }

    private static int set(int bits, int bit, boolean present) {
        return present ? bits | bit : bits & ~bit;
    }

    boolean denies(byte[] address, AclOperation operation) {
        for (int i = 0; i < hosts.size(); i++) {
            if (hosts.get(i).denies(operation) && hosts.get(i).matches(address)) {
                return true;
            }
        }
        return false;
    }

    boolean allows(byte[] address, AclOperation operation) {
        for (int i = 0; i < hosts.size(); i++) {
            if (hosts.get(i).allows(operation) && hosts.get(i).matches(address)) {
                return true;
            }
        }
        return false;
    }

    public int size() {
        int size = 0;
        for (HostPermissions rights : hosts) {
            size += Integer.bitCount(rights.allowed()) + Integer.bitCount(rights.denied());
        }
        return size;
    }

    /** Passes each individual ACL to the action. */
    public void forEach(Consumer<AclBinding> action) {
        for (HostPermissions rights : hosts) {
            forEach(rights, rights.allowed(), AclPermissionType.ALLOW, action);
            forEach(rights, rights.denied(), AclPermissionType.DENY, action);
        }
    }

    private void forEach(HostPermissions rights, int bits, AclPermissionType permission, Consumer<AclBinding> action) {
        for (int rest = bits; rest != 0; rest &= rest - 1) {
            AclOperation operation = AclOperation.fromCode((byte) Integer.numberOfTrailingZeros(rest));
            action.accept(new AclBinding(
                    pattern.toPattern(),
                    new AccessControlEntry(principal, rights.host().toString(), operation, permission)));
        }
    }
}
