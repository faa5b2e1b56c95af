/** Restores of topics and shards into a running cluster. Start reading at {@code RestoreAttempt}. */
package io.braid.broker.archive.online;
