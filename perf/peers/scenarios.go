package main

import (
	"context"
	"slices"
	"syscall"

	"github.com/twmb/franz-go/pkg/kgo"
)

const (
	// smallBatchBytes is the default batch.size of Kafka's Java producer.
	smallBatchBytes = 16384
	// fewInFlight represents an application whose request handlers each wait for their write.
	fewInFlight  = 100
	longHistory  = 10_000
	tinyRecord   = 8
	loadInFlight = 20_000
)

type scenario struct {
	name, title string
	count       int
	run         func(*session) error
}

var scenarios = []scenario{
	{"entities", "Entities as keys of an indexed topic", 3_000_000, entities},
	{"overhead", "CPU time of the index", 1_000_000, overhead},
	{"keys", "Many keys against a hundredth as many", 100_000_000, keys},
	{"replicas", "Three replicas", 300_000, replicas},
	{"lz4", "lz4 batches of 16 KB", 500_000, lz4},
	{"cold", "A history of 10,000 records on the disk, among those of other entities", 300_000, cold},
	{"topics", "A topic per entity", 5000, topics},
	{"events", "An event store's loads and conditional appends, with fsync, also in PostgreSQL and Redis", 100_000, events},
	{"uncached", "The loads of `events`, from the disk", 100_000, uncached},
	{"producers", "Kafka writes, and first reads of keys in 1 MB batches, with fsync, also in PostgreSQL and Redis", 100_000, producers},
	{"commands", "Transfers between two keys, appends with an id, and the Python client, with fsync, also in PostgreSQL", 100_000, commands},
	{"lookups", "100 keys by prefix, and ten records by header, also in PostgreSQL", 10_000_000, lookups},
	{"mqtt-store", "MQTT publishers with QoS 1 and fsync", manyPublishers, mqttStore},
	{"mqtt-deliver", "MQTT publishers and one wildcard subscriber, with QoS 1 and without fsync, also in Mosquitto", manyPublishers, mqttDeliver},
	{"mqtt-fleet", "The memory of MQTT connections, also in Mosquitto, and their failover", 15_000, mqttFleet},
	{"mqtt-sessions", "Offline MQTT sessions, against a node without any", 1_000_000, mqttSessions},
}

// compare alternates new servers of Braid and NATS. Both receive the same records in the same steps.
func compare(s *session, nodes int, newSystem func() *braid, measure func(*trial)) error {
	return s.eachRound(func(t *trial) {
		defer t.close()
		measure(t)
	},
		func() *trial { return s.launch("braid", newSystem(), nodes) },
		func() *trial { return s.launchNats(nodes) })
}

// writeAndRead warms the servers up with the first tenth of the entities, so that they hold no other data.
func writeAndRead(t *trial) {
	appends := min(t.appends, 30*t.count)
	t.write("warming up writes", "", t.count/10, t.window, t.ledger.create)
	t.write("creating entities", "new", t.count-t.count/10, t.window, t.ledger.create)
	t.write("appending", "append", appends, t.window, t.appendToAny)
	t.warmUpReads(t.anyEntity)
	t.readHistories(t.anyEntity)
	t.write("appending with few in flight", "few", min(appends, 30_000), fewInFlight, t.appendToAny)
	t.writeSingly(100)
	t.measureFootprint()
}

func writeReadAndRestart(t *trial) {
	writeAndRead(t)
	if !t.noRestarts {
		t.restart("killed", syscall.SIGKILL)
		t.restart("clean", syscall.SIGTERM)
	}
}

func entities(s *session) error {
	return compare(s, 1, func() *braid { return newBraid(s.options) }, writeReadAndRestart)
}

func replicas(s *session) error {
	return compare(s, 3, func() *braid { return newBraid(s.options) }, writeAndRead)
}

// lz4 uses values that compress to about half. NATS stores them uncompressed, as it does by default.
func lz4(s *session) error {
	return compare(s, 1, func() *braid {
		return newBraid(s.options, kgo.ProducerBatchCompression(kgo.Lz4Compression()), kgo.ProducerBatchMaxBytes(smallBatchBytes))
	}, func(t *trial) {
		t.ledger.compressible = true
		writeAndRead(t)
	})
}

