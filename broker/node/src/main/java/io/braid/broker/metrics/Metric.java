package io.braid.broker.metrics;

import java.util.List;

/**
 * Describes every meter that a node registers itself; docs/reference/metrics.md is generated from it. Micrometer's
 * binders add the JVM's meters.
 */
public enum Metric {
    REQUEST_SECONDS(
            "braid.request",
            Kind.TIMER,
            "s",
            "The time from receiving a complete request to writing its response, including the wait for"
                    + " earlier responses on the connection.",
            "api"),
    REQUEST_HANDLER_SECONDS(
            "braid.request.handler.seconds",
            Kind.COUNTER,
            "s",
            "The total time from receiving a complete request until its handler responds. Divide by the"
                    + " request count for the mean.",
            "api"),
    REQUEST_BYTES("braid.request.bytes", Kind.COUNTER, "bytes", "The size of received requests.", "api"),
    RESPONSE_BYTES("braid.response.bytes", Kind.COUNTER, "bytes", "The size of sent responses.", "api"),
    REQUEST_ERRORS(
            "braid.request.errors",
            Kind.COUNTER,
            "errors",
            "The number of partitions with an error code in Produce and Fetch responses.",
            "api",
            "error"),
    SCHEMA_REJECTIONS(
            "braid.schema.rejected.batches",
            Kind.COUNTER,
            "batches",
            "The number of produced batches that schema validation rejected."),

    CONNECTIONS("braid.connections", Kind.GAUGE, "connections", "The number of open connections.", "listener"),
    HANDSHAKES_WAITING(
            "braid.connections.handshakes.waiting",
            Kind.GAUGE,
            "connections",
            "The number of connections that are queued for a TLS handshake.",
            "listener"),
    CONNECTIONS_OPENED(
            "braid.connections.opened", Kind.COUNTER, "connections", "The number of accepted connections.", "listener"),
    CONNECTIONS_LIMIT(
            "braid.connections.limit",
            Kind.LEVEL,
            "connections",
            "The maximum number of client connections: max.connections, or less if the file descriptors do not suffice."),
    CONNECTIONS_REFUSED(
            "braid.connections.refused",
            Kind.COUNTER,
            "connections",
            "The number of connections closed immediately because of max.connections or the limit on file descriptors.",
            "listener"),
    CERTIFICATE_REMAINING(
            "braid.certificate.remaining.seconds",
            Kind.GAUGE,
            "s",
            "The time until the first certificate of a key store or trust store expires; negative afterward. The"
                    + " listener is cluster or raft for connections between nodes.",
            "listener",
            "setting"),
    SECURITY_GAPS(
            "braid.security.gaps",
            Kind.GAUGE,
            "gaps",
            "The number of unprotected resources: this node's peer_ports, invalid token_keys and missing token_issuers, groups whose dead_letters have no owner, unencrypted link_credentials, users that may have old_passwords, and possibly deleted users with valid delegation_tokens.",
            "kind"),
    PROTOCOL_VIOLATIONS(
            "braid.connections.violations",
            Kind.COUNTER,
            "connections",
            "The number of connections closed because the peer violated the protocol.",
            "listener"),
    READING_PAUSED(
            "braid.connections.paused",
            Kind.COUNTER,
            "pauses",
            "The number of times that the node stopped reading from a connection because of a limit.",
            "listener"),
    REQUEST_BYTES_HELD(
            "braid.request.held.bytes",
            Kind.LEVEL,
            "bytes",
            "The memory held by requests, limited by queued.max.request.bytes."),

    TELEMETRY_CLIENTS(
            "braid.telemetry.clients",
            Kind.GAUGE,
            "clients",
            "The number of clients whose pushed metrics this broker exposes, limited by telemetry.max.clients."),
    TELEMETRY_SERIES(
            "braid.telemetry.series",
            Kind.GAUGE,
            "series",
            "The number of pushed series that this broker exposes, limited by telemetry.max.series."),
    TELEMETRY_REJECTED(
            "braid.telemetry.rejected.pushes",
            Kind.COUNTER,
            "pushes",
            "The number of pushes of client metrics that were invalid or exceeded a limit."),
    TELEMETRY_DROPPED(
            "braid.telemetry.dropped.series",
            Kind.COUNTER,
            "series",
            "The number of series omitted from accepted pushes because of a limit or an unsupported type."),

