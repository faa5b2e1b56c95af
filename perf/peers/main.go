// Command peers compares Braid with NATS JetStream, PostgreSQL and Redis for a history per entity, with stock clients and warm servers.
// Start it through run.sh. See docs/internals/measuring.md for the method.
//
// The scenarios (scenarios.go) are sequences of steps (trial.go), which treat every system (braid.go, nats.go) alike.
// The scenarios in events.go, commands.go and lookups.go use every database as an event store (store.go; keys.go, nats.go, postgres.go, redis.go).
// The scenarios in mqtt.go and fleet.go connect MQTT devices (mqtt_client.go) to Braid, NATS and Mosquitto.
package main

import (
	"errors"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"path/filepath"
	"runtime/debug"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"
)

type options struct {
	braid, natsServer, data, heap, report string
	pythonScript                          string
	scenarios                             []scenario
	counts                                []int
	settings, topicSettings               []string
	peers, codecs                         []string
	via                                   string
	rounds, appends, recordBytes          int
	inFlight, partitions, port            int
	reading, warmUp, idle, limit          time.Duration
	noRestarts, noLinger, medians         bool
}

func parseOptions(arguments []string) (*options, error) {
	o := &options{}
	flags := flag.NewFlagSet("peers", flag.ExitOnError)
	flags.Usage = func() {
		fmt.Fprint(flags.Output(), "Usage: perf/peers/run.sh [SCENARIO ...] [OPTION ...]\n\nScenarios (default: entities):\n")
		for _, s := range scenarios {
			fmt.Fprintf(flags.Output(), "  %-13s %s (count: %s)\n", s.name, s.title, number(float64(s.count)))
		}
		fmt.Fprint(flags.Output(), "\nOptions:\n")
		flags.PrintDefaults()
	}
	positive := func(target *int, name string, usual int, usage string) {
		*target = usual
		flags.Func(name, fmt.Sprintf("%s (default %d)", usage, usual), func(text string) (err error) {
			*target, err = parsePositive(text)
			return err
		})
	}
	seconds := func(target *time.Duration, name string, usual int, usage string) {
		*target = time.Duration(usual) * time.Second
		flags.Func(name, fmt.Sprintf("%s, in `seconds` (default %d)", usage, usual), func(text string) (err error) {
			if *target, err = time.ParseDuration(text + "s"); err != nil || *target < 0 {
				return errors.New("must be a number of seconds")
			}
			return nil
		})
	}
	settings := func(target *[]string, name, usage string) {
		flags.Func(name, usage+", as `KEY=VALUE`; repeatable", func(text string) error {
			if !strings.Contains(text, "=") {
				return errors.New("must be KEY=VALUE")
			}
			*target = append(*target, text)
			return nil
		})
	}
	subset := func(target *[]string, name string, all []string, usage string) {
		*target = all
		flags.Func(name, fmt.Sprintf("%s, as `NAME,...` (default %s)", usage, strings.Join(all, ",")), func(list string) error {
			*target = slices.Compact(slices.Sorted(strings.SplitSeq(list, ",")))
			if slices.ContainsFunc(*target, func(name string) bool { return !slices.Contains(all, name) }) {
				return errors.New("must be a subset of " + strings.Join(all, ","))
			}
			return nil
		})
	}
	subset(&o.peers, "peers", []string{"postgres", "redis", "nats", "mosquitto"}, "peers of events, uncached, producers and the MQTT scenarios")
	subset(&o.codecs, "codecs", codecNames, "compression in producers")
	flags.Func("via", "in events, uncached and producers, give Braid three replicas, and use the `leader` or a follower", func(text string) error {
		if o.via = text; text != "leader" && text != "follower" {
			return errors.New("must be leader or follower")
		}
		return nil
	})
	flags.Func("counts", "entity counts `N,...` to use instead of each scenario's own", func(list string) error {
		for text := range strings.SplitSeq(list, ",") {
			count, err := parsePositive(text)
			if err != nil {
				return err
			}
			o.counts = append(o.counts, count)
		}
		return nil
	})
	positive(&o.rounds, "rounds", 3, "rounds of each scenario")
	positive(&o.appends, "appends", 1_000_000, "appends to random entities, at most 30 per entity")
	positive(&o.recordBytes, "record-bytes", 100, "value size")
	positive(&o.inFlight, "in-flight", 2000, "unacknowledged writes")
	positive(&o.partitions, "partitions", 1, "partitions of Braid's topic")
	positive(&o.port, "port", 26000, "lowest port of the servers")
	seconds(&o.reading, "seconds", 3, "duration of the measured reads, and of each step of events and producers")
	seconds(&o.warmUp, "warm-up", 20, "longest wait for the JIT compiler")
	seconds(&o.idle, "idle", 5, "pause before memory, disk and restart are measured")
	seconds(&o.limit, "limit", 600, "timeout per step")
	settings(&o.settings, "set", "configuration of Braid's nodes (with flush=group, NATS also fsyncs each write)")
	settings(&o.topicSettings, "config", "configuration of Braid's topic")
	flags.BoolVar(&o.noRestarts, "no-restarts", false, "skip the restarts")
	flags.BoolVar(&o.noLinger, "no-linger", false, "turn off franz-go's linger of 10 ms, which limits the write rate")
	flags.BoolVar(&o.medians, "medians", false, "show the median in the tables, instead of every round")
	flags.StringVar(&o.heap, "heap", "", "heap `size` of Braid's nodes (default: the launcher's)")
	flags.StringVar(&o.data, "data", "", "empty `directory` for data and logs, kept after the run (default: a temporary one)")
	flags.StringVar(&o.report, "report", "", "only print the tables of the results in this `file`")
	flags.StringVar(&o.braid, "braid", "", "`path` of bin/braid")
	flags.StringVar(&o.natsServer, "nats-server", "", "`path` of nats-server")
	flags.StringVar(&o.pythonScript, "python-script", "", "`path` of python_client.py")

	for flags.Parse(arguments); flags.NArg() > 0; flags.Parse(flags.Args()[1:]) {
		at := slices.IndexFunc(scenarios, func(s scenario) bool { return s.name == flags.Arg(0) })
		if at < 0 {
			return nil, fmt.Errorf("unknown scenario %s; --help lists the scenarios", flags.Arg(0))
		}
		o.scenarios = append(o.scenarios, scenarios[at])
	}
	if len(o.scenarios) == 0 {
		o.scenarios = scenarios[:1]
	}
	if entries, _ := os.ReadDir(o.data); len(entries) > 0 {
		return nil, fmt.Errorf("--data %s is not empty; choose another directory", o.data)
	}
	return o, nil
}

