package io.braid.image.acl;

import io.braid.protocol.trie.HashTrie;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;

/**
 * All ACLs of the cluster, and the authorization decisions based on them. Immutable, with structural sharing.
 *
 * <p>ACLs are indexed by principal and then by pattern. A decision reads only the ACLs of the caller and of the
 * wildcard principal, and only a few patterns of each ({@link ResourceRules#search}), so its cost does not depend on
 * the number of ACLs.
 */
public final class Acls {
    public static final Acls EMPTY = new Acls(HashTrie.empty(new ByPrincipal()), ResourceRules.empty(), 0);

    /** The wildcard principal, whose ACLs apply to all users. */
    public static final String WILDCARD_PRINCIPAL = "User:*";

    private final HashTrie<String, PrincipalGrants> principals;
    private final ResourceRules<PatternUse> patterns;
    private final long size;

    private Acls(HashTrie<String, PrincipalGrants> principals, ResourceRules<PatternUse> patterns, long size) {
        this.principals = principals;
        this.patterns = patterns;
        this.size = size;
    }

    /** The result of evaluating the ACLs for an operation. */
    public enum Verdict {
        ALLOWED,
        /** An ACL denies the operation, or the resource has ACLs and none of them allows it. */
        DENIED,
        /** No ACL matches the resource. */
        UNDECIDED
    }

    public long size() {
        return size;
    }

    /** Returns the principal's grant on the pattern, which has no hosts if there are no such ACLs. */
    public AclGrant grant(String principal, ResourceName pattern) {
        PrincipalGrants own = principals.get(principal);
        AclGrant grant = own == null ? null : own.grants.get(pattern);
        return grant == null ? new AclGrant(principal, pattern, List.of()) : grant;
    }

    public void forEachGrant(Consumer<AclGrant> action) {
        principals.forEach(own -> own.grants.forEach(action));
    }

    public void forEach(Consumer<AclBinding> action) {
        forEachGrant(grant -> grant.forEach(action));
    }

    /** Replaces the principal's grant on the pattern. */
    public Acls with(AclGrant grant) {
        AclGrant before = grant(grant.principal(), grant.pattern());
        if (grant.equals(before)) {
            return this;
        }
        PrincipalGrants own = principals.get(grant.principal());
        ResourceRules<AclGrant> grants = own == null ? ResourceRules.empty() : own.grants;
        grants = grant.isEmpty() ? grants.without(grant) : grants.with(grant);
        HashTrie.Edit<String, PrincipalGrants> edit = principals.edit();
        PrincipalGrants now = new PrincipalGrants(grant.principal(), grants);
        if (grants.size() == 0) {
            edit.remove(now);
        } else {
            edit.put(now);
        }
        int users = (grant.isEmpty() ? 0 : 1) - (before.isEmpty() ? 0 : 1);
        return new Acls(edit.done(), used(grant.pattern(), users), size + grant.size() - before.size());
    }

    private ResourceRules<PatternUse> used(ResourceName pattern, int more) {
        if (more == 0) {
            return patterns;
        }
        PatternUse before = patterns.get(pattern);
        PatternUse now = new PatternUse(pattern, (before == null ? 0 : before.principals()) + more);
        return now.principals() == 0 ? patterns.without(now) : patterns.with(now);
    }

    /**
     * Evaluates an operation on a named resource, with the semantics of Kafka's StandardAuthorizer.
     *
     * @param address the client address: 4 bytes, or 16 for IPv6
     */
    public Verdict decide(String principal, byte[] address, AclOperation operation, ResourceType type, String name) {
        return new Search(principal, address, operation, type, name).decide();
    }

    /** Like {@link #decide}, but only an ACL with the resource's literal name can allow the operation. */
    public boolean allowByName(
            String principal, byte[] address, AclOperation operation, ResourceType type, String name) {
        ResourceName literal = new ResourceName(type.code(), false, name);
        return (grant(principal, literal).allows(address, operation)
                        || grant(WILDCARD_PRINCIPAL, literal).allows(address, operation))
                && decide(principal, address, operation, type, name) == Verdict.ALLOWED;
    }

    /**
     * Evaluates an operation on all resources of a type with a name prefix, whether or not they exist. A denial for any
     * of them denies the operation. Scans the ACLs of the principal and of the wildcard principal.
     */
    public Verdict decideOnPrefix(
            String principal, byte[] address, AclOperation operation, ResourceType type, String prefix) {
        ResourceName all = new ResourceName(type.code(), true, prefix);
        boolean[] allowed = new boolean[1];
        for (String grantee : new String[] {principal, WILDCARD_PRINCIPAL}) {
            PrincipalGrants own = principals.get(grantee);
            if (own != null
                    && own.grants.any(grant -> {
                        boolean wider = grant.pattern().includes(all);
                        allowed[0] |= wider && grant.allows(address, operation);
                        return (wider || all.includes(grant.pattern())) && grant.denies(address, operation);
                    })) {
                return Verdict.DENIED;
            }
        }
        if (allowed[0]) {
            return Verdict.ALLOWED;
        }
        return patterns.any(use -> use.pattern().includes(all) || all.includes(use.pattern()))
                ? Verdict.DENIED
                : Verdict.UNDECIDED;
    }

