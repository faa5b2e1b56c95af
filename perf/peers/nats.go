package main

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
)

// jetStream writes and reads with nats.go. Entities are subjects of one file-backed stream.
type jetStream struct {
	servers    []string
	inFlight   int
	connection *nats.Conn
	stream     jetstream.JetStream
	inbox      *nats.Subscription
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
	syncInterval := "5s" // the default of Braid's log.flush.interval.ms
	if slices.Contains(s.settings, "flush=group") {
		syncInterval = "always"
	}
	j.inFlight = s.inFlight
	for i, directory := range directories {
		j.servers = append(j.servers, "nats://"+loopback(ports[i]))
		config := fmt.Sprintf("listen: %s\njetstream { store_dir: %q, sync_interval: %q }\n",
			loopback(ports[i]), filepath.Join(directory, "data"), syncInterval)
		if len(directories) > 1 {
			config += fmt.Sprintf("server_name: n%d\ncluster { name: peers, listen: %s, routes: [%s] }\n",
				i+1, loopback(ports[len(directories)+i]), strings.Join(routes, ", "))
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
	if j.inbox, err = j.connection.SubscribeSync(nats.NewInbox()); err != nil {
		return err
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

func (j *jetStream) create(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, 2*time.Second) // A cluster without a leader does not respond.
	defer cancel()
	_, err := j.stream.CreateStream(ctx,
		jetstream.StreamConfig{Name: "orders", Subjects: []string{"order.*"}, Replicas: len(j.servers), AllowDirect: true})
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

func (j *jetStream) routes() []route { return []route{{"read", j.directGet}} }

// directGet reads a whole history as one batch (NATS ADR-31), which needs one round trip and no consumer. It omits the
// headers with each record's sequence and time, which makes it faster.
func (j *jetStream) directGet(ctx context.Context, entity string) (values []string, err error) {
	request := `{"seq":1,"batch":1000000,"no_hdr":true,"next_by_subj":"` + entity + `"}`
	if err := j.connection.PublishRequest("$JS.API.DIRECT.GET.orders", j.inbox.Subject, []byte(request)); err != nil {
		return nil, err
	}
	for {
		message, err := j.inbox.NextMsgWithContext(ctx)
		if err != nil {
			return nil, err
		}
		switch status := message.Header.Get("Status"); status {
		case "":
			values = append(values, string(message.Data))
		case "204", "404": // the end of the batch, or no record
			return values, nil
		default:
			return nil, fmt.Errorf("the direct get of %s returned %s %s", entity, status, message.Header.Get("Description"))
		}
	}
}
