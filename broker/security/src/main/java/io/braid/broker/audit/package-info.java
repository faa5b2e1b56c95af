/**
 * The audit log of denied requests and administrative changes. It uses the logger {@code io.braid.audit}, which the
 * logging configuration can send to a separate file. Start with {@link io.braid.broker.audit.ChangeAudit} and
 * {@link io.braid.broker.audit.AuditedAuthorizer}.
 */
package io.braid.broker.audit;
