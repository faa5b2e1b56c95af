package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"time"
)

const (
	readings       = "readings/"
	commandTopics  = "commands/"
	manyPublishers = 1000
	// concurrentConnects lets one fsync cover many sessions, and stays below the servers' listen backlogs.
	concurrentConnects = 100
)

// An mqttBroker is a server with one MQTT listener per node.
type mqttBroker interface {
	server
	mqttAddresses() []string
}

// A durableBroker can count the MQTT messages on its disk.
type durableBroker interface {
	storedMessages(context.Context) (int, error)
}

type mqttListeners struct{ addresses []string }

func (l *mqttListeners) mqttAddresses() []string { return l.addresses }

func (l *mqttListeners) addListener(s *session) (int, error) {
	ports, err := s.freePorts(1)
	if err != nil {
		return 0, err
	}
	l.addresses = append(l.addresses, loopback(ports[0]))
	return ports[0], nil
}

// launchBrokers returns a launcher for Braid, and one for each of the given peers that --peers includes. Each peer has one node.
func (s *session) launchBrokers(fsync bool, nodes int, peers ...string) ([]func() *trial, error) {
	launchers := []func() *trial{func() *trial { return s.launchBraid("braid", fsync, nodes) }}
	peers = slices.DeleteFunc(peers, func(peer string) bool { return !slices.Contains(s.peers, peer) })
	if slices.Contains(peers, "nats") {
		launchers = append(launchers, func() *trial { return s.launchEmpty(s.natsName(), &jetStream{mqtt: true, fsync: fsync}, 1) })
	}
	if slices.Contains(peers, "mosquitto") {
		version, err := programVersion("mosquitto", "-h")
		if err != nil {
			return nil, err
		}
		launchers = append(launchers, func() *trial { return s.launchEmpty("mosquitto-"+version, &mosquitto{}, 1) })
	}
	return launchers, nil
}

func (s *session) launchBraid(name string, fsync bool, nodes int) *trial {
	return s.launchEmpty(name, &braid{topic: "mqtt.messages", mqtt: true, fsync: fsync}, nodes)
}

func (t *trial) mqttAddress(node int) string { return t.server.(mqttBroker).mqttAddresses()[node] }

// concurrently calls work once for each id below count.
func (t *trial) concurrently(ctx context.Context, count int, work func(id int) error) error {
	var next atomic.Int64
	_, err := t.repeat(ctx, workload{"", concurrentConnects, count, func(context.Context) (time.Duration, error) {
		return 0, work(int(next.Add(1) - 1))
	}}, t.limit)
	return err
}

// A publisher is a device that sends its next reading when the server has acknowledged the last one.
type publisher struct {
	*mqttClient
	id, sent int
}

type publishers struct {
	idle         chan *publisher
	ledger       *ledger
	acknowledged atomic.Int64
}

// connectPublishers returns connections that end when the trial closes its servers.
func (t *trial) connectPublishers(count int) *publishers {
	p := &publishers{idle: make(chan *publisher, count), ledger: t.ledger}
	t.step("connecting publishers", func(ctx context.Context) error {
		return t.concurrently(ctx, count, func(id int) error {
			return t.retry(ctx, func() error {
				client, err := dialMqtt(t.mqttAddress(0), fmt.Sprint("publisher-", id), false)
				if err == nil {
					p.idle <- &publisher{mqttClient: client, id: id}
				}
				return err
			})
		})
	})
	return p
}

func (p *publishers) publish(context.Context) (time.Duration, error) {
	device := <-p.idle
	defer func() { p.idle <- device }()
	topic, value, started := readings+strconv.Itoa(device.id), p.ledger.value(device.id, device.sent), time.Now()
	if err := device.publish(topic, value); err != nil {
		return 0, err
	}
	device.sent++
	p.acknowledged.Add(1)
	return time.Since(started), nil
}

func (p *publishers) workload(operation operation) workload {
	return workload{"publish", cap(p.idle), unlimited, operation}
}

// measureStored returns a round of publishing, after which the server must have stored every acknowledged message.
func (t *trial) measureStored(count int) (round func()) {
	p := t.connectPublishers(count)
	t.rehearse(p.workload(p.publish))
	return func() {
		t.measure(p.workload(p.publish))
		t.step("counting the stored messages", func(ctx context.Context) error {
			stored, err := t.server.(durableBroker).storedMessages(ctx)
			if err == nil && stored < int(p.acknowledged.Load()) {
				return fmt.Errorf("the server has %d of %d acknowledged messages", stored, p.acknowledged.Load())
			}
			return err
		})
	}
}

