package io.braid.controller;

import io.braid.image.ClusterImage;
import io.braid.image.MetadataRecord;
import java.util.List;
import java.util.Map;

/** Revokes the credentials that a change to a user makes obsolete. The controller decides this, because it orders concurrent changes. */
public final class CredentialRevocation {
    /** The config resource type of users. Each key is a SCRAM mechanism, and each value a credential. */
    public static final byte USER_RESOURCE = 127;

    private CredentialRevocation() {}

    /**
     * Removes the mechanisms that a replacement omits, because they may have the old password. Adding a mechanism removes
     * nothing, so two requests can still set both. Deleting the last mechanism deletes the user's delegation tokens.
     *
     * @param after the user's credentials after the change, which this method edits
     * @param records receives the deletions of tokens
     */
    static void apply(
            ConfigChange change, ClusterImage image, Map<String, String> after, List<MetadataRecord> records) {
        if (change.resourceType() != USER_RESOURCE || image.metadataVersion() < MetadataVersion.CREDENTIAL_REVOCATION) {
            return;
        }
        Map<String, String> before = image.config(USER_RESOURCE, change.resourceName());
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
