package io.braid.controller;

import io.braid.image.ClusterImage;
import io.braid.image.MetadataRecord;
import io.braid.image.acl.DelegationToken;
import io.braid.image.config.ConfigResourceType;
import io.braid.image.config.Configs;
import io.braid.image.replay.ReplayRule;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;

/** Revokes the credentials that a change to a user makes obsolete. The controller decides this, because it orders concurrent changes. */
public final class CredentialRevocation {

    private static final String TOKENS = "tokens";
    private static final String SINCE = "since.ms";

    private CredentialRevocation() {}

    static void onTokenCreated(DelegationToken token, ClusterImage image, List<MetadataRecord> records) {
        if (ReplayRule.CREDENTIAL_REVOCATION.appliesAt(image.metadataVersion()) && predatesRevocation(token, image)) {
            records.add(new MetadataRecord.ConfigsChanged(
                    ConfigResourceType.TOKEN_REVOCATION.id(),
                    TOKENS,
                    Configs.of(Map.of(SINCE, Long.toString(token.issueMs())))));
        }
    }

    /** Returns the deletions of tokens, followed by that of the stored time if no token remains. */
    static List<MetadataRecord> withCleanup(List<MetadataRecord> deletions, ClusterImage image) {
        AtomicInteger tokens = new AtomicInteger();
        image.delegationTokens().forEach(token -> tokens.incrementAndGet());
        List<MetadataRecord> records = new ArrayList<>(deletions);
        if (tokens.get() == deletions.size()
                && !image.config(ConfigResourceType.TOKEN_REVOCATION, TOKENS).isEmpty()) {
            records.add(new MetadataRecord.ConfigsChanged(
                    ConfigResourceType.TOKEN_REVOCATION.id(), TOKENS, Configs.of(Map.of())));
        }
        return records;
    }

    /** Returns whether the controller did not yet revoke tokens when it created this one. */
    public static boolean predatesRevocation(DelegationToken token, ClusterImage image) {
        String sinceMs =
                image.config(ConfigResourceType.TOKEN_REVOCATION, TOKENS).get(SINCE);
        return sinceMs == null || token.issueMs() < Long.parseLong(sinceMs);
    }

    /**
     * Removes the mechanisms that a replacement omits, because they may have the old password. Adding a mechanism removes
     * nothing, so two requests can still set both. Deleting the last mechanism deletes the user's delegation tokens.
     *
     * @param after the user's credentials after the change, which this method edits
     * @param records receives the deletions of tokens
     */
    static void apply(
            ConfigChange change, ClusterImage image, Map<String, String> after, List<MetadataRecord> records) {
        if (!change.is(ConfigResourceType.USER)
                || !ReplayRule.CREDENTIAL_REVOCATION.appliesAt(image.metadataVersion())) {
            return;
        }
        Map<String, String> before = image.config(ConfigResourceType.USER, change.resourceName());
        if (after.entrySet().stream()
                .anyMatch(now -> !now.getValue().equals(before.getOrDefault(now.getKey(), now.getValue())))) {
            after.keySet()
                    .retainAll(change.operations().stream()
                            .map(ConfigChange.Operation::key)
                            .toList());
        }
        if (after.isEmpty() && !before.isEmpty()) {
            image.delegationTokens()
                    .forEachOf(
                            change.resourceName(),
                            token -> records.add(new MetadataRecord.DelegationTokenDeleted(token.id())));
        }
    }
}
