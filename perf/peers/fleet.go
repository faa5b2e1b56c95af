package main

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"sync"
	"sync/atomic"
	"syscall"
	"time"
)

const (
	reconnectPause = 250 * time.Millisecond
	// deliveryTimeout starts at the last acknowledgment. A message that has not arrived by then counts as lost.
	deliveryTimeout = 30 * time.Second
	spareFiles      = 500
)

// mqttFleet connects as many devices to one node as it accepts. It then kills that node in Braid's cluster, whereas a peer has no other node.
func mqttFleet(s *session) error {
	var files syscall.Rlimit
	if syscall.Getrlimit(syscall.RLIMIT_NOFILE, &files); files.Max < uint64(s.count+spareFiles) {
		return fmt.Errorf("%d connections exceed the limit of %d open files; raise ulimit -n, or lower --counts", s.count, files.Max)
	}
	syscall.Setrlimit(syscall.RLIMIT_NOFILE, &files) // Without this call, Go gives the servers the original soft limit.
	launchers, err := s.launchBrokers(true, 3, "nats", "mosquitto")
	if err != nil {
		return err
	}
	return s.eachRound(func(t *trial) {
		defer t.close()
		devices := t.connectFleet()
		if len(t.nodes) > 1 {
			t.failOver(devices)
		}
		for _, device := range devices {
			if device.mqttClient != nil {
				device.close()
			}
		}
	}, launchers...)
}

// connectFleet measures the memory of connections that each have a persistent session with one subscription.
func (t *trial) connectFleet() []member {
	var visits atomic.Int64
	t.warmUp("sessions", func(ctx context.Context) error {
		return t.concurrently(ctx, concurrentConnects, func(id int) error {
			return t.retry(ctx, func() error {
				return t.leaveSession(int(visits.Add(1))%len(t.nodes), fmt.Sprint("visitor-", id), "visitors/"+strconv.Itoa(id))
			})
		})
	})
	devices := make([]member, t.count)
	before := t.usedMemory()
	t.step("connecting devices", func(ctx context.Context) error {
		used, started := t.startTimer(), time.Now()
		err := t.concurrently(ctx, t.count, func(id int) error {
			node := -1
			return t.retry(ctx, func() error {
				node = (node + 1) % len(t.nodes) // Braid reserves a quarter of its file descriptors, so the first node may be full.
				client, err := dialSubscriber(t.mqttAddress(node), deviceName(id), commandTopics+strconv.Itoa(id))
				devices[id] = member{client, deviceName(id), []string{readings + strconv.Itoa(id)}, node > 0}
				return err
			})
		})
		t.putCosts("connect", t.count, time.Since(started), used)
		return err
	})
	if after := t.usedMemory(); t.err == nil {
		t.put("connectionBytes", (after-before)/float64(t.count))
	}
	return devices
}

// A failover is a fleet that loses its node while each device sends one reading and is sent one command. Safe for concurrent use.
type failover struct {
	*trial
	fail      context.CancelCauseFunc
	received  sync.Map // the topics whose message has arrived
	delivered atomic.Int64
	acked     atomic.Int64
	resumed   atomic.Int64
	resumedAt atomic.Int64 // the Unix time in ns at which the last device resumed its session
}

// A member is a client that outlives its connections.
type member struct {
	*mqttClient
	name   string
	topics []string // each still needs an acknowledged message
	moved  bool     // whether it has a connection to a surviving node, or has had one
}

func (t *trial) failOver(devices []member) {
	t.step("killing a node", func(ctx context.Context) error {
		collector, err := dialSubscriber(t.mqttAddress(1), "collector", readings+"#")
		if err != nil {
			return err
		}
		members := []*member{{mqttClient: collector, name: "collector", moved: true}}
		for id := range min(concurrentConnects, t.count) {
			commander := &member{name: fmt.Sprint("commander-", id), moved: true}
			if commander.mqttClient, err = dialSubscriber(t.mqttAddress(1+id%2), commander.name, "unused"); err != nil {
				return err
			}
			for device := id; device < t.count; device += concurrentConnects {
				commander.topics = append(commander.topics, commandTopics+strconv.Itoa(device))
			}
			members = append(members, commander)
		}
		displaced := 0
		for _, device := range devices {
			members = append(members, &device)
			if !device.moved {
				displaced++
			}
		}
		t.put("displacedDevices", float64(displaced))
		ctx, fail := context.WithCancelCause(ctx)
		f := &failover{trial: t, fail: fail}
		var clients sync.WaitGroup
		defer clients.Wait()
		defer fail(nil)
		for i, m := range members {
			clients.Go(func() { f.run(ctx, m, i) })
		}
		return f.killAndMeasure(ctx, displaced)
	})
}

func (f *failover) killAndMeasure(ctx context.Context, displaced int) error {
	await := func(ctx context.Context, counter *atomic.Int64, target int) {
		for ; counter.Load() < int64(target) && ctx.Err() == nil; time.Sleep(time.Millisecond) {
			f.completed.Store(counter.Load())
		}
	}
	messages := 2 * f.count
	await(ctx, &f.acked, messages/10)
	killed := time.Now()
	f.nodes[0].stop(ctx, syscall.SIGKILL)
	await(ctx, &f.resumed, displaced)
	await(ctx, &f.acked, messages)
	deliveries, cancel := context.WithTimeout(ctx, deliveryTimeout)
	defer cancel()
	await(deliveries, &f.delivered, messages)
	if ctx.Err() == nil {
		f.put("reconnectedMs", time.Unix(0, f.resumedAt.Load()).Sub(killed).Seconds()*1e3)
		f.put("deliveredMs", time.Since(killed).Seconds()*1e3)
		f.put("lostMessages", float64(int64(messages)-f.delivered.Load()))
	}
	return context.Cause(ctx)
}

// run sends the member's messages and receives its own, and reconnects to the surviving nodes in turn.
func (f *failover) run(ctx context.Context, m *member, attempt int) {
	for ; ctx.Err() == nil; attempt++ {
		if m.mqttClient != nil {
			if err := f.serve(ctx, m); errors.As(err, &permanent{}) {
				f.fail(err)
			}
			m.mqttClient = nil
		} else if m.mqttClient, _ = dialMqtt(f.mqttAddress(1+attempt%2), m.name, true); m.mqttClient == nil {
			time.Sleep(reconnectPause)
		} else if !m.resumed {
			f.fail(fmt.Errorf("%s lost its session", m.name))
		} else if !m.moved {
			m.moved = true
			f.resumedAt.Store(time.Now().UnixNano())
			f.resumed.Add(1)
		}
	}
}

func (f *failover) serve(ctx context.Context, m *member) error {
	defer m.close()
	m.receive = func(topic string, payload []byte) error {
		if string(payload) != topic {
			return fmt.Errorf("%s received %q on %s", m.name, payload, topic)
		}
		if _, duplicate := f.received.LoadOrStore(topic, true); !duplicate {
			f.delivered.Add(1)
		}
		return nil
	}
	for ; len(m.topics) > 0; m.topics = m.topics[1:] {
		if err := m.publish(m.topics[0], []byte(m.topics[0])); err != nil {
			return err
		}
		f.acked.Add(1)
	}
	return m.listen(ctx)
}
