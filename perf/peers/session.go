package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"os"
	"path/filepath"
	"time"
)

// A session is the state of one command: its files and ports, the current scenario, and the results so far.
type session struct {
	*options
	directory string
	nextPort  int
	scenario  string
	count     int
	round     int
	results   []result
}

// releasedFields maps the names in the results of `braid perf partitions --peers` to the same figures here.
var releasedFields = map[string]string{
	"partitions": "count", "topicsPerS": "newPerS", "recordsPerS": "appendPerS", "cpuMicrosPerRecord": "appendCpuMicros"}

func loopback(port int) string { return fmt.Sprint("127.0.0.1:", port) }

func (s *session) freePorts(count int) (ports []int, err error) {
	for ; len(ports) < count; s.nextPort++ {
		if s.nextPort > 65535 {
			return nil, fmt.Errorf("too few ports from %d are free; lower --port", s.port)
		}
		if listener, err := net.Listen("tcp", loopback(s.nextPort)); err == nil {
			listener.Close()
			ports = append(ports, s.nextPort)
		}
	}
	return ports, nil
}

func (s *session) remove(directory string) {
	if s.data == "" {
		os.RemoveAll(directory)
	}
}

// newTrial returns a trial without servers. Every trial writes the same records and reads the same entities.
func (s *session) newTrial(name string, server server) *trial {
	system, _ := server.(system)
	return &trial{session: s, name: name, server: server, system: system, window: s.inFlight, figures: result{},
		ledger: &ledger{recordBytes: s.recordBytes}, writing: rand.New(rand.NewPCG(1, 0)), sampling: rand.New(rand.NewPCG(2, 0))}
}

// launch starts new servers with an empty topic or stream. The caller must close the trial.
func (s *session) launch(name string, system system, nodes int) *trial {
	t := s.launchEmpty(name, system, nodes)
	t.create()
	return t
}

func (s *session) launchEmpty(name string, server server, nodes int) *trial {
	t := s.newTrial(name, server)
	var directories []string
	for node := range nodes {
		directories = append(directories, filepath.Join(s.directory, fmt.Sprint(s.scenario, "-", s.count, "-", s.round, "-", name, "-", node+1)))
		t.err = errors.Join(t.err, os.MkdirAll(directories[node], 0o700))
	}
	if t.err == nil {
		t.nodes, t.err = server.configure(s, directories)
	}
	t.start()
	return t
}

func (s *session) natsName() string { return filepath.Base(filepath.Dir(s.natsServer)) }

func (s *session) launchNats(nodes int) *trial { return s.launch(s.natsName(), &jetStream{}, nodes) }

// eachRound measures the trials in turn, and prints a result for each. It stops after a round with a failure.
func (s *session) eachRound(measure func(*trial), trials ...func() *trial) (err error) {
	for s.round = 1; s.round <= s.rounds && err == nil; s.round++ {
		for _, next := range trials {
			t := next()
			measure(t)
			s.print(t)
			err = errors.Join(err, t.err)
		}
	}
	return err
}

// alternate prepares each server once, and then alternates their rounds. prepare returns the steps of a round.
func (s *session) alternate(launchers []func() *trial, prepare func(*trial) (round func())) error {
	rounds := map[*trial]func(){}
	var trials []func() *trial
	for _, launch := range launchers {
		t := launch()
		defer t.close()
		if rounds[t] = prepare(t); t.err != nil {
			return t.err
		}
		trials = append(trials, existing(t))
	}
	return s.eachRound(func(t *trial) { rounds[t]() }, trials...)
}

func (s *session) print(t *trial) {
	line := t.figures
	t.figures = result{}
	line["workload"], line["at"], line["scenario"], line["round"] = "peers", time.Now().UTC().Format(time.RFC3339), s.scenario, s.round
	line["broker"], line["count"], line["entities"] = t.name, s.count, t.ledger.entities
	line["recordBytes"], line["inFlight"], line["idleSeconds"] = t.ledger.recordBytes, t.window, s.idle.Seconds()
	settings := append(append([]string{}, s.settings...), s.topicSettings...)
	if s.heap != "" {
		settings = append(settings, "heap="+s.heap)
	}
	if s.noLinger {
		settings = append(settings, "linger=0")
	}
	if s.via != "" {
		settings = append(settings, "via="+s.via)
	}
	line["settings"], line["topicPartitions"] = settings, s.partitions
	for released, field := range releasedFields {
		if line[field] != nil {
			line[released] = line[field]
		}
	}
	if t.err != nil {
		line["stopped"] = t.err.Error()
	}
	text, _ := json.Marshal(line)
	fmt.Println(string(text))
	var parsed result // The tables must not depend on anything that a file of results lacks.
	json.Unmarshal(text, &parsed)
	s.results = append(s.results, parsed)
}