    APPEND_ENTRIES(
            "braid.log.append.entries", Kind.COUNTER, "entries", "The number of entries appended to shared logs."),
    APPEND_BYTES("braid.log.append.bytes", Kind.COUNTER, "bytes", "The bytes appended to shared logs."),
    APPEND_RECORDS(
            "braid.log.append.records",
            Kind.COUNTER,
            "records",
            "The number of records appended, according to the batch headers."),
    READ_BYTES("braid.log.read.bytes", Kind.COUNTER, "bytes", "The size of the record batches returned to fetches."),
    READ_COLD(
            "braid.log.read.cold",
            Kind.COUNTER,
            "reads",
            "The number of reads passed to reader threads because they may block on disk."),
    FSYNC_SECONDS("braid.log.fsync", Kind.TIMER, "s", "The duration of fsyncs of shared logs."),
    FSYNC_BYTES("braid.log.fsync.bytes", Kind.COUNTER, "bytes", "The bytes that fsyncs made durable."),
    SEGMENTS_SEALED("braid.log.segments.sealed", Kind.COUNTER, "segments", "The number of segments sealed."),
    SEGMENTS_DELETED("braid.log.segments.deleted", Kind.COUNTER, "segments", "The number of segments deleted."),
    SEGMENT_BYTES_DELETED("braid.log.deleted.bytes", Kind.COUNTER, "bytes", "The size of deleted segments."),
    REWRITES(
            "braid.log.rewrites",
            Kind.COUNTER,
            "rewrites",
            "The number of rewrites, each of which replaces one or more segments with a new one."),
    REWRITTEN_SEGMENTS(
            "braid.log.rewrite.segments", Kind.COUNTER, "segments", "The number of segments that rewrites replaced."),
    REWRITE_BYTES(
            "braid.log.rewrite.bytes",
            Kind.COUNTER,
            "bytes",
            "The bytes written by rewrites. Divide by the appended bytes for the write amplification."),
    REWRITE_FREED_BYTES("braid.log.rewrite.freed.bytes", Kind.COUNTER, "bytes", "The disk space that rewrites freed."),
    ERASED_SEGMENTS(
            "braid.log.erased.segments",
            Kind.COUNTER,
            "segments",
            "The number of segments and objects with erased data that this broker has replaced or deleted."),
    DEAD_BYTES(
            "braid.log.dead.bytes",
            Kind.GAUGE,
            "bytes",
            "The size of deleted batches that remain in sealed segments, as of the last scan of each log."),
    RECOVERY_BYTES(
            "braid.log.recovered.bytes", Kind.COUNTER, "bytes", "The bytes replayed after checkpoints at startup."),
    TAIL_LOST(
            "braid.log.lost.bytes",
            Kind.COUNTER,
            "bytes",
            "A lower bound on the bytes that were not yet fsynced, and were lost in a power failure or with a disconnected volume."),
    LOG_DAMAGE(
            "braid.log.damages", Kind.COUNTER, "ranges", "The number of corrupt ranges found among fsynced entries."),
    DIRECTORIES_READ_ONLY(
            "braid.log.directories.readonly",
            Kind.GAUGE,
            "directories",
            "The number of log directories that have failed or are short of space."),
    CLEANER_PASS_SECONDS("braid.cleaner.pass", Kind.TIMER, "s", "The duration of compaction passes over a shard."),
    CLEANER_FAILURES(
            "braid.cleaner.failures",
            Kind.COUNTER,
            "passes",
            "The number of failed compaction passes. The cleaner retries them."),
    SCRUB_BYTES_READ(
            "braid.scrub.read.bytes", Kind.COUNTER, "bytes", "The bytes that the scrub has read to find corruption."),
    SCRUB_PENDING_BYTES(
            "braid.scrub.pending.bytes",
            Kind.GAUGE,
            "bytes",
            "The size of the segments that the scrub's running passes have yet to verify."),
    CLEANER_PARTITIONS("braid.cleaner.partitions", Kind.COUNTER, "partitions", "The number of partitions compacted."),
    CLEANER_BYTES_READ(
            "braid.cleaner.read.bytes",
            Kind.COUNTER,
            "bytes",
            "The bytes that compaction read. The dirty part of a partition is read twice."),
    CLEANER_BYTES_WRITTEN("braid.cleaner.written.bytes", Kind.COUNTER, "bytes", "The bytes that compaction wrote."),
    CLEANER_RECORDS_READ(
            "braid.cleaner.read.records", Kind.COUNTER, "records", "The number of records that compaction read."),
    CLEANER_RECORDS_KEPT(
            "braid.cleaner.kept.records", Kind.COUNTER, "records", "The number of records that compaction retained."),
    CLEANER_MAX_DIRTY(
            "braid.cleaner.max.dirty.percent",
            Kind.GAUGE,
            "percent",
            "The highest dirty ratio among the partitions scanned in the cleaner's last round, before"
                    + " compaction."),
    CLEANER_IDLE(
            "braid.cleaner.idle.seconds",
            Kind.GAUGE,
            "s",
            "The time since the cleaner last completed a round over all shards."),
    LOG_BYTES("braid.log.size.bytes", Kind.LEVEL, "bytes", "The size of the shared logs on disk."),

    DISK_FREE(
            "braid.log.disk.free.bytes",
            Kind.GAUGE,
            "bytes",
            "The free space in a log directory's file system.",
            "directory"),
    DISK_SLOW(
            "braid.log.disk.slow",
            Kind.GAUGE,
            "flag",
            "1 from the time that a directory's disk is found to be slow until it has recovered, otherwise 0.",
            "directory"),
    DISK_SIZE(
            "braid.log.disk.size.bytes",
            Kind.GAUGE,
            "bytes",
            "The size of a log directory's file system.",
            "directory"),

