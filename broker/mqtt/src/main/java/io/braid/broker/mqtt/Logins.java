package io.braid.broker.mqtt;

import io.braid.broker.access.Identity;
import io.braid.broker.authentication.Passwords;
import io.braid.broker.config.ListenerConfig;
import io.braid.broker.config.key.MqttKeys;
import io.braid.broker.config.key.SslKeys;
import io.braid.broker.config.value.ConfigValues;
import io.braid.broker.quota.HolderQuotas;
import io.braid.broker.token.ApplicationToken;
import io.braid.broker.token.TokenScope;
import io.braid.broker.token.TokenVerifier;
import io.braid.protocol.Principal;
import io.braid.protocol.network.ListenerSecurity;
import io.netty.channel.Channel;
import io.netty.handler.codec.mqtt.MqttConnectPayload;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.NetUtil;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;
import javax.net.ssl.SSLException;
import org.apache.kafka.common.utils.Utils;

/**
 * Authenticates clients. Thread-safe.
 *
 * @param secured whether the cluster has users or ACLs
 * @param remotelyReachable whether a Kafka listener accepts clients from other hosts
 * @param hostNames the names of this node
 */
public record Logins(
        ConfigValues values,
        ListenerSecurity security,
        boolean secured,
        boolean remotelyReachable,
        List<String> hostNames,
        Passwords passwords,
        Optional<TokenVerifier> tokens,
        HolderQuotas quotas) {

    /**
     * Completes on any thread. May also throw.
     *
     * @param foreignOrigin the origin of an untrusted web page that has opened the connection, or null
     */
    CompletableFuture<Access> login(Channel channel, MqttConnectPayload connect, String foreignOrigin) {
        InetSocketAddress from = (InetSocketAddress) channel.remoteAddress();
        SslHandler tls = channel.pipeline().get(SslHandler.class);
        String password = connect.passwordInBytes() == null ? "" : Utils.utf8(connect.passwordInBytes());
        boolean local = from.getAddress().isLoopbackAddress();
        if (tokens.isPresent() && password.startsWith("ey") && password.split("\\.", -1).length == 3) {
            return tokens.get().verify(password).thenApply(token -> holder(token, from));
        }
        if (secured && !password.isEmpty()) {
            if (tls == null && !local) {
                throw Reason.BAD_CREDENTIALS.because(
                        "passwords are accepted only over TLS; set listener.security.protocol.map=MQTT:SSL");
            }
            return passwords
                    .check(Objects.requireNonNullElse(connect.userName(), ""), password, from.getAddress())
                    .thenApply(found -> Access.ofUser(
                            found.orElseThrow(() -> Reason.BAD_CREDENTIALS.because("invalid user name or password")),
                            from));
        }
        if (foreignOrigin != null) {
            throw Reason.NOT_AUTHORIZED.because(
                    "a page from " + foreignOrigin + " needs a token or password, or an entry in mqtt.allowed.origins");
        }
        Principal certified = tls == null ? Principal.ANONYMOUS : principal(tls);
        if (!certified.equals(Principal.ANONYMOUS)) {
            return CompletableFuture.completedFuture(device(commonName(certified.name()), from));
        }
        boolean open =
                !secured && tokens.isEmpty() && (local || remotelyReachable) && (tls == null || !asksForCertificates());
        if (!open && !values.get(MqttKeys.ALLOW_ANONYMOUS)) {
            throw Reason.NOT_AUTHORIZED.because(
                    "the listener rejects this anonymous client; send credentials, or set mqtt.allow.anonymous=true");
        }
        return CompletableFuture.completedFuture(Access.ofUser(Identity.permanent(Principal.ANONYMOUS), from));
    }

    /** A device could otherwise escape its confinement by omitting an optional certificate. */
    private boolean asksForCertificates() {
        return !ListenerConfig.ofMqtt(values)
                .orElseThrow()
                .get(SslKeys.CLIENT_AUTH)
                .equals("none");
    }

    private Principal principal(SslHandler tls) {
        try {
            return security.names().of(tls.engine().getSession());
        } catch (SSLException e) {
            throw Reason.NOT_AUTHORIZED.because(e.getMessage());
        }
    }

    /** Returns a name unchanged if a mapping rule has already replaced the distinguished name. */
    static String commonName(String subject) {
        try {
            List<Rdn> names = new LdapName(subject)
                    .getRdns().stream()
                            .filter(part -> part.getType().equalsIgnoreCase("CN"))
                            .toList();
            return names.size() == 1 && names.get(0).getValue() instanceof String name ? name : subject;
        } catch (InvalidNameException e) {
            return subject;
        }
    }

    private Access device(String name, InetSocketAddress from) {
        Principal user = new Principal(Principal.ANONYMOUS.type(), values.get(MqttKeys.DEVICE_USER));
        String owner = Access.owner("device", name);
        return new Access(
                Identity.permanent(user), from, owner, name, confinement(name), Optional.empty(), quota(user, owner));
    }

    private Access holder(ApplicationToken token, InetSocketAddress from) {
        if (token.scope().isEmpty()) {
            return Access.ofUser(token.issuer(), from);
        }
        TokenScope scope = token.scope().get();
        Principal user = token.issuer().principal();
        String owner = token.subject()
                .map(subject -> Access.owner("token", user.name(), subject))
                .orElseGet(() -> Access.owner("scope", user.name(), digest(scope)));
        // Only the token's keys confine its holder, because stream.listener accepts the same token.
        return new Access(
                token.issuer(),
                from,
                owner,
                token.subject().orElse(""),
                Optional.empty(),
                token.scope(),
                scope.limitsKeys() ? quota(user, owner) : Optional.empty());
    }

    /** Stands in for a missing subject, so that a renewed token finds its sessions, and a token with another scope does not. */
    private static String digest(TokenScope scope) {
        String claims = Stream.<Stream<?>>of(
                        scope.operations().stream(),
                        scope.topics().stream(),
                        scope.prefix().stream(),
                        scope.keys().stream(),
                        scope.keyPrefix().stream(),
                        scope.groups().stream())
                .map(claim ->
                        Access.owner(claim.map(value -> "=" + value).sorted().toArray(String[]::new)))
                .collect(Collectors.joining("/"));
        return UUID.nameUUIDFromBytes(Utils.utf8(claims)).toString();
    }

    private Optional<HolderQuotas.Holder> quota(Principal user, String owner) {
        return Optional.of(quotas.of(user.name(), Access.CLIENT_ID, owner));
    }

    private Optional<List<TopicFilter>> confinement(String name) {
        if (!TopicFilter.isName(name) || name.contains("/")) {
            throw Reason.NOT_AUTHORIZED.because("the device name '" + name + "' is empty, or contains /, + or #");
        }
        return Optional.of(values.get(MqttKeys.DEVICE_FILTERS).stream()
                .map(filter -> new TopicFilter(filter.replace("{name}", name)))
                .toList());
    }

    /**
     * Returns whether a WebSocket handshake may use the browser's certificate or network position. Some libraries send the
     * listener's own address as their origin. Without TLS, a page could forge that with DNS rebinding.
     */
    boolean trusts(String origin, String host) {
        List<String> allowed = values.get(MqttKeys.ALLOWED_ORIGINS);
        String name = host.replaceFirst(":[0-9]+$", "");
        return allowed.contains("*")
                || allowed.contains(origin)
                || (origin.endsWith("://" + host)
                        && (security.tls().isPresent()
                                || name.equals("localhost")
                                || hostNames.contains(name)
                                || NetUtil.createByteArrayFromIpAddressString(name) != null));
    }
}
