package main

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"path/filepath"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kgo"
)

// braid writes with franz-go and reads with Go's HTTP client. Entities are keys of one topic, or topics.
type braid struct {
	topic           string // empty for a topic per entity
	recordBytes     int    // splits the body of a stream, which has no record boundaries
	partitions      int
	settings        map[string]string
	producerOptions []kgo.Opt
	eventStore      bool // keeps the default of flush, and serves keys on stream.listener
	mqtt, fsync     bool // with fsync, flush keeps its default
	viaFollower     bool
	storePartitions int // of the stores that are opened next, if they have several

	mqttListeners
	brokers, apis []string
	listeners     []string // each node's stream.listener
	streams       string   // the URL of the streams, with a topic per entity
	producer      *kgo.Client
	requests      int
}

func newBraid(o *options, producerOptions ...kgo.Opt) *braid {
	b := &braid{topic: "orders", partitions: o.partitions, settings: map[string]string{"key.index": "true"}, producerOptions: producerOptions}
	for _, setting := range o.topicSettings {
		key, value, _ := strings.Cut(setting, "=")
		b.settings[key] = value
	}
	return b
}

// sibling returns a client for another topic on the same nodes.
func (b *braid) sibling(topic string, settings map[string]string) *braid {
	return &braid{topic: topic, partitions: b.partitions, settings: settings, producerOptions: b.producerOptions, brokers: b.brokers, apis: b.apis}
}

func (b *braid) configure(s *session, directories []string) (nodes []*process, err error) {
	var voters []string
	settings := s.settings
	if !b.eventStore && !b.fsync {
		settings = append([]string{"flush=replicated"}, settings...)
	}
	for i, directory := range directories {
		ports, err := s.freePorts(6)
		if err != nil {
			return nil, err
		}
		address := func(index int) string { return loopback(ports[index]) }
		b.brokers, b.apis = append(b.brokers, address(0)), append(b.apis, "http://"+address(1)+"/v1/topics")
		voters = append(voters, fmt.Sprintf("%d@%s:%d", i+1, address(2), ports[3]))
		node := &process{directory: directory, readyText: "braid ready", environment: []string{"BRAID_BUILD=off", "BRAID_HEAP=" + s.heap},
			command: []string{s.braid, "start", "--data", filepath.Join(directory, "data")}}
		for _, setting := range append([]string{fmt.Sprint("node.id=", i+1), "listeners=PLAINTEXT://" + address(0), "admin.listener=" + address(1),
			"controller.listener=" + address(2), "raft.listener=" + address(3), "inter.broker.listener=" + address(4)}, settings...) {
			node.command = append(node.command, "--set", setting)
		}
		if b.topic == "" || b.eventStore {
			node.command = append(node.command, "--set", "stream.listener="+address(5))
			b.listeners = append(b.listeners, address(5))
			b.streams, b.recordBytes = "http://"+address(5)+"/v1/stream/", s.recordBytes
		}
		if b.mqtt {
			port, err := b.addListener(s)
			if err != nil {
				return nil, err
			}
			node.command = append(node.command, "--set", "mqtt.listener="+loopback(port))
		}
		nodes = append(nodes, node)
	}
	b.producerOptions = append(b.producerOptions, kgo.SeedBrokers(b.brokers...))
	if s.noLinger {
		b.producerOptions = append(b.producerOptions, kgo.ProducerLinger(0))
	}
	if len(nodes) > 1 {
		for _, node := range nodes {
			node.command = append(node.command, "--set", "controller.quorum.voters="+strings.Join(voters, ","))
		}
	}
	return nodes, nil
}

func (b *braid) connect() (err error) {
	b.producer, err = kgo.NewClient(b.producerOptions...)
	return err
}

func (b *braid) disconnect() {
	if b.producer != nil {
		b.producer.Close()
		b.producer = nil
	}
	http.DefaultClient.CloseIdleConnections()
}