    SHARDS("braid.shards", Kind.LEVEL, "shards", "The number of shards open on this node."),
    SHARDS_LED("braid.shards.led", Kind.LEVEL, "shards", "The number of shards that this broker leads."),
    REPLICAS_DAMAGED(
            "braid.shards.damaged",
            Kind.LEVEL,
            "shards",
            "The number of shards whose log on this broker is known to be corrupt, and has not been repaired yet."),
    REPLICAS_REFUSING(
            "braid.shards.refusing",
            Kind.LEVEL,
            "shards",
            "The number of shards whose replica on this broker keeps committed records that the leader lacks."),
    SHARDS_RECOVERING(
            "braid.shards.recovering",
            Kind.LEVEL,
            "shards",
            "The number of shards that are offline on this broker while they rebuild their state or wait for the object store."),
    HOT_SHARD(
            "braid.hot.shard.bytes.per.second",
            Kind.GAUGE,
            "bytes/s",
            "The produce (in) and fetch (out) rate of this broker's ten busiest shards over the last 10 s.",
            "direction",
            "shard"),
    HOT_PARTITION(
            "braid.hot.partition.bytes.per.second",
            Kind.GAUGE,
            "bytes/s",
            "The produce (in) and fetch (out) rate of this broker's ten busiest partitions over the last 10 s.",
            "direction",
            "topic",
            "partition"),
    QUOTA_USE(
            "braid.quota.use",
            Kind.GAUGE,
            "",
            "The usage of a quota, in the unit of braid_quota_limit. Only the quotas closest to their"
                    + " limits appear: twenty rate quotas, as measured per second on this broker over the last 10"
                    + " s, and twenty cluster-wide quotas (topics, partitions, stored_bytes).",
            "holder",
            "quota"),
    QUOTA_LIMIT("braid.quota.limit", Kind.GAUGE, "", "The limit of each quota in braid_quota_use.", "holder", "quota"),
    QUOTA_THROTTLED(
            "braid.quota.throttled.seconds.per.second",
            Kind.GAUGE,
            "s/s",
            "The throttle time sent to clients over the last 10 s, for the twenty most throttled quotas.",
            "holder",
            "quota"),
    QUEUE_RECORDS(
            "braid.queue.records",
            Kind.COUNTER,
            "records",
            "The records of share groups by event: delivered, accepted, released, rejected, renewed, lock_expired, out_of_attempts, dead_lettered, redriven, invalid_delay, content_omitted, circular, lost or dead_letter_expired.",
            "event"),
    QUEUE_PARTITIONS(
            "braid.queue.partitions",
            Kind.GAUGE,
            "queues",
            "The number of queues that this broker leads: one per share group and fetched partition."),
    QUEUE_INCOMPLETE(
            "braid.queue.incomplete",
            Kind.GAUGE,
            "",
            "1 if the queue gauges omit groups beyond the first fifty, or a shard that is loading or did not respond, otherwise 0."),
    QUEUE_SESSIONS("braid.queue.sessions", Kind.GAUGE, "sessions", "The number of share sessions on this broker."),
    QUEUE_LOAD_SECONDS(
            "braid.queue.load",
            Kind.TIMER,
            "s",
            "The time to load a shard's queues after this broker became its leader."),
    QUEUE_BACKLOG(
            "braid.queue.backlog",
            Kind.GAUGE,
            "records",
            "The estimated number of unfinished records in the queues that this broker leads. The queue gauges cover fifty groups: first those with problems, then those with the largest backlog.",
            "group"),
    QUEUE_IN_FLIGHT(
            "braid.queue.in.flight",
            Kind.GAUGE,
            "records",
            "The part of the backlog that workers have locked.",
            "group"),
    QUEUE_RETRYING(
            "braid.queue.retrying",
            Kind.GAUGE,
            "records",
            "The part of the backlog that waits for another delivery.",
            "group"),
    QUEUE_DELAYED(
            "braid.queue.delayed",
            Kind.GAUGE,
            "records",
            "The part of the backlog that is known to wait for the time in a delay header.",
            "group"),
    QUEUE_OLDEST_AGE(
            "braid.queue.oldest.age.seconds",
            Kind.GAUGE,
            "s",
            "The time since the timestamp of the oldest unfinished record that is not delayed, or 0.",
            "group"),
    QUEUE_STUCK_KEYS(
            "braid.queue.stuck.keys",
            Kind.GAUGE,
            "keys",
            "The number of ordered keys whose first unfinished record has failed.",
            "group"),
    QUEUE_PENDING_DEAD_LETTERS(
            "braid.queue.dead.letters.pending",
            Kind.GAUGE,
            "records",
            "The records that wait to be written to the dead-letter topic.",
            "group"),
    QUEUE_DEAD_LETTERS(
            "braid.queue.dead.letters",
            Kind.GAUGE,
            "records",
            "The dead-lettered records that a redrive would offer again.",
            "group"),
    QUEUE_PROBLEMS(
            "braid.queue.problems",
            Kind.GAUGE,
            "queues",
            "The number of queues that report a problem, such as an unusable dead-letter topic.",
            "group"),
    MIRROR_LAG_RECORDS(
            "braid.mirror.lag.records",
            Kind.GAUGE,
            "records",
            "The offsets that the source has beyond the copies that this broker leads, without stopped partitions.",
            "link"),
    MIRROR_LAG_SECONDS(
            "braid.mirror.lag.seconds",
            Kind.GAUGE,
            "s",
            "The longest time since a copy on this broker had all records of the source. It also grows while the source is unreachable.",
            "link"),
    MIRROR_LAG_PARTIAL(
            "braid.mirror.lag.partial",
            Kind.GAUGE,
            "",
            "1 if this broker has not checked all partitions of the link, so that the lag gauges are lower bounds, otherwise 0.",
            "link"),
    MIRROR_ACTIVE(
            "braid.mirror.active.partitions",
            Kind.GAUGE,
            "partitions",
            "The number of partitions that this broker is fetching.",
            "link"),
    MIRROR_STOPPED(
            "braid.mirror.stopped.partitions",
            Kind.GAUGE,
            "partitions",
            "The number of partitions that this broker leads and that a fault has stopped.",
            "link"),
    MIRROR_INCOMPLETE(
            "braid.mirror.incomplete",
            Kind.GAUGE,
            "",
            "1 if this broker cannot copy some of the source's topics, group offsets or new records, otherwise 0.",
            "link"),
    MIRROR_FAILING(
            "braid.mirror.failing.partitions",
            Kind.GAUGE,
            "partitions",
            "The number of partitions with an error that the broker keeps retrying.",
            "link"),
    MIRROR_UNREACHABLE(
            "braid.mirror.source.unreachable",
            Kind.GAUGE,
            "",
            "1 if this broker cannot reach the source, otherwise 0.",
            "link"),
    MIRROR_PAUSED("braid.mirror.paused", Kind.GAUGE, "", "1 if the link is paused, otherwise 0.", "link"),
    MIRROR_RECORDS(
            "braid.mirror.copied.records",
            Kind.COUNTER,
            "records",
            "The number of records that this broker has copied, including transaction markers.",
            "link"),
    MIRROR_BYTES(
            "braid.mirror.copied.bytes",
            Kind.COUNTER,
            "bytes",
            "The size of the batches that this broker has copied.",
            "link"),
    PARTITIONS("braid.partitions", Kind.LEVEL, "partitions", "The number of partitions with data on this node."),
    PARTITION_HEAP(
            "braid.partition.heap.bytes",
            Kind.LEVEL,
            "bytes",
            "The heap usage of the cached partitions and producers, divided by the number of partitions with data."),
    HEAP_POOL_USED(
            "braid.heap.pool.used.bytes",
            Kind.LEVEL,
            "bytes",
            "The estimated heap usage of all state, requests and responses."),
    HEAP_POOL_LIMIT(
            "braid.heap.pool.limit.bytes",
            Kind.LEVEL,
            "bytes",
            "The part of the heap that state, requests and responses share."),
    STATE_BUDGET(
            "braid.state.budget.bytes",
            Kind.GAUGE,
            "bytes",
            "The limit for the cache of the state on disk, from state.cache.heap.percent. It shrinks while other"
                    + " state needs the memory."),
    STATE_USED(
            "braid.state.used.bytes",
            Kind.GAUGE,
            "bytes",
            "The heap usage of cached state, unflushed changes and indexes. A full cache is normal."),
    STATE_UNFLUSHED(
            "braid.state.unflushed.bytes",
            Kind.GAUGE,
            "bytes",
            "The part of the used memory that only a flush can free. Flushes start at a quarter of the budget, and"
                    + " writes wait above three quarters."),
    STATE_LOADS("braid.state.loads", Kind.COUNTER, "rows", "The number of rows read from disk into the cache."),
    STATE_PARKED(
            "braid.state.parked",
            Kind.COUNTER,
            "batches",
            "The number of produced batches that waited for rows to be read (load) or written (flush).",
            "reason"),
    STATE_REJECTIONS(
            "braid.state.rejections",
            Kind.COUNTER,
            "batches",
            "The number of produced batches rejected because a flush took too long (flush) or too many partitions"
                    + " have open transactions (transactions).",
            "reason"),
    STATE_DEFERRED_FETCHES(
            "braid.state.deferred.fetches",
            Kind.COUNTER,
            "fetches",
            "The number of times that a follower paused replication to wait for a flush."),
    STATE_REBUILDS(
            "braid.state.rebuilds",
            Kind.COUNTER,
            "rebuilds",
            "The number of times that a shard was reopened to rebuild corrupt state from its log."),
    MISSING_LOG_ELECTIONS(
            "braid.shard.missing.log.elections",
            Kind.COUNTER,
            "elections",
            "The number of elections that this broker requested or accepted although the directory of the last in-sync replica was missing or unverified. It includes the unclean elections that the broker won."),
    SHARD_DEFECTS(
            "braid.shard.defects",
            Kind.COUNTER,
            "defects",
            "The number of times that a broken invariant or another unexpected exception took a shard offline."),
    KEY_INDEX_ENTRIES(
            "braid.key.index.entries", Kind.GAUGE, "records", "The number of records in the files of the key indexes."),
    KEY_INDEX_BYTES("braid.key.index.bytes", Kind.GAUGE, "bytes", "The size of the key indexes on disk."),
    KEY_INDEX_RUNS(
            "braid.key.index.runs",
            Kind.GAUGE,
            "files",
            "The number of runs in the key indexes. A lookup reads from each run of its shard that has the key."),
    KEY_INDEX_BUILDING(
            "braid.key.index.building",
            Kind.GAUGE,
            "shards",
            "The number of replicas that are indexing the existing records of a topic."),
    KEY_INDEX_BUILD_PERCENT(
            "braid.key.index.build.percent",
            Kind.GAUGE,
            "percent",
            "The progress of the least advanced of those replicas in its current topic, or 100 if there is none."),
    KEY_INDEX_FAILING(
            "braid.key.index.failing",
            Kind.GAUGE,
            "shards",
            "The number of replicas whose key index cannot be built or written."),
    ERASURES_UNFINISHED(
            "braid.erasures.unfinished",
            Kind.GAUGE,
            "erasures",
            "The number of erasures that are waiting or running. Only one broker reports them."),
    ERASURES_OVERDUE(
            "braid.erasures.overdue",
            Kind.GAUGE,
            "erasures",
            "The number of erasures that have missed their deadline. Only one broker reports them."),
    ERASURES_TOO_SLOW(
            "braid.erasures.too.slow",
            Kind.GAUGE,
            "erasures",
            "The number of erasures whose deadline the rewrite rate would miss. Only one broker reports them."),
    KEY_INDEX_REBUILDS(
            "braid.key.index.rebuilds",
            Kind.COUNTER,
            "rebuilds",
            "The number of key indexes that were discarded because they were corrupt or did not match their log."),
    OPEN_TRANSACTIONS_LIMIT(
            "braid.open.transactions.limit",
            Kind.GAUGE,
            "partitions",
            "The limit for braid_open_transactions, which follows from braid_state_budget_bytes."),
    OPEN_TRANSACTIONS(
            "braid.open.transactions",
            Kind.LEVEL,
            "partitions",
            "The number of partitions with an open transaction, counted once per transaction."),
    RECORDS_HELD_BACK(
            "braid.records.held.back",
            Kind.LEVEL,
            "records",
            "The largest number of records in one partition that read_committed consumers cannot read yet."),
    TRANSACTION_AGE(
            "braid.transactions.oldest.seconds",
            Kind.GAUGE,
            "s",
            "The age of the oldest transaction that this broker coordinates, or 0 if there is none. A"
                    + " transaction lasts until every shard has ended it."),
    TRANSACTION_TIMEOUTS(
            "braid.transactions.timed.out",
            Kind.COUNTER,
            "transactions",
            "The number of transactions that this broker aborted because they exceeded their timeout."),
    SHARD_QUEUE(
            "braid.shard.thread.queue",
            Kind.GAUGE,
            "messages",
            "The number of messages queued for a shard thread.",
            "thread"),
    EVENT_LOOP_QUEUE(
            "braid.eventloop.queue", Kind.GAUGE, "tasks", "The number of tasks queued for an event loop.", "thread"),
    READER_QUEUE("braid.reader.queue", Kind.LEVEL, "reads", "The number of reads queued for the reader threads."),
    PURGATORY(
            "braid.purgatory",
            Kind.GAUGE,
            "requests",
            "The number of waiting requests, by kind: produce, fetch, watch, or gateway (waiting for a"
                    + " new leader).",
            "kind"),
    FETCH_SESSIONS("braid.fetch.sessions", Kind.LEVEL, "sessions", "The number of incremental fetch sessions."),
    FETCH_SESSION_BYTES(
            "braid.fetch.sessions.bytes",
            Kind.LEVEL,
            "bytes",
            "The estimated heap usage of fetch and share sessions, limited by fetch.session.heap.percent."),
    FETCH_SESSIONS_REJECTED(
            "braid.fetch.sessions.rejected",
            Kind.COUNTER,
            "sessions",
            "The number of fetch sessions that were rejected or evicted, by the setting that they exceeded.",
            "setting"),
    FETCH_INCOMPLETE(
            "braid.fetch.incomplete",
            Kind.COUNTER,
            "reads",
            "The number of times that a reader of a view or scan missed records"
                    + " (retention, old_format or added_partitions), or may have (unverified)."
                    + " Also counts the copies that a mirror link could not check (unverified_copy).",
            "cause"),
    FETCH_BYTES_HELD(
            "braid.fetch.held.bytes",
            Kind.LEVEL,
            "bytes",
            "The memory held by records that were read but not yet sent, limited by fetch.inflight.max.bytes."),

