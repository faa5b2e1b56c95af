package main

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"time"
)

const (
	// lookupsName is the only dataset that has an index of customers.
	lookupsName       = "lookups"
	keysPerPrefix     = 100
	eventsPerCustomer = 10
)

// A lookupStore also lists its keys, and finds events by their customer.
type lookupStore interface {
	keys(ctx context.Context, prefix string, limit int) ([]string, error)
	byCustomer(ctx context.Context, customer string) ([]string, error)
}

// lookupKey has a fixed width, so keysPerPrefix keys differ only in their last two digits.
func lookupKey(id int) string { return fmt.Sprintf("order.%010d", id) }

// lookups writes one event per key in random order, which scatters each prefix and each customer over the whole log or table.
func lookups(s *session) error {
	if s.count%keysPerPrefix != 0 {
		return fmt.Errorf("lookups cannot divide %d keys into prefixes; set --counts to a multiple of %d", s.count, keysPerPrefix)
	}
	customers := s.count / eventsPerCustomer
	return compareStores(s, []string{"postgres"}, func(t *trial) func() {
		if b, isBraid := t.server.(*braid); isBraid {
			b.storePartitions = s.partitions
		}
		d := &dataset{name: lookupsName, ledger: t.ledger}
		t.fillWith(d, "", func(yield func(event) bool) {
			for _, id := range rand.New(rand.NewPCG(4, 0)).Perm(s.count) {
				t.completed.Add(1)
				if !yield(event{lookupKey(id), 1, t.ledger.value(id, 0), strconv.Itoa(id % customers)}) {
					return
				}
			}
		})
		t.finishFill(d)
		_, stored := t.storedBytes()
		t.put("eventBytes", stored)

		byPrefix := func(ctx context.Context) (time.Duration, error) {
			first := rand.IntN(s.count/keysPerPrefix) * keysPerPrefix
			key, started := lookupKey(first), time.Now()
			keys, err := d.store.(lookupStore).keys(ctx, key[:len(key)-2], keysPerPrefix)
			elapsed := time.Since(started)
			// Formatting every key would take the cores from the server.
			if err == nil && (len(slices.Compact(keys)) != keysPerPrefix || !slices.IsSorted(keys) || keys[0] != key || keys[keysPerPrefix-1] != lookupKey(first+keysPerPrefix-1)) {
				err = fmt.Errorf("the keys from %s are %v", key, keys)
			}
			return elapsed, err
		}
		byHeader := func(ctx context.Context) (time.Duration, error) {
			customer, started := rand.IntN(customers), time.Now()
			values, err := d.store.(lookupStore).byCustomer(ctx, strconv.Itoa(customer))
			elapsed := time.Since(started)
			for id := customer; id < s.count && err == nil; id += customers {
				if len(values) != eventsPerCustomer || !slices.Contains(values, string(t.ledger.value(id, 0))) {
					err = fmt.Errorf("the %d events of customer %d differ from the written ones", len(values), customer)
				}
			}
			return elapsed, err
		}
		workloads := []workload{{"onePrefix", 1, unlimited, byPrefix}, {"prefix", manyClients, unlimited, byPrefix},
			{"oneHeader", 1, unlimited, byHeader}, {"header", manyClients, unlimited, byHeader}}
		t.rehearse(workloads...)
		return func() { t.measure(workloads...) }
	})
}
