package io.braid.broker.delegation;

import static org.apache.kafka.common.security.auth.KafkaPrincipal.USER_TYPE;

import io.braid.broker.access.Authorizer;
import io.braid.broker.access.Caller;
import io.braid.broker.audit.AuditLog;
import io.braid.broker.config.key.DelegationTokenKeys;
import io.braid.broker.config.value.ConfigKey;
import io.braid.broker.config.value.ConfigValues;
import io.braid.broker.handler.MetadataSource;
import io.braid.controller.Command;
import io.braid.controller.CommandResult;
import io.braid.image.acl.DelegationToken;
import io.braid.protocol.Principal;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.ResourceType;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies Kafka's rules for creating, renewing, expiring and describing delegation tokens. Methods report a rejection by
 * throwing Kafka's exception for its error code, or by failing their future with it. Thread-safe.
 */
public final class TokenService {
    /** The maximum number of renewers of a token. */
    public static final int MAX_RENEWERS = 32;

    /** The maximum total length of the names of a token's owner, requester and renewers. */
    public static final int MAX_NAMES_LENGTH = 4096;

    private static final Logger LOG = LoggerFactory.getLogger(TokenService.class);

    /** A command without effect. Once it completes, this broker has applied all earlier commands. */
    private static final Command BARRIER = new Command.DeleteDelegationTokens(List.of(), 0);

    private final TokenKey key;
    private final ConfigValues config;
    private final MetadataSource metadata;
    private final Authorizer authorizer;
    private final Executor background;
    private final HmacIndex index;

    TokenService(
            TokenKey key, ConfigValues config, MetadataSource metadata, Authorizer authorizer, Executor background) {
        this.key = key;
        this.config = config;
        this.metadata = metadata;
        this.authorizer = authorizer;
        this.background = background;
        this.index = new HmacIndex(key, () -> metadata.image().delegationTokens());
    }

    byte[] hmac(DelegationToken token) {
        return key.hmac(token.id());
    }

    /** Creates a token. A lifetime that is not positive means the configured maximum. */
    CompletableFuture<DelegationToken> create(
            Caller caller, Principal owner, List<Principal> renewers, long lifetimeMs) {
        if (!owner.equals(caller.principal())
                && !authorizer.allows(caller, AclOperation.CREATE_TOKENS, ResourceType.USER, owner.toString())) {
            throw Errors.DELEGATION_TOKEN_AUTHORIZATION_FAILED.exception();
        }
        checkPrincipals(caller, owner, renewers);
        long nowMs = metadata.runtime().wallMs();
        long maxMs = after(nowMs, capped(lifetimeMs, DelegationTokenKeys.MAX_LIFETIME_MS));
        DelegationToken token = new DelegationToken(
                metadata.runtime().randomUuid().toString(),
                owner.name(),
                caller.principal().name(),
                renewers.stream().map(Principal::name).toList(),
                nowMs,
                Math.min(maxMs, after(nowMs, config.get(DelegationTokenKeys.EXPIRY_TIME_MS))),
                maxMs);
        return submit(caller, new Command.CreateDelegationToken(token, config.get(DelegationTokenKeys.MAX_PER_OWNER)))
                .thenApply(result -> token);
    }

    /** Renews a token and returns its expiry time. A period that is not positive means the configured maximum. */
    CompletableFuture<Long> renew(Caller caller, byte[] hmac, long periodMs) {
        return renewable(caller, hmac)
                .thenCompose(token -> setExpiry(caller, token, capped(periodMs, DelegationTokenKeys.EXPIRY_TIME_MS)));
    }

    /** Lets a token expire after the period, or deletes it if the period is negative. Returns the expiry time. */
    CompletableFuture<Long> expire(Caller caller, byte[] hmac, long periodMs) {
        return renewable(caller, hmac)
                .thenCompose(token -> periodMs >= 0
                        ? setExpiry(caller, token, periodMs)
                        : submit(caller, new Command.DeleteDelegationTokens(List.of(token.id()), Long.MAX_VALUE))
                                .thenApply(result -> metadata.runtime().wallMs()));
    }