func parsePositive(text string) (int, error) {
	value, err := strconv.Atoi(text)
	if err != nil || value < 1 {
		return 0, errors.New("must be a positive integer")
	}
	return value, nil
}

func main() {
	o, err := parseOptions(os.Args[1:])
	if err != nil {
		fmt.Fprintln(os.Stderr, "peers:", err)
		os.Exit(2)
	}
	if o.report != "" {
		err = printReport(o.report, o.medians)
	} else {
		err = run(o)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "peers:", err)
		os.Exit(1)
	}
}

// run prints a JSON line per result to standard output, and the progress and the tables to standard error.
// A failed scenario does not prevent the others.
func run(o *options) (err error) {
	debug.SetGCPercent(400) // The clients share the cores with the servers.
	s := &session{options: o, nextPort: o.port}
	if o.data == "" {
		s.directory, err = os.MkdirTemp("", "braid-peers-")
	} else {
		s.directory, err = filepath.Abs(o.data)
	}
	if err != nil {
		return err
	}
	defer s.remove(s.directory)
	signals := make(chan os.Signal, 1)
	signal.Notify(signals, os.Interrupt, syscall.SIGTERM)
	go func() {
		<-signals
		s.remove(s.directory)
		os.Exit(1) // The kernel kills the servers.
	}()

	for _, scenario := range o.scenarios {
		counts := o.counts
		if counts == nil {
			counts = []int{scenario.count}
		}
		for _, count := range counts {
			s.scenario, s.count, s.round = scenario.name, count, 1
			first := len(s.results)
			err = errors.Join(err, scenario.run(s))
			fmt.Fprint(os.Stderr, "\n", tables(s.results[first:], o.medians))
		}
	}
	return err
}
