package main

import (
	"context"
	"fmt"
	"iter"
	"math/rand/v2"
	"os"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"time"
)

// A database is a server that an application can use as its event store.
type database interface {
	server
	// open creates a topic, table or stream for the keys NAME.*. The codec applies to a Kafka producer's 1 MB batches.
	// Without a codec, the producer sends small uncompressed batches.
	open(ctx context.Context, name, codec string) (store, error)
	// finishFill completes the maintenance that follows a bulk load. Afterward, every write waits for an fsync.
	finishFill(t *trial)
}

// A store holds a history per key. Safe for concurrent use.
type store interface {
	// fill writes the events in order, through the database's interface for bulk loads.
	fill(ctx context.Context, events iter.Seq[event]) error
	load(ctx context.Context, key string) ([]string, version, error)
	// append fails if the key has been written since the given version.
	append(ctx context.Context, key string, after version, value []byte) (version, error)
	// latest returns the last value of each key, in the order of the keys.
	latest(ctx context.Context, keys []string) ([]string, error)
}

type event struct {
	key      string
	version  int // from 1 for each key
	value    []byte
	customer string // an indexed header or column, only in a lookupStore
}

// A version is a tag in Braid, and a number in the peers.
type version struct {
	tag    string
	number uint64
}

// pipeline sends events with at most inFlight unacknowledged, and waits for all acknowledgments.
func pipeline(ctx context.Context, inFlight int, events iter.Seq[event], send func(event, func(error))) error {
	ctx, fail := context.WithCancelCause(ctx)
	defer fail(nil)
	window := make(chan struct{}, inFlight)
	reserve := func() bool {
		select {
		case window <- struct{}{}:
		case <-ctx.Done():
		}
		return ctx.Err() == nil
	}
	done := func(err error) {
		if err != nil {
			fail(err)
		}
		<-window
	}
	for e := range events {
		if !reserve() {
			break
		}
		send(e, done)
	}
	for i := 0; i < inFlight && reserve(); i++ {
	}
	return context.Cause(ctx)
}

// An entity is a client's knowledge of one key.
type entity struct {
	id, length int
	version    version
}

// A pool lends its entities in a cycle, each to one client at a time, so that appends never conflict.
type pool chan entity

func newPool(ids []int, length int) pool {
	p := make(pool, len(ids))
	for _, id := range ids {
		p <- entity{id: id, length: length}
	}
	return p
}

// An operation verifies its response, and returns the time that it waited for the database.
type operation func(context.Context) (time.Duration, error)

// An action is an operation on a given entity.
type action func(context.Context, *entity) (time.Duration, error)

// each returns an operation that applies the actions to the pool's next entity.
func (p pool) each(actions ...action) operation {
	return func(ctx context.Context) (total time.Duration, err error) {
		e := <-p
		defer func() { p <- e }()
		for _, action := range actions {
			elapsed, err := action(ctx, &e)
			if err != nil {
				return 0, err
			}
			total += elapsed
		}
		return total, nil
	}
}

// sample returns up to a million of the ids below count, in the same random order for every database.
func sample(count int) []int {
	return slices.Clone(rand.New(rand.NewPCG(3, 0)).Perm(count)[:min(count, 1_000_000)])
}

// A dataset is a store whose values come from a ledger.
type dataset struct {
	store    store
	name     string
	ledger   *ledger
	appended atomic.Int64
}

func (d *dataset) key(id int) string { return d.name + "." + strconv.Itoa(id) }

func (d *dataset) load(ctx context.Context, e *entity) (time.Duration, error) {
	key, started := d.key(e.id), time.Now()
	history, last, err := d.store.load(ctx, key)
	elapsed := time.Since(started)
	if err != nil {
		return 0, err
	}
	e.version = last
	return elapsed, d.ledger.verifyLength(e.id, e.length, history)
}

func (d *dataset) append(ctx context.Context, e *entity) (time.Duration, error) {
	key, value, started := d.key(e.id), d.ledger.value(e.id, e.length), time.Now()
	next, err := d.store.append(ctx, key, e.version, value)
	if err != nil {
		return 0, err
	}
	e.length, e.version = e.length+1, next
	d.appended.Add(1)
	return time.Since(started), nil
}

// appendTwice shows that the database checks versions, because one that ignored them would look fast.
func (d *dataset) appendTwice(ctx context.Context, e *entity) (time.Duration, error) {
	stale := *e
	if _, err := d.append(ctx, e); err != nil {
		return 0, err
	}
	if _, err := d.append(ctx, &stale); err == nil {
		return 0, fmt.Errorf("%s accepted an append with an outdated version", d.key(e.id))
	}
	return 0, nil
}