    /** Returns the tokens that the caller may see and in which a user that passes the filter has a role. */
    List<DelegationToken> describe(Caller caller, Predicate<String> users) {
        Authorizer quiet = authorizer.quietly();
        List<DelegationToken> tokens = new ArrayList<>();
        metadata.image().delegationTokens().forEach(token -> {
            if (involves(token, users)
                    && (involves(token, caller.principal().name()::equals)
                            || quiet.allows(caller, AclOperation.DESCRIBE, ResourceType.DELEGATION_TOKEN, token.id())
                            || quiet.allows(
                                    caller,
                                    AclOperation.DESCRIBE_TOKENS,
                                    ResourceType.USER,
                                    USER_TYPE + ":" + token.owner()))) {
                tokens.add(token);
            }
        });
        return tokens;
    }

    private static boolean involves(DelegationToken token, Predicate<String> users) {
        return users.test(token.owner())
                || users.test(token.requester())
                || token.renewers().stream().anyMatch(users);
    }

    private static void checkPrincipals(Caller caller, Principal owner, List<Principal> renewers) {
        // A token authenticates as a user, so an ACL for an owner of another type would grant access to that user.
        List<Principal> all = Stream.concat(Stream.of(owner, caller.principal()), renewers.stream())
                .toList();
        if (all.stream().anyMatch(principal -> !principal.type().equals(USER_TYPE))) {
            throw Errors.INVALID_PRINCIPAL_TYPE.exception();
        }
        long length = all.stream().mapToLong(user -> user.name().length()).sum();
        if (renewers.size() > MAX_RENEWERS || length > MAX_NAMES_LENGTH) {
            throw rejected(
                    caller,
                    Errors.INVALID_REQUEST,
                    "the token has " + renewers.size() + " renewers and " + length
                            + " characters of user names; use at most " + MAX_RENEWERS + " and " + MAX_NAMES_LENGTH);
        }
    }

    /** Returns the token with this HMAC if the caller is its owner or one of its renewers. */
    private CompletableFuture<DelegationToken> renewable(Caller caller, byte[] hmac) {
        CompletableFuture<Optional<DelegationToken>> found = index.find(hmac)
                .map(token -> CompletableFuture.completedFuture(Optional.of(token)))
                // Another broker may just have created the token.
                .orElseGet(() -> submit(caller, BARRIER).thenApplyAsync(result -> index.find(hmac), background));
        return found.thenApply(match -> {
            DelegationToken token = match.orElseThrow(Errors.DELEGATION_TOKEN_NOT_FOUND::exception);
            String user = caller.principal().name();
            if (!token.owner().equals(user) && !token.renewers().contains(user)) {
                throw Errors.DELEGATION_TOKEN_OWNER_MISMATCH.exception();
            }
            return token;
        });
    }

    private CompletableFuture<Long> setExpiry(Caller caller, DelegationToken token, long periodMs) {
        long nowMs = metadata.runtime().wallMs();
        return submit(caller, new Command.SetDelegationTokenExpiry(token.id(), nowMs, after(nowMs, periodMs)))
                .thenApply(CommandResult::value);
    }

    private CompletableFuture<CommandResult> submit(Caller caller, Command command) {
        return metadata.submit(command).thenApply(result -> {
            if (!result.ok()) {
                throw rejected(caller, result.error(), result.message());
            }
            return result;
        });
    }

    /** Logs the reason, because the responses of these APIs have no error message. */
    private static ApiException rejected(Caller caller, Errors error, String reason) {
        LOG.warn(
                "event=delegation_token_rejected principal={} error={} reason=\"{}\"",
                AuditLog.quoted(caller.principal().toString()),
                error,
                reason);
        return error.exception(reason);
    }

    private long capped(long requestedMs, ConfigKey<Long> maximum) {
        return requestedMs > 0 ? Math.min(requestedMs, config.get(maximum)) : config.get(maximum);
    }

    private static long after(long nowMs, long periodMs) {
        return nowMs + Math.min(periodMs, Long.MAX_VALUE - nowMs);
    }
}
