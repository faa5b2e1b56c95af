/**
 * Who was refused what, and who changed what: lines of the logger {@code io.braid.audit}, which a configuration of the log can send
 * to a file of their own. Read {@link io.braid.broker.audit.ChangeAudit} and {@link io.braid.broker.audit.AuditedAuthorizer}.
 */
package io.braid.broker.audit;
