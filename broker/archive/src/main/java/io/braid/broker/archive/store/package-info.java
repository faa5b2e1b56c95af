/** Opens the configured object store. Only this package uses the AWS SDK, which is an optional dependency. */
package io.braid.broker.archive.store;
