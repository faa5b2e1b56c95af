package main

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"time"
)

const manyPartitions = 12

// A commandStore also stores the ids of commands, and appends to several keys atomically.
type commandStore interface {
	// appendAll writes nothing if any key has been written since its version, or if the id was used before.
	appendAll(ctx context.Context, id string, changes []change) ([]version, error)
}

type change struct {
	key   string
	after version
	value []byte
}

// appendAll appends the next event of each entity under a new id.
func (d *dataset) appendAll(ctx context.Context, entities ...*entity) (time.Duration, error) {
	var changes []change
	for _, e := range entities {
		changes = append(changes, change{d.key(e.id), e.version, d.ledger.value(e.id, e.length)})
	}
	id, started := rand.Text(), time.Now()
	versions, err := d.store.(commandStore).appendAll(ctx, id, changes)
	if err != nil {
		return 0, err
	}
	for i, e := range entities {
		e.length, e.version = e.length+1, versions[i]
	}
	return time.Since(started), nil
}

func (d *dataset) appendWithId(ctx context.Context, e *entity) (time.Duration, error) {
	return d.appendAll(ctx, e)
}

// transfers returns an operation that loads the pool's next two entities, and appends to both.
func (d *dataset) transfers(p pool) operation {
	return p.each(d.load, func(ctx context.Context, source *entity) (time.Duration, error) {
		return p.each(d.load, func(ctx context.Context, target *entity) (time.Duration, error) {
			return d.appendAll(ctx, source, target)
		})(ctx)
	})
}

// verifyAtomicity shows that one outdated version rejects the entire append.
func verifyAtomicity(t *trial, d *dataset, p pool) {
	t.step("verifying the atomicity", func(ctx context.Context) error {
		_, err := p.each(d.load, func(ctx context.Context, current *entity) (time.Duration, error) {
			return p.each(d.load, func(ctx context.Context, changed *entity) (time.Duration, error) {
				stale := *changed
				if _, err := d.appendAll(ctx, changed); err != nil {
					return 0, err
				}
				if _, err := d.appendAll(ctx, current, &stale); err == nil {
					return 0, fmt.Errorf("%s accepted a transfer with an outdated version", d.key(stale.id))
				}
				return d.load(ctx, current)
			})(ctx)
		})(ctx)
		return err
	})
}

// commands gives the warm-up separate keys, and a round has at most one transfer for each key, so all databases load equally long histories.
func commands(s *session) error {
	ids := sample(s.count)
	tenth := len(ids) / 10
	return compareStores(s, []string{"postgres"}, func(t *trial) func() {
		b, isBraid := t.server.(*braid)
		one, python := t.fill("one", "", s.count, shortEvents, 0), t.fill("python", "", s.count, shortEvents, 0)
		if isBraid {
			b.storePartitions = manyPartitions
		}
		many := t.fill("many", "", s.count, shortEvents, 0)
		t.finishFill(one, many, python)

		appends := newPool(ids[tenth:2*tenth], shortEvents)
		t.sweep("loading versions", appends, one.load)
		plain := workload{"append", manyClients, unlimited, appends.each(one.append)}
		withId := workload{"idAppend", manyClients, unlimited, appends.each(one.appendWithId)}
		rehearsed, pools := []workload{plain, withId}, map[*dataset]pool{}
		for _, d := range []*dataset{one, many} {
			pools[d] = newPool(ids[2*tenth:], shortEvents)
			rehearsed = append(rehearsed, workload{"", manyClients, unlimited, d.transfers(newPool(ids[:tenth], shortEvents))})
		}
		t.rehearse(rehearsed...)
		return func() {
			for _, d := range []*dataset{one, many} {
				t.measure(workload{d.name + "Transfer", manyClients, len(pools[d]) / 2, d.transfers(pools[d])})
			}
			t.measure(plain, withId)
			if without := t.figures.figure("appendWorkMicros"); t.err == nil && without > 0 {
				t.put("idCpuRatio", t.figures.figure("idAppendWorkMicros")/without)
			}
			if isBraid {
				t.measurePython(python)
			}
			if s.round == s.rounds {
				verifyAppends(t, one, appends)
				for _, d := range []*dataset{one, many} {
					verifyAtomicity(t, d, pools[d])
					verifyAppends(t, d, pools[d])
				}
			}
		}
	})
}

// measurePython adds the figures of python_client.py, which uses other keys in each round.
func (t *trial) measurePython(d *dataset) {
	t.step("measuring the Python client", func(ctx context.Context) error {
		share := t.count / t.rounds
		command := exec.CommandContext(ctx, "python3", "-B", t.pythonScript, d.store.(*keyedTopic).client.Addr, d.name,
			fmt.Sprint((t.round-1)*share), fmt.Sprint(t.round*share), fmt.Sprint(t.reading.Seconds()))
		command.Stderr = os.Stderr
		output, err := command.Output()
		if err != nil {
			return err
		}
		var figures map[string]float64
		err = json.Unmarshal(output, &figures)
		for field, value := range figures {
			t.put(field, value)
		}
		return err
	})
}
