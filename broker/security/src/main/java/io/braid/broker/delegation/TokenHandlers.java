package io.braid.broker.delegation;

import static org.apache.kafka.common.security.auth.KafkaPrincipal.USER_TYPE;

import io.braid.broker.access.Authorizer;
import io.braid.broker.access.Caller;
import io.braid.broker.config.key.DelegationTokenKeys;
import io.braid.broker.config.value.ConfigValues;
import io.braid.broker.handler.HandlerTable;
import io.braid.broker.handler.MetadataSource;
import io.braid.broker.handler.RespondingHandler;
import io.braid.image.acl.DelegationToken;
import io.braid.protocol.Principal;
import io.braid.protocol.network.RequestContext;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.kafka.common.message.CreateDelegationTokenRequestData;
import org.apache.kafka.common.message.CreateDelegationTokenResponseData;
import org.apache.kafka.common.message.DescribeDelegationTokenRequestData;
import org.apache.kafka.common.message.DescribeDelegationTokenRequestData.DescribeDelegationTokenOwner;
import org.apache.kafka.common.message.DescribeDelegationTokenResponseData;
import org.apache.kafka.common.message.DescribeDelegationTokenResponseData.DescribedDelegationToken;
import org.apache.kafka.common.message.DescribeDelegationTokenResponseData.DescribedDelegationTokenRenewer;
import org.apache.kafka.common.message.ExpireDelegationTokenRequestData;
import org.apache.kafka.common.message.ExpireDelegationTokenResponseData;
import org.apache.kafka.common.message.RenewDelegationTokenRequestData;
import org.apache.kafka.common.message.RenewDelegationTokenResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/** Translates between the four delegation token APIs and {@link TokenService}. */
public final class TokenHandlers {
    /** The timestamp in an error response. */
    private static final long NO_TIMESTAMP = -1;

    /** From this version on, responses name the requester of a token (KIP-373). */
    private static final short FIRST_VERSION_WITH_REQUESTER = 3;

    private final Optional<TokenService> service;
    private final Executor background;

    /** @param background a small pool for requests that scan all tokens */
    public TokenHandlers(ConfigValues config, MetadataSource metadata, Authorizer authorizer, Executor background) {
        this.service = TokenKey.of(config.get(DelegationTokenKeys.SECRET))
                .map(key -> new TokenService(key, config, metadata, authorizer, background));
        this.background = background;
    }

    public void addTo(HandlerTable.Builder table) {
        table.kafka(ApiKeys.CREATE_DELEGATION_TOKEN, new Create())
                .kafka(ApiKeys.RENEW_DELEGATION_TOKEN, new Renew())
                .kafka(ApiKeys.EXPIRE_DELEGATION_TOKEN, new Expire())
                .kafka(ApiKeys.DESCRIBE_DELEGATION_TOKEN, new Describe());
    }

    /** The checks that precede every delegation token request. */
    private abstract class TokenHandler<Q extends ApiMessage, R extends ApiMessage> implements RespondingHandler<Q, R> {

        /** Returns the response for a caller that may manage tokens. */
        abstract CompletableFuture<R> serve(TokenService tokens, Caller caller, short version, Q request);

        @Override
        public final CompletableFuture<R> respondTo(RequestContext context, Q request) {
            if (!TokenSession.mayManageTokens(context)) {
                throw Errors.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED.exception();
            }
            return respond(Caller.of(context), context.apiVersion(), request);
        }

        @Override
        public final CompletableFuture<R> respond(Caller caller, short version, Q request) {
            return serve(
                    service.orElseThrow(Errors.DELEGATION_TOKEN_AUTH_DISABLED::exception), caller, version, request);
        }

        @Override
        public final Executor executorFor(short version, Q request) {
            return background;
        }
    }

