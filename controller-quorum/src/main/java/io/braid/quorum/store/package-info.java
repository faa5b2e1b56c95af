/** The files of the metadata: snapshots and topic files. */
package io.braid.quorum.store;