    /** Returns the patterns on which an ACL allows the principal the operation, or empty if one is the wildcard. */
    public Optional<List<ResourceName>> allowedPatterns(
            String principal, byte[] address, AclOperation operation, ResourceType type) {
        List<ResourceName> allowed = new ArrayList<>();
        for (String grantee : new String[] {principal, WILDCARD_PRINCIPAL}) {
            PrincipalGrants own = principals.get(grantee);
            if (own != null) {
                own.grants.forEach(grant -> {
                    if (grant.pattern().type() == type.code() && grant.allows(address, operation)) {
                        allowed.add(grant.pattern());
                    }
                });
            }
        }
        return allowed.stream().anyMatch(ResourceName::isWildcard) ? Optional.empty() : Optional.of(allowed);
    }

    /** Returns the number of table lookups that {@link #decide} performs. */
    int lookupCount(String principal, byte[] address, AclOperation operation, ResourceType type, String name) {
        Search search = new Search(principal, address, operation, type, name);
        search.decide();
        return search.lookups;
    }

    /**
     * Returns whether the principal may perform the operation on at least one resource of the type: an ACL allows the
     * operation explicitly, and no ACL denies it for that ACL's entire pattern.
     */
    public boolean allowSome(String principal, byte[] address, AclOperation operation, ResourceType type) {
        return allowSome(principal, principal, address, operation, type)
                || allowSome(WILDCARD_PRINCIPAL, principal, address, operation, type);
    }

    private boolean allowSome(
            String grantee, String principal, byte[] address, AclOperation operation, ResourceType type) {
        PrincipalGrants own = principals.get(grantee);
        return own != null
                && own.grants.any(grant -> grant.pattern().type() == type.code()
                        && grant.hosts().stream().anyMatch(rights -> rights.names(operation) && rights.matches(address))
                        && !deniesAllOf(grant.pattern(), principal, address, operation));
    }

    private boolean deniesAllOf(ResourceName pattern, String principal, byte[] address, AclOperation operation) {
        boolean[] denied = new boolean[1];
        ResourceRules.Visitor<AclGrant> finding = grant -> {
            denied[0] |= covers(grant.pattern(), pattern) && grant.denies(address, operation);
            return !denied[0];
        };
        for (String grantee : new String[] {principal, WILDCARD_PRINCIPAL}) {
            PrincipalGrants own = principals.get(grantee);
            if (own != null && !denied[0]) {
                own.grants.search(pattern.type(), pattern.name(), finding);
            }
        }
        return denied[0];
    }

    /** Returns whether {@code wide} matches all names of {@code narrow}, given that it matches its name string. */
    private static boolean covers(ResourceName wide, ResourceName narrow) {
        return wide.isWildcard() || (!narrow.isWildcard() && (wide.prefixed() || !narrow.prefixed()));
    }

    /** One decision. Owned by one thread. */
    private final class Search implements ResourceRules.Visitor<AclGrant> {
        private final String principal;
        private final byte[] address;
        private final AclOperation operation;
        private final byte type;
        private final String name;
        private boolean allowed;
        private boolean denied;
        private int lookups;

        Search(String principal, byte[] address, AclOperation operation, ResourceType type, String name) {
            this.principal = principal;
            this.address = address;
            this.operation = operation;
            this.type = type.code();
            this.name = name;
        }

        Verdict decide() {
            search(principal);
            if (!denied && !principal.equals(WILDCARD_PRINCIPAL)) {
                search(WILDCARD_PRINCIPAL);
            }
            if (denied) {
                return Verdict.DENIED;
            }
            if (allowed) {
                return Verdict.ALLOWED;
            }
            boolean[] about = new boolean[1];
            lookups += patterns.search(type, name, use -> {
                about[0] = true;
                return false;
            });
            return about[0] ? Verdict.DENIED : Verdict.UNDECIDED;
        }

        private void search(String grantee) {
            lookups++;
            PrincipalGrants own = principals.get(grantee);
            if (own != null) {
                lookups += own.grants.search(type, name, this);
            }
        }

        @Override
        public boolean accept(AclGrant grant) {
            denied = grant.denies(address, operation);
            allowed |= !denied && grant.allows(address, operation);
            return !denied;
        }
    }

    /** Compares all ACLs, traversing only the parts that are not shared. */
    @Override
    public boolean equals(Object other) {
        return other instanceof Acls that && size == that.size && principals.sameAs(that.principals);
    }

    @Override
    public int hashCode() {
        return Long.hashCode(size);
    }

    /** The number of principals that have ACLs on a pattern. */
    private record PatternUse(ResourceName pattern, int principals) implements ResourceRules.Element {}

    private record PrincipalGrants(String principal, ResourceRules<AclGrant> grants) {}

    private static final class ByPrincipal implements HashTrie.Keys<String, PrincipalGrants> {
        @Override
        public int hash(String key) {
            return key.hashCode() * 0x9E3779B9;
        }

        @Override
        public int hashOf(PrincipalGrants element) {
            return hash(element.principal());
        }

        @Override
        public boolean matches(PrincipalGrants element, String key) {
            return element.principal().equals(key);
        }

        @Override
        public boolean sameKey(PrincipalGrants a, PrincipalGrants b) {
            return a.principal().equals(b.principal());
        }
    }
}