    private final class Create
            extends TokenHandler<CreateDelegationTokenRequestData, CreateDelegationTokenResponseData> {
        @Override
        CompletableFuture<CreateDelegationTokenResponseData> serve(
                TokenService tokens, Caller caller, short version, CreateDelegationTokenRequestData request) {
            String name = request.ownerPrincipalName();
            Principal owner = name == null || name.isEmpty()
                    ? caller.principal()
                    : new Principal(Objects.requireNonNullElse(request.ownerPrincipalType(), ""), name);
            List<Principal> renewers = request.renewers().stream()
                    .map(renewer -> new Principal(renewer.principalType(), renewer.principalName()))
                    .toList();
            boolean withRequester = version >= FIRST_VERSION_WITH_REQUESTER;
            return tokens.create(caller, owner, renewers, request.maxLifetimeMs())
                    .thenApply(token -> new CreateDelegationTokenResponseData()
                            .setPrincipalType(USER_TYPE)
                            .setPrincipalName(token.owner())
                            .setTokenRequesterPrincipalType(withRequester ? USER_TYPE : "")
                            .setTokenRequesterPrincipalName(withRequester ? token.requester() : "")
                            .setIssueTimestampMs(token.issueMs())
                            .setExpiryTimestampMs(token.expiryMs())
                            .setMaxTimestampMs(token.maxMs())
                            .setTokenId(token.id())
                            .setHmac(tokens.hmac(token)));
        }

        @Override
        public CreateDelegationTokenResponseData failure(
                short version, CreateDelegationTokenRequestData request, Errors error) {
            return new CreateDelegationTokenResponseData()
                    .setErrorCode(error.code())
                    .setIssueTimestampMs(NO_TIMESTAMP)
                    .setExpiryTimestampMs(NO_TIMESTAMP)
                    .setMaxTimestampMs(NO_TIMESTAMP);
        }
    }

    private final class Renew extends TokenHandler<RenewDelegationTokenRequestData, RenewDelegationTokenResponseData> {
        @Override
        CompletableFuture<RenewDelegationTokenResponseData> serve(
                TokenService tokens, Caller caller, short version, RenewDelegationTokenRequestData request) {
            return tokens.renew(caller, request.hmac(), request.renewPeriodMs())
                    .thenApply(expiryMs -> new RenewDelegationTokenResponseData().setExpiryTimestampMs(expiryMs));
        }

        @Override
        public RenewDelegationTokenResponseData failure(
                short version, RenewDelegationTokenRequestData request, Errors error) {
            return new RenewDelegationTokenResponseData()
                    .setErrorCode(error.code())
                    .setExpiryTimestampMs(NO_TIMESTAMP);
        }
    }

    private final class Expire
            extends TokenHandler<ExpireDelegationTokenRequestData, ExpireDelegationTokenResponseData> {
        @Override
        CompletableFuture<ExpireDelegationTokenResponseData> serve(
                TokenService tokens, Caller caller, short version, ExpireDelegationTokenRequestData request) {
            return tokens.expire(caller, request.hmac(), request.expiryTimePeriodMs())
                    .thenApply(expiryMs -> new ExpireDelegationTokenResponseData().setExpiryTimestampMs(expiryMs));
        }

        @Override
        public ExpireDelegationTokenResponseData failure(
                short version, ExpireDelegationTokenRequestData request, Errors error) {
            return new ExpireDelegationTokenResponseData()
                    .setErrorCode(error.code())
                    .setExpiryTimestampMs(NO_TIMESTAMP);
        }
    }

    private final class Describe
            extends TokenHandler<DescribeDelegationTokenRequestData, DescribeDelegationTokenResponseData> {
        @Override
        CompletableFuture<DescribeDelegationTokenResponseData> serve(
                TokenService tokens, Caller caller, short version, DescribeDelegationTokenRequestData request) {
            Predicate<String> users = request.owners() == null
                    ? user -> true
                    : request.owners().stream()
                            .filter(owner -> owner.principalType().equals(USER_TYPE))
                            .map(DescribeDelegationTokenOwner::principalName)
                            .collect(Collectors.toSet())::contains;
            return CompletableFuture.completedFuture(new DescribeDelegationTokenResponseData()
                    .setTokens(tokens.describe(caller, users).stream()
                            .map(token -> described(token, version).setHmac(tokens.hmac(token)))
                            .toList()));
        }

        private DescribedDelegationToken described(DelegationToken token, short version) {
            boolean withRequester = version >= FIRST_VERSION_WITH_REQUESTER;
            return new DescribedDelegationToken()
                    .setPrincipalType(USER_TYPE)
                    .setPrincipalName(token.owner())
                    .setTokenRequesterPrincipalType(withRequester ? USER_TYPE : "")
                    .setTokenRequesterPrincipalName(withRequester ? token.requester() : "")
                    .setIssueTimestamp(token.issueMs())
                    .setExpiryTimestamp(token.expiryMs())
                    .setMaxTimestamp(token.maxMs())
                    .setTokenId(token.id())
                    .setRenewers(token.renewers().stream()
                            .map(name -> new DescribedDelegationTokenRenewer()
                                    .setPrincipalType(USER_TYPE)
                                    .setPrincipalName(name))
                            .toList());
        }

        @Override
        public DescribeDelegationTokenResponseData failure(
                short version, DescribeDelegationTokenRequestData request, Errors error) {
            return new DescribeDelegationTokenResponseData().setErrorCode(error.code());
        }
    }
}
