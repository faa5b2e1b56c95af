// Global types for the JSDoc annotations of the web console.

interface Window {
  preact: typeof import('preact');
  preactHooks: typeof import('preact/hooks');
}

declare namespace Ui {
  type Node = import('preact').VNode<any>;
  type Child = Node | string | number | boolean | null | undefined | Child[];
  type Ref<T> = import('preact').RefObject<T>;
  type Tags = import('preact').JSX.IntrinsicElements;

  /** Creates an element from optional attributes and any number of children. */
  interface Element<Attributes> {
    (attributes: Attributes & { 'data-key'?: string }, ...children: Child[]): Node;
    (...children: Child[]): Node;
  }

  type Component<Props> = {} extends Props
    ? (props?: Props & import('preact').Attributes, ...children: Child[]) => Node
    : (props: Props & import('preact').Attributes, ...children: Child[]) => Node;

  /** The query parameters of the current route. */
  type Query = Record<string, string | undefined>;

  /** Query parameters for a link or a request. */
  type Params = Record<string, string | number | boolean | null | undefined>;

  interface Column<Row> {
    title: string;
    cell: (row: Row) => Child;
    /** Makes the column sortable by this value. */
    sort?: (row: Row) => number | string | undefined;
    /** CSS classes: `number` aligns digits, `wide` is hidden on phones, and `name` wraps long names. */
    kind?: string;
  }
}

/** The responses of the REST API, as far as the console uses them. See openapi.json. */
declare namespace Api {
  interface Page {
    incomplete?: string;
    next?: string;
    scanned?: number;
  }

  interface Time {
    time: number;
  }

  interface Effect {
    destructive: boolean;
    text: string;
  }

  type SchemaType = 'AVRO' | 'PROTOBUF' | 'JSON';

  interface SubjectEntry {
    subject: string;
    version: number;
    id: number;
    schemaType?: SchemaType;
  }

  interface SubjectPage extends Page {
    subjects: SubjectEntry[];
  }

  interface SchemaVersion extends SubjectEntry {
    schema: string;
    references?: { name: string; subject: string; version: number }[];
  }

  interface Balancer {
    mode: string;
    state: string;
    notes: string[];
    brokers: { broker: number; trafficBytesPerSecond: number; bytes: number; diskPercent: number }[];
    decisions: { time: number; action: string; reason: string; outcome: string }[];
  }
  interface StorageTotals {
    objects: number;
    storedBytes: number;
    dataBytes: number;
    pendingBytes: number;
    uploadLagMs: number;
    deadBytes: number;
  }

  interface Storage extends StorageTotals {
    enabled: boolean;
    store: string;
    lastBackup?: number;
    erasure: 'complete' | 'scheduled' | 'blocked';
    erasedBy?: number;
    erasureSteps: { by: number; waitingFor: string }[];
    problems: string[];
    shards: (StorageTotals & { shard: number; leader: number })[];
    next?: string;
  }

  interface Mirror {
    name: string;
    state: 'mirroring' | 'paused' | 'promoting' | 'promoted';
    from: string;
    prefixes: string[];
    bytesPerSecondLimit?: number;
    topics: number;
    promotedTopics: number;
    stoppedPartitions: number;
    failingPartitions: number;
    lag?: number;
    lagMs?: number;
    allChecked: boolean;
    copiedBytes: number;
    errors: string[];
  }

  interface MirrorPartition {
    topic: string;
    partition?: number;
    end?: number;
    sourceEnd?: number;
    lag?: number;
    lagMs?: number;
    fault?: string;
    problem?: string;
  }

  interface MirrorDetails extends Mirror, Page {
    partitionStates: MirrorPartition[];
    promotions: { topic?: string; prefix?: string; forced: boolean; phase: string; waitingFor?: string; report: string[] }[];
    notes: { kind: string; subject?: string; message: string; command?: string }[];
    omittedNotes: number;
  }

