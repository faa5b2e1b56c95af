/**
 * Opens the configured object store. Only this package uses the AWS SDK, which is an optional dependency.
 *
 * <p>In a {@code file:} store, objects have mode 600, or 640 if the store's directory is group-writable.
 *
 * <p>An upload fails if the server does not confirm the requested encryption, although the object is stored. The CA
 * file is read only at startup.
 *
 * <p>A request retries throttling, server errors and failed connections for {@code remote.storage.request.timeout.ms}
 * (30 s). Once a request has timed out, others get three attempts until the store responds again.
 *
 * <p>Limitations: An upload to S3 reads its data twice.
 */
package io.braid.broker.archive.store;