    GATEWAY_BYTES_HELD(
            "braid.gateway.held.bytes",
            Kind.LEVEL,
            "bytes",
            "The memory held by gateway requests that wait for a new leader, limited by gateway.hold.max.bytes."),
    EVENT_STREAMS(
            "braid.http.event.streams",
            Kind.LEVEL,
            "streams",
            "The number of open event streams on all HTTP listeners."),
    STREAM_CONNECTIONS(
            "braid.stream.connections",
            Kind.LEVEL,
            "connections",
            "The number of open connections to stream.listener."),
    STREAM_MEMORY_USED(
            "braid.stream.memory.used.bytes",
            Kind.LEVEL,
            "bytes",
            "The memory of the requests and open streams of stream.listener."),
    STREAM_MEMORY_LIMIT(
            "braid.stream.memory.limit.bytes",
            Kind.LEVEL,
            "bytes",
            "The memory limit from stream.memory.percent, or 0 if stream.listener is off."),
    STREAM_RESPONSES(
            "braid.stream.responses",
            Kind.COUNTER,
            "responses",
            "The number of responses to well-formed requests on stream.listener.",
            "status"),
    MQTT_CONNECTIONS(
            "braid.mqtt.connections", Kind.LEVEL, "connections", "The number of open connections to mqtt.listener."),
    MQTT_SUBSCRIPTIONS(
            "braid.mqtt.subscriptions",
            Kind.LEVEL,
            "subscriptions",
            "The number of subscriptions of this broker's MQTT connections."),
    MQTT_SESSIONS(
            "braid.mqtt.sessions",
            Kind.LEVEL,
            "sessions",
            "The number of MQTT sessions in the entire cluster, connected or not. Each broker counts them every 30 s to 10 min."),
    MQTT_MEMORY_USED(
            "braid.mqtt.memory.used.bytes",
            Kind.LEVEL,
            "bytes",
            "The memory of the connections, subscriptions and messages of mqtt.listener."),
    MQTT_MEMORY_LIMIT(
            "braid.mqtt.memory.limit.bytes",
            Kind.LEVEL,
            "bytes",
            "The memory limit from mqtt.memory.percent, or 0 if mqtt.listener is off."),
    MQTT_MESSAGES(
            "braid.mqtt.messages",
            Kind.COUNTER,
            "messages",
            "The number of MQTT messages that were stored, rejected, sent to a subscriber, or dropped for one because they had expired, were deleted or were too large.",
            "result"),
    MQTT_OVERTAKEN(
            "braid.mqtt.overtaken",
            Kind.COUNTER,
            "reads",
            "The number of times that retention had deleted records after the position of an MQTT session. They may have had its messages."),
    MQTT_WILLS("braid.mqtt.wills", Kind.COUNTER, "messages", "The number of wills that this broker has published."),
    MQTT_CLIENTS_REJECTED(
            "braid.mqtt.clients.rejected",
            Kind.COUNTER,
            "connections",
            "The number of MQTT connections that the broker has rejected, or closed because of an error."),

