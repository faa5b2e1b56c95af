package main

import (
	"context"
	"encoding/json"
	"fmt"
	"iter"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
)

const (
	syncPeriodically = `sync_interval: "5s"` // the default of Braid's log.flush.interval.ms
	syncAlways       = `sync_interval: "always"`
)

// jetStream writes and reads with nats.go. Entities are subjects of one file-backed stream.
type jetStream struct {
	mqtt, fsync bool // MQTT needs a single node

	mqttListeners
	servers    []string
	inFlight   int
	connection *nats.Conn
	stream     jetstream.JetStream
	inboxes    chan *nats.Subscription // one for each concurrent read
	pending    chan publication
}

type publication struct {
	future jetstream.PubAckFuture
	done   func(error)
}

func (j *jetStream) configure(s *session, directories []string) (nodes []*process, err error) {
	ports, err := s.freePorts(2 * len(directories))
	if err != nil {
		return nil, err
	}
	var routes []string
	for _, port := range ports[len(directories):] {
		routes = append(routes, `"nats://`+loopback(port)+`"`)
	}
	syncInterval := syncPeriodically
	if j.fsync || slices.Contains(s.settings, "flush=group") {
		syncInterval = syncAlways
	}
	j.inFlight = s.inFlight
	for i, directory := range directories {
		j.servers = append(j.servers, "nats://"+loopback(ports[i]))
		config := fmt.Sprintf("listen: %s\njetstream { store_dir: %q, %s }\n",
			loopback(ports[i]), filepath.Join(directory, "data"), syncInterval)
		if len(directories) > 1 {
			config += fmt.Sprintf("server_name: n%d\ncluster { name: peers, listen: %s, routes: [%s] }\n",
				i+1, loopback(ports[len(directories)+i]), strings.Join(routes, ", "))
		}
		if j.mqtt {
			port, err := j.addListener(s)
			if err != nil {
				return nil, err
			}
			config += fmt.Sprintf("server_name: n1\nmqtt { listen: %s, js_api_timeout: \"1m\" }\n", loopback(port))
		}
		file := filepath.Join(directory, "nats.conf")
		if err := os.WriteFile(file, []byte(config), 0o600); err != nil {
			return nil, err
		}
		nodes = append(nodes, &process{directory: directory, readyText: "Server is ready", command: []string{s.natsServer, "--config", file}})
	}
	return nodes, nil
}

func (j *jetStream) connect() (err error) {
	if j.connection, err = nats.Connect(strings.Join(j.servers, ",")); err != nil {
		return err
	}
	// The default window of 4,000 must not be the limit if --in-flight is larger.
	if j.stream, err = jetstream.New(j.connection, jetstream.WithPublishAsyncMaxPending(max(4000, 2*j.inFlight))); err != nil {
		return err
	}
	j.inboxes = make(chan *nats.Subscription, manyClients)
	for range manyClients {
		inbox, err := j.connection.SubscribeSync(nats.NewInbox())
		if err != nil {
			return err
		}
		j.inboxes <- inbox
	}
	j.pending = make(chan publication, j.inFlight)
	go func(pending <-chan publication) {
		for p := range pending {
			select {
			case <-p.future.Ok():
				p.done(nil)
			case err := <-p.future.Err():
				p.done(err)
			}
		}
	}(j.pending)
	return nil
}

func (j *jetStream) disconnect() {
	j.connection.Close()
	if j.pending != nil {
		close(j.pending)
		j.pending = nil
	}
}

func (j *jetStream) create(ctx context.Context) error { return j.createStream(ctx, "order") }

// createStream creates the stream PREFIXs for the subjects PREFIX.*.
func (j *jetStream) createStream(ctx context.Context, prefix string) error {
	ctx, cancel := context.WithTimeout(ctx, 2*time.Second) // A cluster without a leader does not respond.
	defer cancel()
	_, err := j.stream.CreateStream(ctx,
		jetstream.StreamConfig{Name: prefix + "s", Subjects: []string{prefix + ".*"}, Replicas: len(j.servers), AllowDirect: true})
	return err
}

