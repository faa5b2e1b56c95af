package main

import (
	"encoding/json"
	"fmt"
	"math"
	"os"
	"slices"
	"strconv"
	"strings"
)

// A result is one JSON line: the parameters and the figures of one system in one round.
type result map[string]any

func (r result) number(field string) float64 {
	value, _ := r[field].(float64)
	return value
}

var natsField = strings.NewReplacer("history", "read", "stream", "read").Replace

// figure returns a field, or NaN if it is missing. NATS has only one route, which is compared with each of Braid's.
func (r result) figure(field string) float64 {
	if strings.HasPrefix(fmt.Sprint(r["broker"]), "nats") {
		field = natsField(field)
	}
	if step, found := strings.CutSuffix(field, "WorkMicros"); found {
		return r.figure(step+"CpuMicros") - r.figure(step+"JitMicros")
	}
	if r[field] == nil {
		return math.NaN()
	}
	return r.number(field)
}

type metric struct {
	title, field string
	unit         float64
}

var metrics = []metric{
	{"Server CPU per new entity, µs", "newCpuMicros", 1},
	{"↳ without JIT compilation", "newWorkMicros", 1},
	{"Server CPU per append, µs", "appendCpuMicros", 1},
	{"↳ without JIT compilation", "appendWorkMicros", 1},
	{"Server CPU per append with 100 in flight, µs", "fewCpuMicros", 1},
	{"↳ without JIT compilation", "fewWorkMicros", 1},
	{"New entities/s", "newPerS", 1},
	{"Appends/s", "appendPerS", 1},
	{"Appends/s with 100 in flight", "fewPerS", 1},
	{"Single write, p50, ms", "writeP50Ms", 1},
	{"History from `keys`, p50, ms", "historyP50Ms", 1},
	{"History from `keys`, p99, ms", "historyP99Ms", 1},
	{"History from `records`, p50, ms", "readP50Ms", 1},
	{"History from `records`, p99, ms", "readP99Ms", 1},
	{"History from `stream`, p50, ms", "streamP50Ms", 1},
	{"History from `stream`, p99, ms", "streamP99Ms", 1},
	{"Cold history, ms", "coldMs", 1},
	{"↳ read from the disk, MB", "coldDiskBytes", 1e6},
	{"↳ still cached before, MB", "cachedBytes", 1e6},
	{"The same history again, ms", "againMs", 1},
	{"Resident memory, MB", "memoryBytes", 1e6},
	{"Disk, MB", "diskBytes", 1e6},
	{"Restart after `kill -9`, s", "killedReadyMs", 1e3},
	{"Restart after a clean stop, s", "cleanReadyMs", 1e3},
}

// goals bounds ratios, by the scenario, the system in the numerator, and the field. Rates have a lower bound.
var goals = map[string]map[string]float64{
	"entities braid": {"newCpuMicros": 0.5, "appendCpuMicros": 0.5, "newPerS": 1.5, "appendPerS": 1.5, "historyP50Ms": 1, "historyP99Ms": 1,
		"readP50Ms": 1, "readP99Ms": 1, "memoryBytes": 0.5, "diskBytes": 1.1, "killedReadyMs": 1},
	"overhead indexed": {"newCpuMicros": 1.5},
	"overhead beside":  {"newCpuMicros": 1.05}, // no cost, apart from noise
	"topics braid":     {"streamP50Ms": 1.5, "readP50Ms": 1.5},
	"keys many":        {"historyP50Ms": 2, "readP50Ms": 2},
}

func printReport(file string, medians bool) error {
	text, err := os.ReadFile(file)
	if err != nil {
		return err
	}
	var results []result
	for i, line := range strings.Split(strings.TrimSpace(string(text)), "\n") {
		var r result
		if json.Unmarshal([]byte(line), &r) != nil || r["scenario"] == nil {
			return fmt.Errorf("line %d of %s is not the result of a scenario; pass the standard output of perf/peers/run.sh", i+1, file)
		}
		results = append(results, r)
	}
	fmt.Print(tables(results, medians))
	return nil
}

// groupBy keeps the order in which the keys first appear.
func groupBy(results []result, key func(result) string) (groups [][]result) {
	for _, r := range results {
		if at := slices.IndexFunc(groups, func(group []result) bool { return key(group[0]) == key(r) }); at >= 0 {
			groups[at] = append(groups[at], r)
		} else {
			groups = append(groups, []result{r})
		}
	}
	return groups
}

