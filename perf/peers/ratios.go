package main

import (
	"fmt"
	"math"
	"slices"
	"strings"
)

// A limit bounds the ratio of Braid's median to a peer's. Without a peer, it bounds the median itself. It is a lower bound for a rate.
type limit struct {
	peer  string
	ratio float64
}

type storeRow struct {
	metric
	limits []limit
}

const postgresTitle, natsTitle = "PostgreSQL", "NATS"

func row(title, field string, unit float64, limits ...limit) storeRow {
	return storeRow{metric{title, field, unit}, limits}
}

func concurrentRows(title, prefix string, rate ...limit) []storeRow {
	return []storeRow{
		row(title+", 64 clients, per second", prefix+"PerS", 1, rate...),
		row("↳ p99, ms", prefix+"P99Ms", 1),
		row("↳ server CPU, µs", prefix+"CpuMicros", 1, limit{postgresTitle, 0.5}),
		row("↳ server CPU without JIT compilation, µs", prefix+"WorkMicros", 1),
		row("↳ client CPU, µs", prefix+"ClientMicros", 1),
	}
}

func codecRows(title, prefix string) (rows []storeRow) {
	for _, codec := range codecNames {
		rows = append(rows, row(title+", `"+codec+"`, p50, ms", variant(codec, prefix+"P50Ms"), 1, limit{postgresTitle, 1}))
	}
	return rows
}

func publishRows(title string, rate limit) []storeRow {
	return []storeRow{
		row(title+" per second", "publishPerS", 1, rate),
		row("↳ acknowledgment, p99, ms", "publishP99Ms", 1),
		row("↳ server CPU, µs", "publishCpuMicros", 1),
		row("↳ server CPU without JIT compilation, µs", "publishWorkMicros", 1),
		row("↳ client CPU, µs", "publishClientMicros", 1),
	}
}

// storeRows has the table of each scenario that compares Braid with several peers.
var storeRows = map[string][]storeRow{
	"events": slices.Concat(
		concurrentRows("Load and append", "command", limit{postgresTitle, 2}),
		concurrentRows("Load 3 events", "load"),
		concurrentRows("Append", "append"),
		[]storeRow{
			row("Load 3 events, one client, p50, ms", "oneLoadP50Ms", 1, limit{postgresTitle, 1.25}, limit{natsTitle, 1}),
			row("Append, one client, p50, ms", "oneAppendP50Ms", 1, limit{postgresTitle, 1.25}, limit{natsTitle, 1}),
			row("Load 500 events, p50, ms", "longP50Ms", 1, limit{postgresTitle, 0.5}),
			row("Events and their index after the fill, MB", "eventBytes", 1e6, limit{postgresTitle, 1}),
			row("↳ growth per append, bytes", "appendBytes", 1),
			row("Whole directory after the fill, MB", "diskBytes", 1e6),
		}),
	"commands": {
		row("Transfers, one partition, 64 clients, per second", "oneTransferPerS", 1, limit{postgresTitle, 2}),
		row("↳ p99, ms", "oneTransferP99Ms", 1),
		row("↳ server CPU without JIT compilation, µs", "oneTransferWorkMicros", 1),
		row("Transfers, 12 partitions, 64 clients, per second", "manyTransferPerS", 1, limit{postgresTitle, 1}),
		row("↳ p99, ms", "manyTransferP99Ms", 1),
		row("↳ server CPU without JIT compilation, µs", "manyTransferWorkMicros", 1),
		row("Append without an id, server CPU without JIT compilation, µs", "appendWorkMicros", 1),
		row("↳ with an id", "idAppendWorkMicros", 1),
		row("↳ ratio", "idCpuRatio", 1, limit{"", 1.2}),
		row("Python, load with bare HTTP, p50, ms", "bareLoadP50Ms", 1),
		row("↳ ratio of the client", "pythonLoadRatio", 1, limit{"", 1.3}),
		row("Python, append with bare HTTP, p50, ms", "bareAppendP50Ms", 1),
		row("↳ ratio of the client", "pythonAppendRatio", 1, limit{"", 1.3}),
	},
	"lookups": {
		row("100 keys by prefix, one client, p50, ms", "onePrefixP50Ms", 1, limit{postgresTitle, 1}),
		row("↳ 64 clients, per second", "prefixPerS", 1, limit{postgresTitle, 1}),
		row("↳ server CPU without JIT compilation, µs", "prefixWorkMicros", 1),
		row("10 records by header, one client, p50, ms", "oneHeaderP50Ms", 1, limit{postgresTitle, 1}),
		row("↳ 64 clients, per second", "headerPerS", 1, limit{postgresTitle, 1}),
		row("↳ server CPU without JIT compilation, µs", "headerWorkMicros", 1),
		row("Events and their indexes, MB", "eventBytes", 1e6),
	},
	"mqtt-store":   publishRows("Stored messages", limit{natsTitle, 2}),
	"mqtt-deliver": publishRows("Delivered messages", limit{"Mosquitto", 1}),
	"mqtt-fleet": {
		row("Memory per connection, KB", "connectionBytes", 1e3, limit{"", 10}),
		row("New sessions per second", "connectPerS", 1),
		row("Devices of the killed node", "displacedDevices", 1),
		row("↳ until all have reconnected, s", "reconnectedMs", 1e3, limit{"", 10}),
		row("↳ until all messages have arrived, s", "deliveredMs", 1e3),
		row("↳ lost messages", "lostMessages", 1, limit{"", 0}),
	},
	"mqtt-sessions": slices.Concat(publishRows("Stored messages", limit{"Empty", 0.95}), []storeRow{ // no cost, apart from noise
		row("Heap of the sessions, MB", "addedHeapBytes", 1e6, limit{"", 100}),
		row("New sessions per second", "sessionPerS", 1),
		row("↳ server CPU, µs", "sessionCpuMicros", 1),
	}),
	"uncached": {
		row("Load 3 events, p50, ms", "oneLoadP50Ms", 1),
		row("↳ read from the disk, KB", "oneLoadDiskBytes", 1e3),
		row("Load 500 events, ms", "longP50Ms", 1),
		row("↳ read from the disk, KB", "longDiskBytes", 1e3),
	},
	"producers": slices.Concat(codecRows("Load 10 events", "ten"), codecRows("Latest of 1,000 keys", "latest"), []storeRow{
		row("Server CPU per write, indexed topic, µs", variant("indexed", "writeCpuMicros"), 1, limit{natsTitle, 0.5}),
		row("↳ without JIT compilation", variant("indexed", "writeWorkMicros"), 1),
		row("Server CPU per write, unindexed topic, µs", variant("unindexed", "writeCpuMicros"), 1),
		row("↳ without JIT compilation", variant("unindexed", "writeWorkMicros"), 1),
	}),
}