func (j *jetStream) send(entity string, value []byte, done func(error)) {
	future, err := j.stream.PublishAsync(entity, value)
	if err != nil {
		done(err)
		return
	}
	j.pending <- publication{future, done}
}

func (j *jetStream) storedMessages(ctx context.Context) (int, error) {
	stream, err := j.stream.Stream(ctx, "$MQTT_msgs")
	if err != nil {
		return 0, err
	}
	return int(stream.CachedInfo().State.Msgs), nil
}

func (j *jetStream) routes() []route {
	return []route{{"read", func(ctx context.Context, entity string) ([]string, error) {
		values, _, err := subjects{j, "order"}.load(ctx, entity)
		return values, err
	}}}
}

func (j *jetStream) open(ctx context.Context, name, _ string) (store, error) {
	return subjects{j, name}, j.createStream(ctx, name)
}

// finishFill restarts the server with an fsync for each write, which would make a fill take hours.
func (j *jetStream) finishFill(t *trial) {
	t.stop(syscall.SIGTERM)
	t.step("enabling fsync", func(context.Context) error {
		file := filepath.Join(t.nodes[0].directory, "nats.conf")
		return os.WriteFile(file, []byte(strings.Replace(readText(file), syncPeriodically, syncAlways, 1)), 0o600)
	})
	t.start()
}

// subjects is a stream with a subject per key. A version is the sequence of the subject's last message.
type subjects struct {
	*jetStream
	prefix string
}

func (s subjects) fill(ctx context.Context, events iter.Seq[event]) error {
	return pipeline(ctx, s.inFlight, events, func(e event, done func(error)) { s.send(e.key, e.value, done) })
}

// load omits the headers with each record's sequence and time, which makes it faster.
func (s subjects) load(ctx context.Context, key string) (values []string, last version, err error) {
	last.number, err = s.directGet(ctx, `{"seq":1,"batch":1000000,"no_hdr":true,"next_by_subj":"`+key+`"}`,
		func(message *nats.Msg) { values = append(values, string(message.Data)) })
	return values, last, err
}

func (s subjects) append(ctx context.Context, key string, after version, value []byte) (version, error) {
	ack, err := s.stream.Publish(ctx, key, value, jetstream.WithExpectLastSequencePerSubject(after.number))
	if err != nil {
		return after, err
	}
	return version{number: ack.Sequence}, nil
}

func (s subjects) latest(ctx context.Context, keys []string) (values []string, err error) {
	request, _ := json.Marshal(map[string]any{"multi_last": keys})
	found := make(map[string]string, len(keys))
	_, err = s.directGet(ctx, string(request), func(message *nats.Msg) { found[message.Header.Get("Nats-Subject")] = string(message.Data) })
	for _, key := range keys {
		values = append(values, found[key])
	}
	return values, err
}

// directGet reads one batch (NATS ADR-31), which needs one round trip and no consumer. It returns the last sequence.
func (s subjects) directGet(ctx context.Context, request string, accept func(*nats.Msg)) (uint64, error) {
	inbox := <-s.inboxes
	defer func() { s.inboxes <- inbox }()
	if err := s.connection.PublishRequest("$JS.API.DIRECT.GET."+s.prefix+"s", inbox.Subject, []byte(request)); err != nil {
		return 0, err
	}
	for {
		message, err := inbox.NextMsgWithContext(ctx)
		if err != nil {
			return 0, err
		}
		switch status := message.Header.Get("Status"); status {
		case "":
			accept(message)
		case "204": // the end of the batch
			return strconv.ParseUint(message.Header.Get("Nats-Last-Sequence"), 10, 64)
		case "404":
			return 0, nil
		default:
			return 0, fmt.Errorf("the direct get %.100s returned %s %s", request, status, message.Header.Get("Description"))
		}
	}
}
