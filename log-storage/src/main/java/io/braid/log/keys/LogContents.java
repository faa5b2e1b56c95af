package io.braid.log.keys;

import io.braid.log.read.PartitionViews;
import io.braid.log.table.TableSnapshot;

/** The partitions of a log after exactly the entries below an LSN. Immutable. */
public record LogContents(TableSnapshot tables, PartitionViews views, long endLsn) {}
