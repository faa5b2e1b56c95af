package io.braid.client.network;

import java.io.IOException;
import java.util.Map;
import java.util.Objects;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.NameCallback;
import javax.security.auth.callback.PasswordCallback;
import javax.security.auth.callback.UnsupportedCallbackException;
import javax.security.sasl.Sasl;
import javax.security.sasl.SaslClient;
import javax.security.sasl.SaslException;

/** SASL/PLAIN authentication (RFC 4616) using the JDK's client. Immutable. */
final class PlainLogin implements SaslLogin {
    private static final String MECHANISM = "PLAIN";
    private static final String PROTOCOL = "kafka";

    private final String name;
    private final String password;

    PlainLogin(String name, String password) {
        this.name = Objects.requireNonNull(name, "name");
        this.password = Objects.requireNonNull(password, "password");
    }

    @Override
    public String mechanism() {
        return MECHANISM;
    }

    @Override
    public SaslClient newClient(String host) throws SaslException {
        SaslClient client =
                Sasl.createSaslClient(new String[] {MECHANISM}, null, PROTOCOL, host, Map.of(), this::handleCallbacks);
        if (client == null) {
            throw new SaslException("this JVM has no SASL client for " + MECHANISM);
        }
        return client;
    }

    private void handleCallbacks(Callback[] callbacks) throws IOException, UnsupportedCallbackException {
        for (Callback callback : callbacks) {
            if (callback instanceof NameCallback named) {
                named.setName(name);
            } else if (callback instanceof PasswordCallback secret) {
                secret.setPassword(password.toCharArray());
            } else {
                throw new UnsupportedCallbackException(callback);
            }
        }
    }
}