  interface QueueCounts {
    backlog: number;
    inFlight: number;
    retrying: number;
    delayed: number;
    oldestAgeMs?: number;
    stuckKeys: number;
    pendingDeadLetters: number;
    deadLetters: number;
  }

  interface QueueTotals extends QueueCounts {
    partitions: number;
    problems: number;
  }

  interface QueuePage extends Page {
    queues: (QueueTotals & { group: string })[];
    incomplete?: string;
  }

  interface Queue extends QueueTotals {
    group: string;
    state?: string;
    members?: number;
    topics: (QueueTotals & { topic: string })[];
    partitionStates: (QueueCounts & { topic: string; partition: number; start: number; problem?: string })[];
    stuck: { topic: string; partition: number; offset: number; deliveryCount: number; waiting: number; waitingIsPartial?: boolean; retryInMs?: number; sourceTopic?: string; key: string }[];
    incomplete?: string;
  }

  interface Broker {
    id: number;
    host: string;
    port: number;
    rack?: string;
    state: 'up' | 'fenced' | 'draining' | 'unreachable';
    leads: number;
    shards: number;
    diskUsed?: number;
    diskTotal?: number;
    diskPercent?: number;
  }

  interface HealthIssue {
    alert?: string;
    severity: 'error' | 'warning';
    subject: string;
    message: string;
    action: string;
  }

  interface Overview {
    clusterId: string;
    nodeId: number;
    version?: string;
    metadataVersion: number;
    topics: number;
    partitions: number;
    internalTopics: number;
    internalPartitions: number;
    brokers: Broker[];
    controller: { leader: number; voters: number[] };
    rates: Record<string, number | undefined>;
    attention: HealthIssue[];
  }

  interface History {
    from: number;
    stepMs: number;
    series: Record<string, number[]>;
  }

  interface Shard {
    id: number;
    pool: number;
    leader: number;
    replicas: number[];
    inSync: number[];
    moving?: { to: number[]; progress?: number };
    bytes?: number;
  }

  interface ShardPage extends Page {
    shards: Shard[];
  }

  interface MqttSession {
    owner: string;
    clientId: string;
    broker?: number;
    address?: string;
    since: number;
    expirySeconds?: number;
    subscriptions: number;
    filters: string[];
    will: boolean;
  }

  interface MqttSessionPage extends Page {
    enabled: boolean;
    nodeId?: number;
    connections?: number;
    storedSessions?: number;
    sessions: MqttSession[];
  }

  interface Setting {
    key: string;
    value: string | null;
    source: string;
    rule?: string;
    readOnly?: boolean;
    secret?: boolean;
    documentation: string | null;
  }

  interface Topic {
    name: string;
    partitions: number;
    replicationFactor: number;
    view?: string;
    internal?: boolean;
    records?: number;
    bytes?: number;
    totalsAgeMs?: number;
    keyIndex?: KeyIndex;
    /** Absent if the user may not see them. */
    settings?: Setting[];
  }

  interface KeyIndex {
    state: 'ready' | 'building' | 'unknown';
    percent?: number;
  }

  /** A topic, which has a name, or a branch of the topic tree, which has a prefix. */
  type TopicEntry = ({ name: string; prefix?: undefined } | { name?: undefined; prefix: string }) & {
    view?: string;
    internal?: boolean;
    topics?: number;
    partitions?: number;
    records?: number;
    bytes?: number;
    totalsAgeMs?: number;
  };

  interface TopicPage extends Page {
    topics: { name: string; partitions: number; view?: string }[];
  }

  interface TopicTreePage extends Page {
    levels: TopicEntry[];
  }

  interface Partition {
    partition: number;
    shard: number;
    leader: number;
    replicas: number[];
    inSync: number[];
    start?: number;
    end?: number;
    records?: number;
    bytes?: number;
  }

  interface PartitionPage extends Page {
    partitions: Partition[];
  }

  interface Binary {
    base64: string;
  }