// tables formats results as Markdown, with one table for each scenario, size and system other than the baseline.
func tables(results []result, medians bool) string {
	var text strings.Builder
	for _, run := range groupBy(results, func(r result) string {
		return fmt.Sprint(r["scenario"], r["count"], " ", r["recordBytes"], r["inFlight"], r["topicPartitions"], r["settings"])
	}) {
		systems := groupBy(run, func(r result) string { return fmt.Sprint(r["broker"]) })
		if rows := storeRows[fmt.Sprint(run[0]["scenario"])]; rows != nil {
			text.WriteString(storeTable(rows, systems, medians))
		} else {
			if systems[0][0]["broker"] == "braid" {
				slices.Reverse(systems) // NATS runs second, whereas the other baselines run first.
			}
			for _, system := range systems[1:] {
				text.WriteString(table(system, systems[0], medians))
			}
		}
		for _, r := range run {
			if r["stopped"] != nil {
				fmt.Fprintf(&text, "**Stopped:** %v\n\n", r["stopped"])
			}
		}
	}
	return text.String()
}

// table shows every round or the median, and the ratio of the medians.
func table(rounds, baseline []result, medians bool) string {
	first := rounds[0]
	goal := goals[fmt.Sprint(first["scenario"], " ", first["broker"])]
	row := func(goalCell string, cells ...string) string {
		if goal != nil {
			cells = append(cells, goalCell)
		}
		return "| " + strings.Join(cells, " | ") + " |\n"
	}
	text := row("Goal", title(first), heading(first), heading(baseline[0]), "Ratio")
	text += strings.ReplaceAll(row("---", "---", "---", "---", "---"), " ", "")
	for _, m := range metrics {
		values, cell := m.values(rounds)
		baseValues, baseCell := m.values(baseline)
		bound, hasGoal := goal[m.field]
		if len(values) == 0 && (len(baseValues) == 0 || !hasGoal && natsField(m.field) != m.field) {
			continue
		}
		ratio := median(values) / median(baseValues)
		if medians {
			cell, baseCell = number(median(values)), number(median(baseValues))
		}
		goalCell := ""
		if hasGoal {
			met := ratio <= bound
			goalCell = fmt.Sprint("≤ ", bound)
			if strings.HasSuffix(m.field, "PerS") {
				met, goalCell = ratio >= bound, fmt.Sprint("≥ ", bound)
			}
			if !met {
				goalCell += ", **missed**"
			}
		}
		text += row(goalCell, m.title, cell, baseCell, number(ratio))
	}
	return text + "\n"
}

func title(r result) string {
	text := fmt.Sprintf("`%v`, %s", r["scenario"], number(r.number("count")))
	settings, _ := r["settings"].([]any)
	for _, setting := range settings {
		text += fmt.Sprintf(", `%v`", setting)
	}
	return text
}

func heading(r result) string {
	return strings.NewReplacer("braid", "Braid", "nats-", "NATS ", "postgres-", "PostgreSQL ", "redis-", "Redis ", "mosquitto-", "Mosquitto ", "empty", "Empty node",
		"unindexed", "Unindexed", "indexed", "Indexed",
		"beside", "Unindexed, in a shard with an index", "few", "A hundredth of the keys", "many", "All keys").Replace(fmt.Sprint(r["broker"]))
}

func (m metric) values(rounds []result) (values []float64, cell string) {
	var cells []string
	for _, r := range rounds {
		if value := r.figure(m.field) / m.unit; !math.IsNaN(value) {
			values, cells = append(values, value), append(cells, number(value))
		}
	}
	if values == nil {
		return nil, "-"
	}
	return values, strings.Join(cells, "; ")
}

func median(values []float64) float64 {
	if len(values) == 0 {
		return math.NaN()
	}
	sorted := slices.Sorted(slices.Values(values))
	return (sorted[(len(sorted)-1)/2] + sorted[len(sorted)/2]) / 2
}

// number formats at least three significant digits, with separators for thousands.
func number(value float64) string {
	switch {
	case math.IsNaN(value) || math.IsInf(value, 0):
		return "-"
	case value < 100:
		return strconv.FormatFloat(value, 'g', 3, 64)
	}
	text := strconv.FormatFloat(value, 'f', 0, 64)
	for at := len(text) - 3; at > 0; at -= 3 {
		text = text[:at] + "," + text[at:]
	}
	return text
}
