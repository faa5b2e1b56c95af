/** Restore points as an object store holds them: their keys and formats, and how to find and verify them without a cluster. */
package io.braid.broker.archive.point;
