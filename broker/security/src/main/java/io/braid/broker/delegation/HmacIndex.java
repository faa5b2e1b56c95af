package io.braid.broker.delegation;

import io.braid.image.acl.DelegationToken;
import io.braid.image.acl.DelegationTokens;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** Finds a token by its HMAC, which is all that a request to renew or expire it contains. Thread-safe. */
final class HmacIndex {
    private final TokenKey key;
    private final Supplier<DelegationTokens> latest;

    // Guarded by this. The map's key is the start of the HMAC, so that a lookup's duration cannot reveal the rest.
    private final Map<Long, String> ids = new HashMap<>();
    private DelegationTokens indexed = DelegationTokens.NONE;

    HmacIndex(TokenKey key, Supplier<DelegationTokens> latest) {
        this.key = key;
        this.latest = latest;
    }

    /** Returns the token. First indexes all tokens created since the last call, so do not call it on an event loop. */
    synchronized Optional<DelegationToken> find(byte[] hmac) {
        DelegationTokens tokens = latest.get();
        tokens.idsChangedSince(indexed, (id, created) -> {
            if (created) {
                ids.put(start(key.hmac(id)), id);
            } else {
                ids.remove(start(key.hmac(id)));
            }
        });
        indexed = tokens;
        return Optional.ofNullable(hmac.length < Long.BYTES ? null : ids.get(start(hmac)))
                .filter(id -> MessageDigest.isEqual(hmac, key.hmac(id)))
                .flatMap(tokens::get);
    }

    private static long start(byte[] hmac) {
        return ByteBuffer.wrap(hmac).getLong();
    }
}