func (b *braid) create(ctx context.Context) error {
	if b.topic == "" {
		return nil
	}
	body, _ := json.Marshal(map[string]any{"name": b.topic, "partitions": b.partitions, "replicationFactor": len(b.brokers), "settings": b.settings})
	return b.call(ctx, http.MethodPost, "", body, &struct{}{})
}

func (b *braid) send(entity string, value []byte, done func(error)) {
	record := &kgo.Record{Topic: entity, Value: value}
	if b.topic != "" {
		record.Topic, record.Key = b.topic, []byte(entity)
	}
	b.producer.Produce(context.Background(), record, func(_ *kgo.Record, err error) { done(err) })
}

func (b *braid) storedMessages(ctx context.Context) (int, error) {
	var topic struct{ Records int }
	err := b.call(ctx, http.MethodGet, "/"+b.topic, nil, &topic)
	return topic.Records, err
}

func (b *braid) routes() []route {
	if b.topic == "" {
		return []route{b.route("read", "/%s/records?limit=1000"), {"stream", b.readStream}}
	}
	filter := b.route("read", "/"+b.topic+"/records?limit=1000&key=%s")
	if b.settings["key.index"] != "true" {
		return []route{filter}
	}
	return []route{b.route("history", "/"+b.topic+"/keys/%s?limit=1000"), filter}
}

func (b *braid) route(name, format string) route {
	return route{name, func(ctx context.Context, entity string) (values []string, err error) {
		for from := ""; ; {
			var page struct {
				Records []struct{ Value string }
				Cursor  string
				End     bool
			}
			if err := b.call(ctx, http.MethodGet, fmt.Sprintf(format, entity)+from, nil, &page); err != nil {
				return nil, err
			}
			values = slices.Grow(values, len(page.Records))
			for _, record := range page.Records {
				values = append(values, record.Value)
			}
			if page.End {
				return values, nil
			}
			from = "&from=" + url.QueryEscape(page.Cursor)
		}
	}}
}

// readStream reads a topic through the Durable Streams protocol.
func (b *braid) readStream(ctx context.Context, entity string) (values []string, err error) {
	for offset := "-1"; ; {
		body, header, err := b.exchange(ctx, http.MethodGet, b.streams+strings.ReplaceAll(entity, ".", "/")+"?offset="+offset, nil)
		if err != nil {
			return nil, err
		}
		for value := range slices.Chunk(body, b.recordBytes) {
			values = append(values, string(value))
		}
		if header.Get("Stream-Up-To-Date") == "true" {
			return values, nil
		}
		offset = header.Get("Stream-Next-Offset")
	}
}

// call uses the nodes in turn, as a load balancer would, so most requests to a cluster do not reach the leader directly.
func (b *braid) call(ctx context.Context, method, path string, body []byte, result any) error {
	b.requests++
	text, _, err := b.exchange(ctx, method, b.apis[b.requests%len(b.apis)]+path, body)
	if err != nil {
		return err
	}
	return json.Unmarshal(text, result)
}

func (b *braid) exchange(ctx context.Context, method, target string, body []byte) ([]byte, http.Header, error) {
	request, err := http.NewRequestWithContext(ctx, method, target, bytes.NewReader(body))
	if err != nil {
		return nil, nil, err
	}
	if body != nil {
		request.Header.Set("Content-Type", "application/json")
	}
	request.Header.Set("Accept-Encoding", "identity") // The peers' responses are not compressed either.
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return nil, nil, err
	}
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	if err != nil {
		return nil, nil, err
	}
	if response.StatusCode >= http.StatusMultipleChoices {
		err = fmt.Errorf("%s %s returned %s: %s", method, request.URL, response.Status, text)
		if response.StatusCode == http.StatusBadRequest && len(b.apis) == 1 { // A starting cluster can still lack brokers.
			return nil, nil, permanent{err}
		}
		return nil, nil, err
	}
	return text, response.Header, nil
}