  /** A key or value, as returned with `as=text`. */
  type Value = string | Binary | null;

  interface Position {
    partition: number;
    offset: number;
  }

  interface Decoded {
    schemaId?: number;
    schemaGuid?: string;
    format?: 'avro' | 'protobuf' | 'json';
    content?: string;
    error?: string;
  }

  interface TopicRecord extends Position {
    displayKey?: Value;
    displayValue?: Value;
    decodedKey?: Decoded;
    decodedValue?: Decoded;
    timestamp: number;
    key: Value;
    value: Value;
    headers: { name: string; value: Value }[];
    size: number;
    truncated?: boolean;
  }

  interface ScanWarning {
    code: string;
    message: string;
  }

  interface Erasure {
    erasure: string;
    state: string;
    topic?: string;
    prefix?: string;
    keys?: number;
    erasedRecords?: number;
    erasedRecordsAtLeast?: number;
    tombstones?: number;
    unmatchedKeys?: number;
    user: string;
    requested: string;
    starts?: string;
    deadline: string;
    ended?: string;
    restored?: boolean;
    locations: { location: string; state: string; ended?: string; obstacle?: string }[];
    outOfReach: string;
  }

  interface Unevaluated extends Position {
    records: number;
    reason: string;
  }

  interface RecordPage {
    records: TopicRecord[];
    next: Record<string, number>;
    warnings?: ScanWarning[];
    cursor: string;
    scannedBytes: number;
    scannedRecords: number;
    matchedRecords: number;
    unevaluated?: Unevaluated;
    start: boolean;
    end: boolean;
  }

  interface KeyPage {
    keys: { key: Value; latest?: TopicRecord }[];
    next?: string;
    partial?: boolean;
  }

  interface History {
    records: TopicRecord[];
    cursor: string;
    end: boolean;
    erased?: boolean;
    logTruncated?: boolean;
    partial?: boolean;
    openTransaction?: boolean;
  }

  interface Lag {
    lag?: number;
    lagIsPartial?: boolean;
    missed?: number;
    hasCommits?: boolean;
    uncommittedPartitions?: number;
  }

  interface GroupPage extends Page {
    groups: ({ id: string; type: string; state: string; members?: number } & Lag)[];
  }

  interface Transaction {
    incomplete?: string;
    id: string;
    state: string;
    producerId: number;
    producerEpoch: number;
    timeoutMs: number;
    partitions: number;
    openMs?: number;
  }

  interface TransactionDetails extends Transaction {
    topics: { name: string; partitions: number[] }[];
  }

  interface TransactionPage extends Page {
    transactions: Transaction[];
  }

  type Acl = Record<'principal' | 'host' | 'resourceType' | 'name' | 'patternType' | 'operation' | 'permission', string>;

  interface AclPage extends Page {
    acls: Acl[];
    enabled: boolean;
  }

  interface UserPage extends Page {
    users: { name: string; mechanisms: string[] }[];
  }

  interface Quota {
    entity: Record<string, string | null>;
    limits: Record<string, number>;
    usage?: Record<string, number>;
  }

  interface QuotaPage extends Page {
    quotas: Quota[];
  }

  interface Rule {
    name: string;
    prefix: string;
    settings: Record<string, string>;
  }

  interface RulePage extends Page {
    rules: Rule[];
  }

  interface Member {
    id: string;
    clientId: string;
    host: string;
    partitions: number;
  }

  interface GroupPartition {
    topic: string;
    partition: number;
    committed?: number;
    end?: number;
    lag?: number;
    missed?: number;
    lagMs?: number;
    member?: string;
  }

  interface Group extends Page, Lag {
    id: string;
    state: string;
    assignor: string;
    coordinator: number;
    members: Member[];
    lagMs?: number;
    lagMsIsPartial?: boolean;
    memberCount: number;
    history: { from: number; stepMs: number; lag: (number | null)[] };
    partitions: GroupPartition[];
  }
}
