package io.braid.broker.audit;

import io.braid.broker.access.Authorizer;
import io.braid.broker.access.Caller;
import io.braid.broker.component.Component;
import io.braid.broker.handler.Scheduler;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Logs the denials of another authorizer. The first denial is logged immediately, and repeats are logged as a count
 * once a minute. Thread-safe.
 */
public final class AuditedAuthorizer implements Authorizer, Component {
    /** The interval at which {@link #logRepeatedDenials} must be called. */
    public static final long INTERVAL_MS = 60_000;

    private final Authorizer delegate;
    private final DenialCounter denials = new DenialCounter();

    public AuditedAuthorizer(Authorizer delegate) {
        this.delegate = delegate;
    }

    @Override
    public Authorizer quietly() {
        return delegate;
    }

    @Override
    public boolean allows(Caller caller, AclOperation operation, ResourceType type, String name) {
        boolean allowed = delegate.allows(caller, operation, type, name);
        if (!allowed && AuditLog.LOG.isInfoEnabled()) {
            logDenial(caller, operation, type, name);
        }
        return allowed;
    }

    @Override
    public boolean allowsOnPrefix(Caller caller, AclOperation operation, ResourceType type, String prefix) {
        boolean allowed = delegate.allowsOnPrefix(caller, operation, type, prefix);
        if (!allowed && AuditLog.LOG.isInfoEnabled()) {
            logDenial(caller, operation, type, prefix + "*");
        }
        return allowed;
    }

    @Override
    public boolean allowsOnSome(Caller caller, AclOperation operation, ResourceType type) {
        boolean allowed = delegate.allowsOnSome(caller, operation, type);
        if (!allowed && AuditLog.LOG.isInfoEnabled()) {
            logDenial(caller, operation, type, "*");
        }
        return allowed;
    }

    private void logDenial(Caller caller, AclOperation operation, ResourceType type, String name) {
        String kind = "principal=" + AuditLog.quoted(caller.principal().toString()) + " address="
                + caller.remoteAddress().getAddress().getHostAddress() + " operation=" + operation + " resource=" + type
                + " name=" + AuditLog.quoted(name);
        if (denials.isFirst(kind)) {
            AuditLog.LOG.info("event=refused {} client={}", kind, AuditLog.quoted(caller.clientId()));
        }
    }

    @Override
    public void schedule(Scheduler scheduler) {
        scheduler.every(INTERVAL_MS, this::logRepeatedDenials);
    }

    /** Logs how often each denial was repeated since the last call. */
    public void logRepeatedDenials() {
        denials.end((kind, more) -> AuditLog.LOG.info("event=refused_again {} times={}", kind, more));
    }
}