// storeTable has a column per system, of which Braid is the first, and the ratios of the medians.
func storeTable(rows []storeRow, systems [][]result, medians bool) string {
	line := func(cells ...string) string { return "| " + strings.Join(cells, " | ") + " |\n" }
	header := []string{title(systems[0][0])}
	for _, rounds := range systems {
		header = append(header, heading(rounds[0]))
	}
	hasPostgres := !strings.HasPrefix(fmt.Sprint(systems[0][0]["scenario"]), "mqtt")
	if hasPostgres {
		header = append(header, "Ratio to PostgreSQL")
	}
	header = append(header, "Ratio to the best peer", "Goal")
	text := line(header...) + strings.Repeat("|---", len(header)) + "|\n"
	for _, r := range rows {
		isRate := strings.HasSuffix(r.field, "PerS")
		cells, own, ratios, best := []string{r.title}, math.NaN(), map[string]float64{}, ""
		for i, rounds := range systems {
			m := r.metric
			if i > 0 {
				m.field = m.field[strings.Index(m.field, ".")+1:] // A peer has no variants.
			}
			values, cell := m.values(rounds)
			if medians {
				cell = number(median(values))
			}
			cells = append(cells, cell)
			if i == 0 {
				own = median(values)
			} else if ratio := own / median(values); !math.IsNaN(ratio) && !math.IsInf(ratio, 0) {
				peer, _, _ := strings.Cut(heading(rounds[0]), " ")
				if ratios[peer] = ratio; best == "" || isRate == (ratio < ratios[best]) {
					best = peer
				}
			}
		}
		if math.IsNaN(own) {
			continue
		}
		if ratio, found := ratios[postgresTitle]; found {
			cells = append(cells, number(ratio))
		} else if hasPostgres {
			cells = append(cells, "-")
		}
		toBest := "-"
		if best != "" {
			toBest = number(ratios[best]) + " (" + best + ")"
		}
		ratios[""] = own
		text += line(append(cells, toBest, verdicts(r.limits, ratios, isRate))...)
	}
	return text + "\n"
}

func verdicts(limits []limit, ratios map[string]float64, isRate bool) string {
	var cells []string
	for _, l := range limits {
		ratio, measured := ratios[l.peer]
		cell, met := fmt.Sprint("≤ ", l.ratio, " × ", l.peer), ratio <= l.ratio
		if isRate {
			cell, met = fmt.Sprint("≥ ", l.ratio, " × ", l.peer), ratio >= l.ratio
		}
		cell = strings.TrimSuffix(cell, " × ")
		if !measured {
			cell += ", not measured"
		} else if !met {
			cell += ", **missed**"
		}
		cells = append(cells, cell)
	}
	return strings.Join(cells, "; ")
}