// topics sets the only option without which franz-go cannot write to a new topic.
func topics(s *session) error {
	return compare(s, 1, func() *braid { return &braid{producerOptions: []kgo.Opt{kgo.AllowAutoTopicCreation()}} }, writeReadAndRestart)
}

// sibling returns a trial with another topic on Braid's nodes. Closing the original trial also disconnects it.
func (t *trial) sibling(topic string, settings map[string]string) *trial {
	other := t.newTrial(topic, t.system.(*braid).sibling(topic, settings))
	other.nodes, other.err, t.siblings = t.nodes, t.err, append(t.siblings, other)
	other.step("connecting", func(context.Context) error { return other.server.connect() })
	other.create()
	return other
}

func existing(t *trial) func() *trial { return func() *trial { return t } }

// overhead alternates three equally warm nodes, which receive writes to an unindexed topic, to an indexed topic, and to an
// unindexed topic that shares its shard with an indexed one.
func overhead(s *session) error {
	settings := s.settings
	s.settings = append(slices.Clone(settings), "shards.per.pool=1")
	defer func() { s.settings = settings }()

	var trials []func() *trial
	for _, name := range []string{"unindexed", "indexed", "beside"} {
		system := newBraid(s.options)
		if name != "indexed" {
			delete(system.settings, "key.index")
		}
		t := s.launch(name, system, 1)
		defer t.close()
		if name == "beside" {
			neighbor := t.sibling("others", newBraid(s.options).settings)
			neighbor.write("creating entities", "", 1000, t.window, neighbor.ledger.create)
			neighbor.verifyLastWrite()
			neighbor.system.disconnect()
			t.err = neighbor.err
		}
		t.warmUp("writes", func(ctx context.Context) error { return t.send(ctx, min(s.count, 20_000), t.window, t.ledger.create) })
		trials = append(trials, existing(t))
	}
	return s.eachRound(func(t *trial) {
		t.write("creating entities", "new", s.count, t.window, t.ledger.create)
		if t.name == "indexed" {
			t.verifyLastWrite()
		}
	}, trials...)
}

// keys loads two nodes once, and alternates reads between them. The batches are small, because decompressing a large one
// would hide the time of the lookup.
func keys(s *session) error {
	var trials []func() *trial
	for i, count := range []int{max(1, s.count/100), s.count} {
		t := s.launch([]string{"few", "many"}[i], newBraid(s.options, kgo.ProducerBatchMaxBytes(smallBatchBytes)), 1)
		defer t.close()
		t.ledger.recordBytes, t.window = tinyRecord, loadInFlight
		t.write("creating entities", "new", count, t.window, t.ledger.create)
		t.warmUpReads(t.anyEntity)
		t.measureFootprint()
		trials = append(trials, existing(t))
	}
	return s.eachRound(func(t *trial) { t.readHistories(t.anyEntity) }, trials...)
}

// cold writes one long history per round, each spread over the first records of count other entities, and a denser one for
// the warm-up. The restart empties the servers' own caches and mappings, and each round reads a part that is still untouched.
func cold(s *session) error {
	histories := map[*trial][]int{}
	var trials []func() *trial
	for _, launch := range []func() *trial{
		func() *trial { return s.launch("braid", newBraid(s.options), 1) },
		func() *trial { return s.launchNats(1) },
	} {
		t := launch()
		defer t.close()
		for range s.rounds {
			histories[t] = append(histories[t], writeHistory(t, s.count))
		}
		warm := writeHistory(t, s.count/4) // It comes last, because a restart reads the end of the log.
		t.restart("", syscall.SIGTERM)
		t.warmUpReads(func() int { return warm })
		trials = append(trials, existing(t))
	}
	return s.eachRound(func(t *trial) { t.readCold(histories[t][s.round-1]) }, trials...)
}

// writeHistory spreads the records of a new entity evenly among those of other new entities, and returns that entity.
func writeHistory(t *trial, others int) int {
	entity, total, position := t.ledger.entities, longHistory+others, -1
	t.write("writing a long history", "", total, t.window, func() (int, []byte) {
		if position++; position > 0 && position*longHistory%total < longHistory {
			return t.ledger.append(entity)
		}
		return t.ledger.create()
	})
	return entity
}