// latest returns an operation that reads the last values of the pool's next entities. It allows only one client.
func (d *dataset) latest(p pool, count int) operation {
	return func(ctx context.Context) (time.Duration, error) {
		var keys, written []string
		for range count {
			e := <-p
			p <- e
			keys, written = append(keys, d.key(e.id)), append(written, string(d.ledger.value(e.id, e.length-1)))
		}
		started := time.Now()
		values, err := d.store.latest(ctx, keys)
		elapsed := time.Since(started)
		if err == nil && !slices.Equal(values, written) {
			err = fmt.Errorf("the latest values of %d keys from %s differ from the written ones", count, keys[0])
		}
		return elapsed, err
	}
}

// fill creates a dataset with count histories of the given length, and with long further histories of longEvents.
// The events of each history are spread evenly over the whole fill.
func (t *trial) fill(name, codec string, count, length, long int) *dataset {
	d := &dataset{name: name, ledger: t.ledger}
	events := func(yield func(event) bool) {
		emit := func(id, position int) bool {
			t.completed.Add(1)
			return yield(event{d.key(id), position + 1, d.ledger.value(id, position), ""})
		}
		for i, spread := 0, 0; i < count*length; i++ {
			if !emit(i%count, i/count) {
				return
			}
			for ; spread < (i+1)*long*longEvents/(count*length); spread++ {
				if !emit(count+spread%long, spread/long) {
					return
				}
			}
		}
	}
	t.fillWith(d, codec, events)
	return d
}

func (t *trial) fillWith(d *dataset, codec string, events iter.Seq[event]) {
	t.step("filling "+d.name, func(ctx context.Context) error {
		err := t.retry(ctx, func() (err error) {
			d.store, err = t.server.(database).open(ctx, d.name, codec)
			return err
		})
		if err != nil {
			return err
		}
		return d.store.fill(ctx, events)
	})
}

// await waits until a new or restarted server serves the dataset. It does not read any of its keys.
func (t *trial) await(d *dataset) {
	t.step("waiting for "+d.name, func(ctx context.Context) error {
		return t.retry(ctx, func() error {
			_, err := d.load(ctx, &entity{id: -1})
			return err
		})
	})
}

// A workload is an operation that each client repeats, until the time is up or the clients have started limit operations.
type workload struct {
	prefix         string
	clients, limit int
	operation      operation
}

// repeat returns the latencies of at least one operation.
func (t *trial) repeat(ctx context.Context, w workload, duration time.Duration) ([]time.Duration, error) {
	ctx, fail := context.WithCancelCause(ctx)
	defer fail(nil)
	var clients sync.WaitGroup
	var started atomic.Int64
	latencies, end := make([][]time.Duration, w.clients), time.Now().Add(duration)
	for client := range w.clients {
		clients.Go(func() {
			for ctx.Err() == nil && started.Add(1) <= int64(w.limit) {
				latency, err := w.operation(ctx)
				if err != nil {
					fail(err)
				}
				latencies[client] = append(latencies[client], latency)
				t.completed.Add(1)
				if time.Now().After(end) {
					return
				}
			}
		})
	}
	clients.Wait()
	return slices.Concat(latencies...), context.Cause(ctx)
}

// measure runs each workload for --seconds. The servers' CPU time includes the work that they deferred.
func (t *trial) measure(workloads ...workload) {
	for _, w := range workloads {
		t.step("measuring "+w.prefix, func(ctx context.Context) error {
			used := t.startTimer()
			client, started := cpuClock(os.Getpid()), time.Now()
			latencies, err := t.repeat(ctx, w, t.reading)
			if err != nil {
				return err
			}
			elapsed := time.Since(started)
			t.put(w.prefix+"ClientMicros", (cpuClock(os.Getpid())-client).Seconds()*1e6/float64(len(latencies)))
			if w.clients > 1 { // The tables have only the latencies of a single client.
				t.settle()
			}
			t.putCosts(w.prefix, len(latencies), elapsed, used)
			t.putLatencies(w.prefix, latencies)
			return nil
		})
	}
}

// rehearse alternates the workloads quickly, so that the JIT compiler sees all of them before it optimizes.
func (t *trial) rehearse(workloads ...workload) {
	t.warmUp("operations", func(ctx context.Context) error {
		for _, w := range workloads {
			if _, err := t.repeat(ctx, w, time.Second/time.Duration(len(workloads))); err != nil {
				return err
			}
		}
		return nil
	})
}

// sweep applies the action to every entity of the pool once.
func (t *trial) sweep(name string, p pool, action action) {
	t.step(name, func(ctx context.Context) error {
		entities := make([]entity, len(p))
		for i := range entities {
			entities[i] = <-p
		}
		var next atomic.Int64
		_, err := t.repeat(ctx, workload{"", manyClients, len(entities), func(ctx context.Context) (time.Duration, error) {
			return action(ctx, &entities[next.Add(1)-1])
		}}, t.limit)
		for _, e := range entities {
			p <- e
		}
		return err
	})
}
