package main

import (
	"context"
	"errors"
	"iter"
	"os"
	"os/exec"
	"strings"
	"sync"
	"testing"
	"time"
)

// memoryStore is a database without servers, which has at most one fault.
type memoryStore struct {
	database
	fault     string
	mutex     sync.Mutex
	histories map[string][]string
	order     []string
}

func (m *memoryStore) open(context.Context, string, string) (store, error) { return m, nil }

func (m *memoryStore) fill(_ context.Context, events iter.Seq[event]) error {
	for e := range events {
		m.histories[e.key], m.order = append(m.histories[e.key], string(e.value)), append(m.order, e.key)
	}
	return nil
}

func (m *memoryStore) load(_ context.Context, key string) ([]string, version, error) {
	m.mutex.Lock()
	defer m.mutex.Unlock()
	return m.histories[key], version{number: uint64(len(m.histories[key]))}, nil
}

func (m *memoryStore) append(_ context.Context, key string, after version, value []byte) (version, error) {
	m.mutex.Lock()
	defer m.mutex.Unlock()
	if m.fault != "ignores versions" && after.number != uint64(len(m.histories[key])) {
		return after, errors.New("conflict")
	}
	if m.fault != "loses an append" || key != "order.7" {
		m.histories[key] = append(m.histories[key], string(value))
	}
	return version{number: after.number + 1}, nil
}

func (m *memoryStore) latest(_ context.Context, keys []string) (values []string, err error) {
	for _, key := range keys {
		history := m.histories[key]
		if m.fault == "returns old values" {
			history = history[:1]
		}
		values = append(values, history[len(history)-1])
	}
	return values, nil
}

func inMemoryStore(fault string) (*trial, *memoryStore) {
	database := &memoryStore{fault: fault, histories: map[string][]string{}}
	s := &session{options: &options{recordBytes: 100, reading: time.Minute, limit: time.Minute}}
	return s.newTrial("memory", database), database
}

func TestEveryFaultOfAStoreFailsTheTrial(t *testing.T) {
	for fault, expected := range map[string]string{
		"":                   "",
		"ignores versions":   "accepted an append with an outdated version",
		"loses an append":    "order.7 has 3 records instead of 4",
		"returns old values": "the latest values of 10 keys",
	} {
		trial, _ := inMemoryStore(fault)
		d, p := trial.fill("order", "", 100, shortEvents, 0), newPool(sample(100), shortEvents)
		trial.measure(workload{"latest", 1, 1, d.latest(p, 10)}, workload{"command", 1, 100, p.each(d.load, d.append)})
		verifyAppends(trial, d, p)
		if (trial.err == nil) != (expected == "") || trial.err != nil && !strings.Contains(trial.err.Error(), expected) {
			t.Errorf("%s: expected %q, but got %v", fault, expected, trial.err)
		}
	}
}

func TestClientsNeverAppendToOneKeyConcurrently(t *testing.T) {
	trial, _ := inMemoryStore("")
	d, p := trial.fill("order", "", 5, shortEvents, 0), newPool(sample(5), shortEvents)
	trial.measure(workload{"command", manyClients, 500, p.each(d.load, d.append)})
	if trial.err != nil || d.appended.Load() != 500 || trial.figures["commandLatencies"] != 500.0 {
		t.Errorf("got %v after %d appends, and %v", trial.err, d.appended.Load(), trial.figures)
	}
}

func TestFillScattersEveryHistory(t *testing.T) {
	for _, count := range []int{100, 20_001} {
		trial, database := inMemoryStore("")
		d := trial.fill("order", "", count, shortEvents, longKeys)
		trial.sweep("short", newPool(sample(count), shortEvents), d.load)
		trial.sweep("long", longPool(count), d.load)
		if trial.err != nil || len(database.histories) != count+longKeys {
			t.Errorf("%d keys: got %v and %d histories", count, trial.err, len(database.histories))
		}
		for i := 1; i < len(database.order); i++ {
			if database.order[i] == database.order[i-1] {
				t.Fatalf("%d keys: %s has adjacent events", count, database.order[i])
			}
		}
	}
}

func TestPipelineReportsARejection(t *testing.T) {
	rejection := errors.New("rejected")
	one := func(yield func(event) bool) { yield(event{}) }
	if err := pipeline(t.Context(), 10, one, func(_ event, done func(error)) { go done(rejection) }); !errors.Is(err, rejection) {
		t.Errorf("got %v", err)
	}
}

func TestCpuTimeIncludesChildren(t *testing.T) {
	child := exec.Command("sh", "-c", "while :; do :; done")
	if err := child.Start(); err != nil {
		t.Fatal(err)
	}
	defer child.Process.Kill()
	const spent = 200 * time.Millisecond
	for cpuClock(child.Process.Pid) < 2*spent {
		time.Sleep(10 * time.Millisecond)
	}
	self := &process{running: &exec.Cmd{Process: &os.Process{Pid: os.Getpid()}}}
	check := func(state string) {
		own := cpuClock(os.Getpid())
		if total, _ := self.cpu(); total-own < spent {
			t.Errorf("a child that is %s adds only %v", state, total-own)
		}
	}
	check("running")
	child.Process.Kill()
	child.Wait()
	check("ended")
}

func TestStoreTableComparesWithPostgresAndTheBestPeer(t *testing.T) {
	text := tables([]result{
		{"scenario": "events", "count": 1e5, "broker": "braid", "commandPerS": 300.0, "commandCpuMicros": 60.0, "oneLoadP50Ms": 0.2},
		{"scenario": "events", "count": 1e5, "broker": "postgres-15.1", "commandPerS": 100.0, "commandCpuMicros": 100.0, "oneLoadP50Ms": 0.2},
		{"scenario": "events", "count": 1e5, "broker": "redis-7.0", "commandPerS": 600.0, "commandCpuMicros": 30.0, "oneLoadP50Ms": 0.4},
		{"scenario": "commands", "count": 1e5, "broker": "braid", "idCpuRatio": 1.25},
		{"scenario": "producers", "count": 1e5, "broker": "braid", "gzip.tenP50Ms": 3.0, "indexed.writeCpuMicros": 2.0},
		{"scenario": "producers", "count": 1e5, "broker": "nats-2", "tenP50Ms": 6.0, "writeCpuMicros": 8.0},
	}, false)
	for _, line := range []string{
		"| `events`, 100,000 | Braid | PostgreSQL 15.1 | Redis 7.0 | Ratio to PostgreSQL | Ratio to the best peer | Goal |",
		"| Load and append, 64 clients, per second | 300 | 100 | 600 | 3 | 0.5 (Redis) | ≥ 2 × PostgreSQL |",
		"| ↳ server CPU, µs | 60 | 100 | 30 | 0.6 | 2 (Redis) | ≤ 0.5 × PostgreSQL, **missed** |",
		"| Load 3 events, one client, p50, ms | 0.2 | 0.2 | 0.4 | 1 | 1 (PostgreSQL) | ≤ 1.25 × PostgreSQL; ≤ 1 × NATS, not measured |",
		"| ↳ ratio | 1.25 | - | - | ≤ 1.2, **missed** |",
		"| Load 10 events, `gzip`, p50, ms | 3 | 6 | - | 0.5 (NATS) | ≤ 1 × PostgreSQL, not measured |",
		"| Server CPU per write, indexed topic, µs | 2 | 8 | - | 0.25 (NATS) | ≤ 0.5 × NATS |",
	} {
		if !strings.Contains(text, line+"\n") {
			t.Errorf("%s is missing in\n%s", line, text)
		}
	}
}
