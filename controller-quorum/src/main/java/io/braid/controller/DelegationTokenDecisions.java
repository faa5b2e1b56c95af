package io.braid.controller;

import io.braid.image.ClusterImage;
import io.braid.image.MetadataRecord;
import io.braid.image.acl.DelegationToken;
import io.braid.image.acl.DelegationTokens;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.protocol.Errors;

/** Decides changes to delegation tokens. The broker authorizes each change beforehand, and supplies the time. */
final class DelegationTokenDecisions {
    private DelegationTokenDecisions() {}

    /** Creates a token. If its owner is at the limit, the owner's expired tokens make room for it. */
    static Decision create(Command.CreateDelegationToken command, ClusterImage image) {
        DelegationToken token = command.token();
        DelegationTokens tokens = image.delegationTokens();
        if (tokens.get(token.id()).isPresent()) {
            return Decision.rejected(
                    Errors.DUPLICATE_RESOURCE, "the delegation token " + token.id() + " already exists");
        }
        List<MetadataRecord> records = new ArrayList<>();
        int owned = tokens.countOf(token.owner());
        if (owned >= command.maxPerOwner()) {
            tokens.forEachOf(token.owner(), old -> {
                if (old.isExpired(token.issueMs())) {
                    records.add(new MetadataRecord.DelegationTokenDeleted(old.id()));
                }
            });
        }
        if (owned - records.size() >= command.maxPerOwner()) {
            return Decision.rejected(
                    Errors.POLICY_VIOLATION,
                    "the owner has reached " + Limits.TOKENS_PER_OWNER_SETTING + "=" + command.maxPerOwner()
                            + "; expire unused tokens or raise the limit");
        }
        records.add(new MetadataRecord.DelegationTokenChanged(token));
        CredentialRevocation.onTokenCreated(token, image, records);
        return Decision.done(records);
    }

    static Decision setExpiry(Command.SetDelegationTokenExpiry command, ClusterImage image) {
        Optional<DelegationToken> token = image.delegationTokens().get(command.id());
        if (token.isEmpty()) {
            return Decision.rejected(Errors.DELEGATION_TOKEN_NOT_FOUND, "the delegation token does not exist");
        }
        if (token.get().isExpired(command.nowMs())) {
            return Decision.rejected(Errors.DELEGATION_TOKEN_EXPIRED, "the delegation token has expired");
        }
        DelegationToken changed = token.get().expiringAt(command.expiryMs());
        return Decision.done(
                changed.equals(token.get()) ? List.of() : List.of(new MetadataRecord.DelegationTokenChanged(changed)),
                changed.expiryMs());
    }

    static Decision delete(Command.DeleteDelegationTokens command, ClusterImage image) {
        List<MetadataRecord> records = command.ids().stream()
                .distinct()
                .flatMap(id -> image.delegationTokens().get(id).stream())
                .filter(token -> token.expiryMs() <= command.maxExpiryMs())
                .<MetadataRecord>map(token -> new MetadataRecord.DelegationTokenDeleted(token.id()))
                .toList();
        return Decision.done(CredentialRevocation.withCleanup(records, image), records.size());
    }
}
