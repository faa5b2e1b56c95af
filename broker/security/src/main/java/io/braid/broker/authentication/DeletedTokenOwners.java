package io.braid.broker.authentication;

import io.braid.broker.config.ListenerConfig;
import io.braid.broker.config.key.DelegationTokenKeys;
import io.braid.broker.config.key.NodeKeys;
import io.braid.broker.config.key.SaslKeys;
import io.braid.broker.config.key.SslKeys;
import io.braid.broker.config.value.ConfigValues;
import io.braid.controller.CredentialRevocation;
import io.braid.image.ClusterImage;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * Finds deleted users whose delegation tokens are still valid. A deletion leaves no trace in the metadata, but a user
 * that requested its own token could authenticate at that time. Other owners may never have had credentials, so they are
 * suspects only if their token is older than {@link CredentialRevocation}. Stateless.
 */
public final class DeletedTokenOwners {
    private DeletedTokenOwners() {}

    /** Returns the owners of valid tokens that were deleted, or may have been. */
    public static SortedSet<String> find(ConfigValues config, ClusterImage image, long nowMs) {
        SortedSet<String> owners = new TreeSet<>();
        if (config.get(DelegationTokenKeys.SECRET).isEmpty()) {
            return owners;
        }
        SortedSet<String> suspects = new TreeSet<>();
        image.delegationTokens().forEach(token -> {
            if (token.isExpired(nowMs) || ScramUsers.exists(image, token.owner())) {
                return;
            }
            if (CredentialRevocation.predatesRevocation(token, image)) {
                suspects.add(token.owner());
            } else if (token.owner().equals(token.requester())) {
                owners.add(token.owner());
            }
        });
        owners.removeIf(owner -> mayHaveOtherLogin(config, owner));
        owners.addAll(suspects);
        return owners;
    }

    /** Returns whether a listener may authenticate a user that has no credentials in the metadata. */
    public static boolean mayHaveOtherLogin(ConfigValues config, String user) {
        return config.get(NodeKeys.LISTENERS).stream()
                .anyMatch(listener -> mayAuthenticate(ListenerConfig.of(config, listener), user));
    }

    private static boolean mayAuthenticate(ListenerConfig listener, String user) {
        if (!listener.hasSasl()) {
            // Without mapping rules, the principal of a certificate is a distinguished name.
            return listener.hasTls()
                    && !listener.get(SslKeys.CLIENT_AUTH).equals("none")
                    && (user.contains("=")
                            || !"DEFAULT".equals(listener.forKafka().get(SslKeys.PRINCIPAL_RULES.name())));
        }
        List<String> mechanisms = listener.get(SaslKeys.MECHANISMS);
        return mechanisms.contains("GSSAPI")
                || mechanisms.contains("OAUTHBEARER")
                || (mechanisms.contains("PLAIN")
                        && Pattern.compile("user_" + Pattern.quote(user) + "[\"'\\s=]")
                                .matcher(listener.get(SaslKeys.JAAS, "PLAIN"))
                                .find());
    }
}
