package main

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"
)

// memory is a system without servers, which can corrupt what it returns.
type memory struct {
	system
	histories map[string][]string
	corrupt   func([]string) []string
	rejection error
}

func (m *memory) send(entity string, value []byte, done func(error)) {
	m.histories[entity] = append(m.histories[entity], string(value))
	go done(m.rejection)
}

func (m *memory) routes() []route {
	return []route{{"read", func(_ context.Context, entity string) ([]string, error) { return m.corrupt(m.histories[entity]), nil }}}
}

func inMemory(corrupt func([]string) []string) (*trial, *memory) {
	system := &memory{histories: map[string][]string{}, corrupt: corrupt}
	s := &session{options: &options{recordBytes: 100, inFlight: 10, limit: time.Minute}}
	return s.newTrial("memory", system), system
}

func TestEveryWrongHistoryFailsTheTrial(t *testing.T) {
	for expected, corrupt := range map[string]func([]string) []string{
		"":                           func(h []string) []string { return h },
		"has 1 records instead of 2": func(h []string) []string { return h[:1] },
		"has 3 records instead of 2": func(h []string) []string { return append(h, h[1]) },
		"record 0 of order.0":        func(h []string) []string { return []string{h[1], h[0]} },
		"record 1 of order.0":        func(h []string) []string { return []string{h[0], h[1][:99]} },
	} {
		trial, _ := inMemory(corrupt)
		trial.send(t.Context(), 1, 1, trial.ledger.create)
		trial.send(t.Context(), 1, 1, trial.appendToAny)
		trial.readHistories(trial.anyEntity)
		if (trial.err == nil) != (expected == "") || trial.err != nil && !strings.Contains(trial.err.Error(), expected) {
			t.Errorf("expected %q, but got %v", expected, trial.err)
		}
	}
}

func TestRejectedWriteLeavesNoFigure(t *testing.T) {
	trial, system := inMemory(nil)
	system.rejection = errors.New("rejected")
	trial.write("writing", "new", 1, trial.window, trial.ledger.create)
	if !errors.Is(trial.err, system.rejection) || len(trial.figures) > 0 {
		t.Errorf("got %v and %v", trial.err, trial.figures)
	}
}

func TestLongHistoryIsSpreadAmongOtherEntities(t *testing.T) {
	for _, others := range []int{0, 1, 25_000} {
		trial, system := inMemory(nil)
		entity := writeHistory(trial, others)
		if got := len(system.histories[entityName(entity)]); got != longHistory || len(system.histories) != 1+others {
			t.Errorf("%d others: got %d records and %d entities", others, got, len(system.histories))
		}
	}
}

func TestTableComparesMediansWithGoals(t *testing.T) {
	var results []result
	for _, cpu := range []float64{4, 90, 5} {
		results = append(results,
			result{"scenario": "entities", "count": 3e6, "broker": "braid", "newCpuMicros": cpu, "newJitMicros": 1.0, "newPerS": 1400.0, "historyP50Ms": 0.1},
			result{"scenario": "entities", "count": 3e6, "broker": "nats-2", "newCpuMicros": 10.0, "newJitMicros": 0.0, "newPerS": 1000.0, "readP50Ms": 0.2})
	}
	results[4]["stopped"] = "restarting failed"
	text := tables(results, false) + tables(results, true)
	for _, line := range []string{
		"| `entities`, 3,000,000 | Braid | NATS 2 | Ratio | Goal |",
		"| Server CPU per new entity, µs | 4; 90; 5 | 10; 10; 10 | 0.5 | ≤ 0.5 |",
		"| Server CPU per new entity, µs | 5 | 10 | 0.5 | ≤ 0.5 |",
		"| ↳ without JIT compilation | 3; 89; 4 | 10; 10; 10 | 0.4 |  |",
		"| New entities/s | 1,400; 1,400; 1,400 | 1,000; 1,000; 1,000 | 1.4 | ≥ 1.5, **missed** |",
		"| History from `keys`, p50, ms | 0.1; 0.1; 0.1 | 0.2; 0.2; 0.2 | 0.5 | ≤ 1 |",
		"| History from `records`, p50, ms | - | 0.2; 0.2; 0.2 | - | ≤ 1, **missed** |",
		"**Stopped:** restarting failed",
	} {
		if !strings.Contains(text, line+"\n") {
			t.Errorf("%s is missing in\n%s", line, text)
		}
	}
}

func TestSubscriberRejectsLostRepeatedAndForeignReadings(t *testing.T) {
	l := &ledger{recordBytes: 100}
	for name, second := range map[string][]byte{"": l.value(1, 1), "lost": l.value(1, 2), "repeated": l.value(1, 0), "foreign": l.value(0, 1)} {
		receive := l.inOrder(2)
		if err := errors.Join(receive("readings/1", l.value(1, 0)), receive("readings/1", second)); (err == nil) != (name == "") {
			t.Errorf("case %q: got %v", name, err)
		}
	}
}
