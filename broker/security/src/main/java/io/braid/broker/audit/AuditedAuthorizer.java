package io.braid.broker.audit;

import io.braid.broker.access.Authorizer;
import io.braid.broker.access.Caller;
import io.braid.broker.handler.Scheduler;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Logs the denials of another authorizer. The first denial is logged immediately, and repeats are logged as a count
 * once a minute. Thread-safe.
 */
public final class AuditedAuthorizer implements Authorizer {
    /** The interval at which {@link #tellRepetitions} must be called. */
    public static final long INTERVAL_MS = 60_000;

    private final Authorizer decisions;
    private final Refusals refusals = new Refusals();

    public AuditedAuthorizer(Authorizer decisions) {
        this.decisions = decisions;
    }

    @Override
    public Authorizer quietly() {
        return decisions;
    }

    @Override
    public boolean allows(Caller caller, AclOperation operation, ResourceType type, String name) {
        boolean allowed = decisions.allows(caller, operation, type, name);
        if (!allowed && AuditLog.LOG.isInfoEnabled()) {
            refused(caller, operation, type, name);
        }
        return allowed;
    }

    @Override
    public boolean allowsOnPrefix(Caller caller, AclOperation operation, ResourceType type, String prefix) {
        boolean allowed = decisions.allowsOnPrefix(caller, operation, type, prefix);
        if (!allowed && AuditLog.LOG.isInfoEnabled()) {
            refused(caller, operation, type, prefix + "*");
        }
        return allowed;
    }

    @Override
    public boolean allowsOnSome(Caller caller, AclOperation operation, ResourceType type) {
        boolean allowed = decisions.allowsOnSome(caller, operation, type);
        if (!allowed && AuditLog.LOG.isInfoEnabled()) {
            refused(caller, operation, type, "*");
        }
        return allowed;
    }

    private void refused(Caller caller, AclOperation operation, ResourceType type, String name) {
        String kind = "principal=" + AuditLog.quoted(caller.principal().toString()) + " address="
                + caller.remoteAddress().getAddress().getHostAddress() + " operation=" + operation + " resource=" + type
                + " name=" + AuditLog.quoted(name);
        if (refusals.isFirst(kind)) {
            AuditLog.LOG.info("event=refused {} client={}", kind, AuditLog.quoted(caller.clientId()));
        }
    }

    public void schedule(Scheduler scheduler) {
        scheduler.every(INTERVAL_MS, this::tellRepetitions);
    }

    /** Logs how often each denial was repeated since the last call. */
    public void tellRepetitions() {
        refusals.end((kind, more) -> AuditLog.LOG.info("event=refused_again {} times={}", kind, more));
    }
}