    GROUPS(
            "braid.groups",
            Kind.GAUGE,
            "groups",
            "The number of groups that this broker coordinates. Updated every 10 s.",
            "type",
            "state"),
    GROUP_REBALANCES(
            "braid.groups.rebalances",
            Kind.COUNTER,
            "rebalances",
            "The number of rebalances: new generations and new target assignments."),
    GROUP_COMMIT_SECONDS(
            "braid.groups.commit",
            Kind.TIMER,
            "s",
            "The time from handling an OffsetCommit request until it is committed."),
    GROUP_OFFSETS(
            "braid.groups.commit.offsets",
            Kind.COUNTER,
            "offsets",
            "The number of partitions in OffsetCommit requests."),
    GROUP_LOAD_SECONDS(
            "braid.groups.load",
            Kind.TIMER,
            "s",
            "The time to load a partition of __consumer_offsets after becoming its leader."),
    COORDINATOR_STATE(
            "braid.coordinator.state.bytes",
            Kind.GAUGE,
            "bytes",
            "The estimated heap usage of the groups, offsets and transactional ids that this broker coordinates."),
    COORDINATOR_BUDGET(
            "braid.coordinator.budget.bytes",
            Kind.GAUGE,
            "bytes",
            "The limit for coordinator state, from coordinator.state.max.heap.percent."),
    OFFSETS_DISK(
            "braid.offsets.disk.bytes",
            Kind.GAUGE,
            "bytes",
            "The size of the files in which this broker keeps the committed offsets that are not on the heap."),
    OFFSETS_DISK_LIMIT(
            "braid.offsets.disk.limit.bytes",
            Kind.GAUGE,
            "bytes",
            "The limit for the files of committed offsets, from offsets.max.disk.bytes."),
    COORDINATOR_REJECTIONS(
            "braid.coordinator.rejections",
            Kind.COUNTER,
            "rejections",
            "The number of offsets, members, assignments and transactional ids rejected for lack of"
                    + " coordinator memory, or by offsets.max.disk.bytes."),
    COORDINATOR_UNLOADED(
            "braid.coordinator.unloaded",
            Kind.GAUGE,
            "partitions",
            "The number of coordinator partitions that are unavailable because their state exceeds"
                    + " coordinator.load.max.heap.percent."),
    GROUPS_OVERSIZED(
            "braid.groups.oversized",
            Kind.GAUGE,
            "groups",
            "The number of groups that leave partitions unassigned because a pattern's"
                    + " matches or an assignment do not fit in the coordinator."),
    GROUP_LAG(
            "braid.groups.lag",
            Kind.GAUGE,
            "records",
            "The lag of each group that this broker coordinates, summed over a topic's partitions."
                    + " Updated every 10 s for at most 1,000 pairs of group and topic. A topic is omitted while one"
                    + " of its leaders does not respond. Groups with very many offsets are measured less often.",
            "group",
            "topic"),
    GROUP_LAG_INCOMPLETE(
            "braid.groups.lag.incomplete",
            Kind.GAUGE,
            "groups",
            "1 for each group whose lag metric omits some or all of its topics. Beyond 1,000 such groups, the series with an empty group counts the rest.",
            "group"),

