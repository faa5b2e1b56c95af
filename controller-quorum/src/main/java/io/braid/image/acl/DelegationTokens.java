package io.braid.image.acl;

import io.braid.image.collection.TopicHashes;
import io.braid.protocol.trie.HashTrie;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;

/** The delegation tokens of a cluster by id and by owner, including expired tokens until their deletion. Immutable. */
public final class DelegationTokens {
    private static final HashTrie<String, DelegationToken> NO_TOKENS = HashTrie.empty(new Named<>(DelegationToken::id));

    public static final DelegationTokens NONE =
            new DelegationTokens(NO_TOKENS, HashTrie.empty(new Named<>(Owner::name)));

    private record Owner(String name, HashTrie<String, DelegationToken> tokens) {}

    private final HashTrie<String, DelegationToken> byId;
    private final HashTrie<String, Owner> byOwner;

    private DelegationTokens(HashTrie<String, DelegationToken> byId, HashTrie<String, Owner> byOwner) {
        this.byId = byId;
        this.byOwner = byOwner;
    }

    public Optional<DelegationToken> get(String id) {
        return Optional.ofNullable(byId.get(id));
    }

    /** Returns the token if a client may authenticate with it at this time. */
    public Optional<DelegationToken> valid(String id, long nowMs) {
        return get(id).filter(token -> !token.isExpired(nowMs));
    }

    public void forEach(Consumer<DelegationToken> action) {
        byId.forEach(action);
    }

    public int countOf(String owner) {
        return tokensOf(owner).size();
    }

    public void forEachOf(String owner, Consumer<DelegationToken> action) {
        tokensOf(owner).forEach(action);
    }

    /** Reports the ids of the tokens that were created (true) or deleted (false) since an earlier state. */
    public void idsChangedSince(DelegationTokens before, BiConsumer<String, Boolean> action) {
        byId.difference(before.byId, (was, is) -> {
            if (was == null || is == null) {
                action.accept((was == null ? is : was).id(), was == null);
            }
        });
    }

    /** Adds or replaces a token. A token's owner never changes. */
    public DelegationTokens with(DelegationToken token) {
        return edited(token.owner(), tokens -> tokens.put(token));
    }

    public DelegationTokens without(DelegationToken token) {
        return edited(token.owner(), tokens -> tokens.remove(token));
    }

    private DelegationTokens edited(String owner, Consumer<HashTrie.Edit<String, DelegationToken>> change) {
        HashTrie.Edit<String, DelegationToken> all = byId.edit();
        HashTrie.Edit<String, DelegationToken> owned = tokensOf(owner).edit();
        change.accept(all);
        change.accept(owned);

        Owner changed = new Owner(owner, owned.done());
        HashTrie.Edit<String, Owner> owners = byOwner.edit();
        if (changed.tokens().size() == 0) {
            owners.remove(changed);
        } else {
            owners.put(changed);
        }
        return new DelegationTokens(all.done(), owners.done());
    }

    private HashTrie<String, DelegationToken> tokensOf(String name) {
        Owner owner = byOwner.get(name);
        return owner == null ? NO_TOKENS : owner.tokens();
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof DelegationTokens that && byId.sameAs(that.byId);
    }

    @Override
    public int hashCode() {
        return byId.size();
    }

    private record Named<E>(Function<E, String> name) implements HashTrie.Keys<String, E> {
        @Override
        public int hash(String key) {
            return TopicHashes.ofName(key);
        }

        @Override
        public int hashOf(E element) {
            return hash(name.apply(element));
        }

        @Override
        public boolean matches(E element, String key) {
            return name.apply(element).equals(key);
        }

        @Override
        public boolean sameKey(E a, E b) {
            return matches(a, name.apply(b));
        }
    }
}
