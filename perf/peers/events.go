package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"strconv"
	"syscall"
	"time"
)

const (
	manyClients  = 64
	shortEvents  = 3
	longEvents   = 500
	longKeys     = 64
	appendedKeys = 10_000
	batchEvents  = 10
	latestKeys   = 1000
	unlimited    = math.MaxInt
	// keysPerRound leaves enough unread keys for one request of latestKeys.
	keysPerRound = 2000
)

// compareStores alternates Braid and the given peers.
func compareStores(s *session, peers []string, prepare func(*trial) (round func())) error {
	if s.count < keysPerRound*s.rounds {
		return fmt.Errorf("%d keys are too few for %d rounds of %s; set --counts to at least %d", s.count, s.rounds, s.scenario, keysPerRound*s.rounds)
	}
	b := newBraid(s.options)
	b.eventStore, b.viaFollower = true, s.via == "follower"
	names, databases := []string{"braid"}, []database{b}
	for _, peer := range peers {
		var version string
		var err error
		switch peer {
		case "postgres":
			version, err = programVersion("postgres", "--version")
			names, databases = append(names, "postgres-"+version), append(databases, &postgres{})
		case "redis":
			version, err = programVersion("redis-server", "--version")
			names, databases = append(names, "redis-"+version), append(databases, &redisServer{})
		case "nats":
			names, databases = append(names, s.natsName()), append(databases, &jetStream{})
		}
		if err != nil {
			return err
		}
	}
	var launchers []func() *trial
	for i, database := range databases {
		nodes := 1
		if i == 0 && s.via != "" {
			nodes = 3
		}
		launchers = append(launchers, func() *trial { return s.launchEmpty(names[i], database, nodes) })
	}
	return s.alternate(launchers, prepare)
}

func (t *trial) finishFill(datasets ...*dataset) {
	t.server.(database).finishFill(t)
	for _, d := range datasets {
		t.await(d)
	}
}

// storedBytes returns the size of the whole directory, and that of the events with their index.
func (t *trial) storedBytes() (directory, events float64) {
	t.step("measuring the disk", func(ctx context.Context) (err error) {
		if _, ok := t.server.(*braid); ok {
			time.Sleep(t.idle) // The index merges its runs when writes pause.
		}
		t.settle()
		if directory, err = t.sumFiles((*process).disk); err != nil {
			return err
		}
		switch server := t.server.(type) {
		case *postgres:
			events, err = server.tableBytes(ctx)
		case *braid:
			events, err = t.sumFiles(shardBytes)
		default:
			events = directory
		}
		return err
	})
	return directory, events
}

// longPool separates consecutive ids, because their events share pages. The stride is coprime to longKeys.
func longPool(count int) pool {
	const stride = 21
	var ids []int
	for i := range longKeys {
		ids = append(ids, count+i*stride%longKeys)
	}
	return newPool(ids, longEvents)
}

// events gives each workload separate keys, so that a faster database does not have to load longer histories. A command
// is a load followed by an append, and a round has at most one for each key.
func events(s *session) error {
	ids := sample(s.count)
	half, appended := len(ids)/2, min(len(ids)/4, appendedKeys)
	return compareStores(s, s.peers, func(t *trial) func() {
		d := t.fill("order", "", s.count, shortEvents, longKeys)
		t.finishFill(d)
		directory, filled := t.storedBytes()
		t.put("diskBytes", directory)
		t.put("eventBytes", filled)

		commands, appends, loads := newPool(ids[:half], shortEvents), newPool(ids[half:][:appended], shortEvents), newPool(ids[half+appended:], shortEvents)
		t.sweep("loading versions", appends, d.load)
		workloads := []workload{
			{"load", manyClients, unlimited, loads.each(d.load)},
			{"append", manyClients, unlimited, appends.each(d.append)},
			{"oneLoad", 1, unlimited, loads.each(d.load)},
			{"oneAppend", 1, unlimited, appends.each(d.append)},
			{"long", 1, unlimited, longPool(s.count).each(d.load)},
		}
		t.rehearse(append(workloads, workload{"", manyClients, unlimited, appends.each(d.load, d.append)})...)
		return func() {
			t.measure(workload{"command", manyClients, half, commands.each(d.load, d.append)})
			t.measure(workloads...)
			if s.round == s.rounds {
				verifyAppends(t, d, commands, appends)
				if _, stored := t.storedBytes(); t.err == nil {
					t.put("appendBytes", (stored-filled)/float64(d.appended.Load()))
				}
			}
		}
	})
}

// verifyAppends loads every history that has grown.
func verifyAppends(t *trial, d *dataset, pools ...pool) {
	for _, p := range pools {
		t.step("verifying the condition", func(ctx context.Context) error {
			_, err := p.each(d.load, d.appendTwice)(ctx)
			return err
		})
		t.sweep("verifying the appends", p, func(ctx context.Context, e *entity) (time.Duration, error) {
			if e.length == shortEvents {
				return 0, nil
			}
			return d.load(ctx, e)
		})
	}
}