// mqttStore leaves an offline subscriber on each server, because NATS stores only the messages that a session waits for.
func mqttStore(s *session) error {
	launchers, err := s.launchBrokers(true, 1, "nats")
	if err != nil {
		return err
	}
	return s.alternate(launchers, func(t *trial) func() {
		t.step("subscribing", func(ctx context.Context) error {
			return t.retry(ctx, func() error { return t.leaveSession(0, "collector", readings+"#") })
		})
		return t.measureStored(s.count)
	})
}

func (t *trial) leaveSession(node int, id, filter string) error {
	client, err := dialSubscriber(t.mqttAddress(node), id, filter)
	if err != nil {
		return err
	}
	return client.disconnect()
}

// inOrder returns a receiver that accepts only each publisher's next reading.
func (l *ledger) inOrder(count int) func(topic string, payload []byte) error {
	received := make([]int, count)
	return func(topic string, payload []byte) error {
		id, err := strconv.Atoi(strings.TrimPrefix(topic, readings))
		if err != nil || id >= count || !bytes.Equal(payload, l.value(id, received[id])) {
			return fmt.Errorf("%s received %q, which is not its next reading", topic, payload)
		}
		received[id]++
		return nil
	}
}

// mqttDeliver limits the undelivered messages to --in-flight, so the publishers have the rate of the subscriber.
func mqttDeliver(s *session) error {
	launchers, err := s.launchBrokers(false, 1, "nats", "mosquitto")
	if err != nil {
		return err
	}
	return s.alternate(launchers, func(t *trial) func() {
		credits, verify := make(chan struct{}, t.inFlight), t.ledger.inOrder(s.count)
		subscribed, fail := context.WithCancelCause(context.Background())
		t.step("subscribing", func(ctx context.Context) error {
			return t.retry(ctx, func() error {
				client, err := dialSubscriber(t.mqttAddress(0), "collector", readings+"#")
				if err != nil {
					return err
				}
				client.receive = func(topic string, payload []byte) error {
					err := verify(topic, payload)
					if err == nil {
						<-credits
					}
					return err
				}
				go func() { fail(client.listen(subscribed)) }()
				return nil
			})
		})
		p := t.connectPublishers(s.count)
		delivery := p.workload(func(ctx context.Context) (time.Duration, error) {
			select {
			case credits <- struct{}{}:
				return p.publish(ctx)
			case <-subscribed.Done():
				return 0, context.Cause(subscribed)
			case <-ctx.Done():
				return 0, context.Cause(ctx)
			}
		})
		t.rehearse(delivery)
		return func() {
			t.measure(delivery)
			t.step("waiting for the last messages", func(ctx context.Context) error {
				return t.retry(ctx, func() error {
					if subscribed.Err() != nil {
						return permanent{context.Cause(subscribed)}
					} else if missing := len(credits); missing > 0 {
						return fmt.Errorf("%d acknowledged messages were not delivered", missing)
					}
					return nil
				})
			})
		}
	})
}

// mqttSessions alternates publishing between a node with offline sessions and one without.
func mqttSessions(s *session) error {
	return s.alternate([]func() *trial{
		func() *trial { return s.launchBraid("braid", true, 1) },
		func() *trial { return s.launchBraid("empty", true, 1) },
	}, func(t *trial) func() {
		publish := t.measureStored(min(s.count, manyPublishers))
		if t.name == "empty" {
			return publish
		}
		before := t.liveHeap()
		t.step("creating sessions", func(ctx context.Context) error {
			used, started := t.startTimer(), time.Now()
			err := t.concurrently(ctx, s.count, func(id int) error { return t.leaveSession(0, deviceName(id), commandTopics+strconv.Itoa(id)) })
			t.putCosts("session", s.count, time.Since(started), used)
			t.settle()
			return err
		})
		added := t.liveHeap() - before
		return func() {
			publish()
			t.put("addedHeapBytes", added)
			t.resumeSession((s.round - 1) * s.count / s.rounds)
		}
	})
}

func deviceName(id int) string { return "device-" + strconv.Itoa(id) }

// resumeSession shows that the server has kept a subscription, because one that forgot its sessions would look small.
func (t *trial) resumeSession(id int) {
	t.step("resuming a session", func(ctx context.Context) error {
		sender, err := dialMqtt(t.mqttAddress(0), "commander", false)
		if err != nil {
			return err
		}
		command := t.ledger.value(id, t.round)
		if err := errors.Join(sender.publish(commandTopics+strconv.Itoa(id), command), sender.disconnect()); err != nil {
			return err
		}
		device, err := dialMqtt(t.mqttAddress(0), deviceName(id), true)
		if err != nil {
			return err
		}
		ctx, done := context.WithCancel(ctx)
		defer done()
		received := false
		device.receive = func(_ string, payload []byte) error {
			if received = bytes.Equal(payload, command); received {
				done()
			}
			return nil
		}
		if err := device.listen(ctx); !received {
			return fmt.Errorf("%s did not receive its command: %w", deviceName(id), err)
		}
		return nil
	})
}