    ARCHIVE_REQUESTS(
            "braid.archive.requests",
            Kind.COUNTER,
            "requests",
            "The number of calls to the object store. Retries and the pages of a listing are not counted separately.",
            "operation"),
    ARCHIVE_REQUEST_BYTES(
            "braid.archive.request.bytes",
            Kind.COUNTER,
            "bytes",
            "The bytes transferred to or from the object store.",
            "operation"),
    ARCHIVE_REQUEST_ERRORS(
            "braid.archive.request.errors",
            Kind.COUNTER,
            "errors",
            "The number of calls to the object store that failed after their retries.",
            "operation"),
    ARCHIVE_REQUEST_SECONDS(
            "braid.archive.request.seconds",
            Kind.COUNTER,
            "s",
            "The total duration of the calls to the object store.",
            "operation"),
    ARCHIVE_OBJECTS(
            "braid.archive.objects",
            Kind.GAUGE,
            "objects",
            "The number of archived segments of the shards that this broker leads."),
    ARCHIVE_STORED_BYTES(
            "braid.archive.stored.bytes",
            Kind.GAUGE,
            "bytes",
            "The size of the archived segments of the shards that this broker leads."),
    ARCHIVE_DATA_BYTES(
            "braid.archive.data.bytes",
            Kind.GAUGE,
            "bytes",
            "The uncompressed size of the archived data of the shards that this broker leads."),
    ARCHIVE_PENDING_BYTES(
            "braid.archive.pending.bytes",
            Kind.GAUGE,
            "bytes",
            "The size of the unarchived entries of the shards that this broker leads."),
    ARCHIVE_DEAD_BYTES(
            "braid.archive.dead.bytes",
            Kind.GAUGE,
            "bytes",
            "The uncompressed size of the deleted batches in the archives of the shards that this broker leads."),
    ARCHIVE_GARBAGE_OBJECTS(
            "braid.archive.garbage.objects",
            Kind.GAUGE,
            "objects",
            "The number of replaced objects that this broker has yet to delete."),
    ARCHIVE_UPLOAD_LAG_SECONDS(
            "braid.archive.upload.lag.seconds",
            Kind.GAUGE,
            "s",
            "The longest time for which a leader on this broker has had an entry to upload."),
    ARCHIVE_UPLOAD_INTERVAL_SECONDS(
            "braid.archive.upload.interval.seconds",
            Kind.GAUGE,
            "s",
            "The normal upper limit of the upload lag, from remote.storage.upload.interval.ms."),
    ARCHIVE_REWRITE_OVERDUE_SECONDS(
            "braid.archive.rewrite.overdue.seconds",
            Kind.GAUGE,
            "s",
            "The longest time for which the rewrite of an object with deleted batches has been due."),
    ARCHIVE_FAILING_REPLICAS(
            "braid.archive.failing.replicas",
            Kind.GAUGE,
            "replicas",
            "The number of replicas on this broker whose work on the archive fails."),
    ARCHIVE_DAMAGED_OBJECTS(
            "braid.archive.damaged.objects",
            Kind.GAUGE,
            "objects",
            "The number of missing or corrupt objects in the shards that this broker leads."),
    ARCHIVE_STRANDED_OBJECTS(
            "braid.archive.stranded.objects",
            Kind.GAUGE,
            "objects",
            "The number of objects with records that the logs of those shards have lost."),
    ARCHIVE_FENCED(
            "braid.archive.fenced",
            Kind.GAUGE,
            "",
            "1 if the broker no longer changes the store because of another copy of the cluster or a changed URL."),
    ARCHIVE_LOCAL_BYTES(
            "braid.archive.local.bytes",
            Kind.GAUGE,
            "bytes",
            "The size of the indexes and blocks of objects that the replicas on this broker keep on disk."),
    ARCHIVE_CACHE_BYTES(
            "braid.archive.cache.bytes",
            Kind.GAUGE,
            "bytes",
            "The size of the disk cache for reads from the object store."),
    ARCHIVE_CACHE_HITS(
            "braid.archive.cache.hits", Kind.COUNTER, "reads", "The number of block reads that the disk cache served."),
    ARCHIVE_CACHE_MISSES(
            "braid.archive.cache.misses", Kind.COUNTER, "reads", "The number of block reads that needed a download."),
    BACKUP_FAILING(
            "braid.backup.failing",
            Kind.GAUGE,
            "",
            "1 if the last attempt to create a restore point failed, or a restore point is damaged. 0 unless this broker schedules backups."),
    BACKUP_LOSS_HOLDS(
            "braid.backup.loss.holds",
            Kind.GAUGE,
            "",
            "The restore points that are held because the cluster has lost their records. 0 unless this broker schedules backups."),
    RETENTION_PAUSED(
            "braid.retention.paused",
            Kind.GAUGE,
            "",
            "1 if retention is paused for the cluster or a topic. 0 unless this broker schedules backups."),
    BACKUP_AGE_SECONDS(
            "braid.backup.age.seconds",
            Kind.GAUGE,
            "s",
            "The age of the newest restore point, or the uptime if there is none. 0 unless this broker schedules backups."),
    BACKUP_INTERVAL_SECONDS(
            "braid.backup.interval.seconds",
            Kind.GAUGE,
            "s",
            "The time between restore points, from backup.interval.ms. 0 if they are disabled."),
    METADATA_VERSION("braid.metadata.version", Kind.LEVEL, "index", "The Raft index of the current metadata image."),
    TOPICS("braid.topics", Kind.LEVEL, "topics", "The number of topics in the cluster."),
    TOPIC_FILES(
            "braid.metadata.topic.files", Kind.GAUGE, "files", "The number of files in which this node stores topics."),
    TOPIC_FILE_BYTES(
            "braid.metadata.topic.file.bytes", Kind.GAUGE, "bytes", "The total size of this node's topic files."),
    TOPIC_CACHE_BYTES(
            "braid.metadata.topic.cache.bytes",
            Kind.GAUGE,
            "bytes",
            "The heap usage of the cache for topics in files."),
    TOPIC_FILE_READS(
            "braid.metadata.topic.file.reads",
            Kind.COUNTER,
            "reads",
            "The number of topic lookups and listings that read topic files, by thread: network, shard or other. If"
                    + " the first two keep growing, raise metadata.topics.cache.bytes.",
            "thread"),
    TOPIC_FILE_FAILURES(
            "braid.metadata.topic.file.failures",
            Kind.COUNTER,
            "failures",
            "Failed writes of topic files. New topics stay on the heap until a retry succeeds."),
    CLUSTER_BROKERS(
            "braid.cluster.brokers",
            Kind.LEVEL,
            "brokers",
            "The number of registered brokers, according to this broker's metadata."),
    CLUSTER_BROKERS_FENCED(
            "braid.cluster.brokers.fenced",
            Kind.LEVEL,
            "brokers",
            "The number of registered brokers that are down or not ready. They lead no shards."),
    CLUSTER_SHARDS(
            "braid.cluster.shards",
            Kind.LEVEL,
            "shards",
            "The number of shards in the cluster, according to this broker's metadata."),
    CLUSTER_SHARDS_OFFLINE(
            "braid.cluster.shards.offline", Kind.LEVEL, "shards", "The number of shards without a leader."),
    CLUSTER_SHARDS_UNDER_REPLICATED(
            "braid.cluster.shards.underreplicated",
            Kind.LEVEL,
            "shards",
            "The number of shards with at least one replica that is not in sync."),
    QUORUM_LEADER(
            "braid.quorum.leader",
            Kind.LEVEL,
            "node id",
            "The active controller, or -1 if this node is not a controller or does not know the leader."),
    QUORUM_TERM("braid.quorum.term", Kind.LEVEL, "term", "The Raft term of this controller."),
    QUORUM_COMMIT_INDEX(
            "braid.quorum.commit.index",
            Kind.LEVEL,
            "index",
            "The index of the last committed entry on this controller."),
    BALANCER_MOVES(
            "braid.balancer.moves",
            Kind.COUNTER,
            "moves",
            "The number of leadership, replica and partition moves that this controller's balancer has started.",
            "kind"),
    BALANCER_ADVICE(
            "braid.balancer.advice",
            Kind.GAUGE,
            "moves",
            "The number of moves that the active controller would start if balancer.mode were on instead of advise."),
    BALANCER_PEAK(
            "braid.balancer.peak.percent",
            Kind.GAUGE,
            "%",
            "The highest traffic or stored bytes of a broker, relative to the mean. It is 0 except on the active controller.",
            "resource"),
    COMMAND_SECONDS(
            "braid.quorum.command",
            Kind.TIMER,
            "s",
            "The time from submitting a metadata command until it is applied."),
    COMMAND_FAILURES(
            "braid.quorum.command.failures",
            Kind.COUNTER,
            "commands",
            "The number of metadata commands with an unknown outcome."),
    RATIS(
            "braid.ratis",
            Kind.GAUGE,
            "",
            "Ratis's own gauges and event counts, by component and metric.",
            "component",
            "metric");

    /** The type of a meter, which also determines its Prometheus suffix. */
    enum Kind {
        COUNTER,
        GAUGE,
        /** A gauge without tags that every node has. It is 0 until a component binds its source. */
        LEVEL,
        TIMER
    }

    private final String meter;
    private final Kind kind;
    private final String unit;
    private final String doc;

    @SuppressWarnings("ImmutableEnumChecker") // List.of is immutable
    private final List<String> tags;

    Metric(String meter, Kind kind, String unit, String doc, String... tags) {
        this.meter = meter;
        this.kind = kind;
        this.unit = unit;
        this.doc = doc;
        this.tags = List.of(tags);
    }

    /** Returns the Micrometer name. */
    String meter() {
        return meter;
    }

    Kind kind() {
        return kind;
    }

    String unit() {
        return unit;
    }

    String doc() {
        return doc;
    }

    List<String> tags() {
        return tags;
    }
}