// uncached restarts the servers to empty their own caches, and warms them up with another dataset. Redis has no such case.
func uncached(s *session) error {
	peers := slices.DeleteFunc(slices.Clone(s.peers), func(peer string) bool { return peer == "redis" })
	warmKeys := min(s.count, 100_000)
	return compareStores(s, peers, func(t *trial) func() {
		d := t.fill("order", "", s.count, shortEvents, longKeys)
		warm := t.fill("warm", "", warmKeys, shortEvents, longKeys) // It comes last, because a restart reads the end of the log.
		t.finishFill(d, warm)
		t.stop(syscall.SIGTERM)
		t.start()
		t.await(d)
		t.await(warm)
		t.rehearse(workload{"", 1, unlimited, newPool(sample(warmKeys), shortEvents).each(warm.load)},
			workload{"", 1, unlimited, longPool(warmKeys).each(warm.load)})
		short, long := newPool(sample(s.count), shortEvents), longPool(s.count)
		return func() {
			t.measureUncached("long", 1, long.each(d.load))
			t.measureUncached("oneLoad", 21, short.each(d.load))
		}
	})
}

// measureUncached evicts the data files from the page cache before each operation.
func (t *trial) measureUncached(prefix string, count int, read operation) {
	t.step("measuring "+prefix, func(ctx context.Context) error {
		var latencies []time.Duration
		var bytes float64
		for range count {
			_, evicting := t.sumFiles((*process).evict)
			before := t.sum((*process).diskReads)
			latency, err := read(ctx)
			if err = errors.Join(evicting, err); err != nil {
				return err
			}
			latencies, bytes = append(latencies, latency), bytes+t.sum((*process).diskReads)-before
		}
		t.putLatencies(prefix, latencies)
		t.put(prefix+"DiskBytes", bytes/float64(count))
		return nil
	})
}

// producers has a topic per codec in Braid, and one dataset in each peer. No measured key is read twice. The warm-up reads
// the ids that start with 8 or 9, which are adjacent in key order, so it caches no index block of the other keys.
func producers(s *session) error {
	var warm, unread []int
	for _, id := range sample(s.count) {
		if strconv.Itoa(id)[0] >= '8' {
			warm = append(warm, id)
		} else {
			unread = append(unread, id)
		}
	}
	share := len(unread) / s.rounds
	return compareStores(s, s.peers, func(t *trial) func() {
		t.ledger.compressible = true
		b, isBraid := t.server.(*braid)
		codecs := []string{""}
		if isBraid {
			codecs = s.codecs
		}
		var datasets []*dataset
		var rehearsed, measured []workload
		for _, codec := range codecs {
			d := t.fill("batch"+codec, codec, s.count, batchEvents, 0)
			warm, unread := newPool(warm, batchEvents), newPool(unread, batchEvents)
			datasets = append(datasets, d)
			rehearsed = append(rehearsed, workload{"", 1, unlimited, warm.each(d.load)}, workload{"", 1, unlimited, d.latest(warm, min(latestKeys, len(warm)))})
			measured = append(measured, workload{variant(codec, "ten"), 1, share / 10, unread.each(d.load)},
				workload{variant(codec, "latest"), 1, share * 9 / 10 / latestKeys, d.latest(unread, latestKeys)})
		}
		t.finishFill(datasets...)

		var writers []*trial
		if isBraid {
			writers = []*trial{t.sibling("indexed", b.settings), t.sibling("unindexed", map[string]string{})}
			t.err = cmp.Or(writers[0].err, writers[1].err)
			for _, w := range writers {
				w.ledger.compressible = true
			}
		} else if t.system != nil {
			t.create()
			writers = []*trial{t}
		}
		for _, w := range writers {
			rehearsed = append(rehearsed, w.windows())
		}
		t.rehearse(rehearsed...)
		return func() {
			t.measure(measured...)
			for _, w := range writers {
				t.measureWrites(w)
			}
		}
	})
}

// windows returns a workload that writes --in-flight new keys at a time.
func (t *trial) windows() workload {
	return workload{"", 1, unlimited, func(ctx context.Context) (time.Duration, error) {
		return 0, t.send(ctx, t.window, t.window, t.ledger.create)
	}}
}

// measureWrites measures the writes of this trial or of a sibling for --seconds.
func (t *trial) measureWrites(writer *trial) {
	prefix := "write"
	if writer != t {
		prefix = variant(writer.name, prefix)
	}
	t.step("measuring "+prefix, func(ctx context.Context) error {
		used, started := t.startTimer(), time.Now()
		windows, err := t.repeat(ctx, writer.windows(), t.reading)
		if err != nil {
			return err
		}
		elapsed := time.Since(started)
		t.settle()
		t.putCosts(prefix, len(windows)*writer.window, elapsed, used)
		if writer.name == "unindexed" {
			return nil
		}
		return writer.readLastWrite(ctx)
	})
}

// variant names a figure that Braid has for each codec or kind of topic, and that a peer has only once.
func variant(kind, field string) string {
	if kind == "" {
		return field
	}
	return kind + "." + field
}
