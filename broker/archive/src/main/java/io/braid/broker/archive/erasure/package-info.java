/**
 * Accepts erasures, and keeps their receipts. Start with {@code ErasureService}. Requests and the driver each have a
 * thread that may block. The logs and links remove the records.
 */
package io.braid.broker.archive.erasure;
