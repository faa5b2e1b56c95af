package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"iter"
	"maps"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/goccy/go-json"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/valyala/fasthttp"
)

var codecNames = []string{"none", "gzip", "snappy", "lz4", "zstd"}

var codecs = map[string]kgo.CompressionCodec{"none": kgo.NoCompression(), "gzip": kgo.GzipCompression(),
	"snappy": kgo.SnappyCompression(), "lz4": kgo.Lz4Compression(), "zstd": kgo.ZstdCompression()}

// keyedTopic is an indexed topic of Braid. It uses fasthttp and go-json, because the clients share
// the cores with the server, and Go's standard packages use much more CPU time than the peers' drivers.
type keyedTopic struct {
	name, path      string
	producerOptions []kgo.Opt
	client          *fasthttp.HostClient
}

func (b *braid) open(ctx context.Context, name, codec string) (store, error) {
	topic := b.sibling(name, maps.Clone(b.settings))
	if topic.partitions = max(1, b.storePartitions); topic.partitions > 1 {
		topic.settings["key.partitioner"] = "murmur2"
	}
	if name == lookupsName {
		topic.settings["key.index.headers"] = "customer"
	}
	created := topic.create(ctx) // An earlier attempt may have created the topic.
	var list struct{ Partitions []struct{ Leader int } }
	if err := b.call(ctx, http.MethodGet, "/"+name+"/partitions", nil, &list); err != nil {
		return nil, errors.Join(created, err)
	}
	if len(list.Partitions) == 0 || list.Partitions[0].Leader < 1 {
		return nil, fmt.Errorf("topic %s has no leader", name)
	}
	node := list.Partitions[0].Leader - 1
	if b.viaFollower {
		node = (node + 1) % len(b.listeners)
	}
	// The linger fills each batch to its limit, which is 1 MB by default.
	options := append(slices.Clone(b.producerOptions), kgo.ProducerBatchCompression(codecs[codec]), kgo.ProducerLinger(time.Second), kgo.MaxBufferedRecords(50_000))
	if codec == "" {
		options = append(options, kgo.ProducerBatchMaxBytes(smallBatchBytes))
	}
	return &keyedTopic{name, "/v1/topics/" + name, options, &fasthttp.HostClient{Addr: b.listeners[node], ReadTimeout: time.Minute}}, nil
}

func (b *braid) finishFill(t *trial) {
	t.step("indexing", func(context.Context) error {
		t.settle()
		return nil
	})
}

// shardBytes returns the size of a node's logs and indexes. Like the size of a PostgreSQL table, it omits the metadata, the write-ahead
// journal and preallocated space, which consists of zeros.
func shardBytes(node *process) (total float64, err error) {
	shards := filepath.Join(node.directory, "data", "shards")
	block, zeros := make([]byte, 4096), make([]byte, 4096)
	err = node.eachFile(func(path string, _ *syscall.Stat_t) error {
		if !strings.HasPrefix(path, shards) {
			return nil
		}
		file, err := os.Open(path)
		if err != nil {
			return err
		}
		defer file.Close()
		for {
			count, err := file.Read(block)
			if err == io.EOF {
				return nil
			} else if err != nil {
				return err
			}
			if !bytes.Equal(block[:count], zeros[:count]) {
				total += float64(len(block))
			}
		}
	})
	return total, err
}

func (k *keyedTopic) fill(ctx context.Context, events iter.Seq[event]) error {
	producer, err := kgo.NewClient(k.producerOptions...)
	if err != nil {
		return err
	}
	defer producer.Close()
	outcome := kgo.AbortingFirstErrPromise(producer)
	for e := range events {
		if ctx.Err() != nil {
			break
		}
		record := &kgo.Record{Topic: k.name, Key: []byte(e.key), Value: e.value}
		if e.customer != "" {
			record.Headers = []kgo.RecordHeader{{Key: "customer", Value: []byte(e.customer)}}
		}
		producer.Produce(ctx, record, outcome.Promise())
	}
	if err := producer.Flush(ctx); err != nil {
		return err
	}
	return errors.Join(outcome.Err(), context.Cause(ctx))
}

func (k *keyedTopic) load(_ context.Context, key string) ([]string, version, error) {
	return k.history(k.path + "/keys/" + key)
}

func (k *keyedTopic) byCustomer(_ context.Context, customer string) ([]string, error) {
	values, _, err := k.history(k.path + "/headers/customer/" + customer)
	return values, err
}

func (k *keyedTopic) history(path string) (values []string, last version, err error) {
	for from := ""; ; {
		var page struct {
			Records         []struct{ Value string }
			Cursor, Version string
			End             bool
		}
		if _, err := k.call(path+from, nil, nil, &page); err != nil {
			return nil, last, err
		}
		values = slices.Grow(values, len(page.Records))
		for _, record := range page.Records {
			values = append(values, record.Value)
		}
		if page.End {
			return values, version{tag: `"` + page.Version + `"`}, nil
		}
		from = "?from=" + url.QueryEscape(page.Cursor)
	}
}

func (k *keyedTopic) append(_ context.Context, key string, after version, value []byte) (version, error) {
	tag, err := k.call(k.path+"/keys/"+key, []string{"If-Match", after.tag}, newRecord{string(value)}, nil)
	return version{tag: tag}, err
}

type newRecord struct {
	Value string `json:"value"`
}

// appendAll uses the route of append for a single key, so that the two differ only in the id.
func (k *keyedTopic) appendAll(_ context.Context, id string, changes []change) (versions []version, err error) {
	if c := changes[0]; len(changes) == 1 {
		tag, err := k.call(k.path+"/keys/"+c.key, []string{"If-Match", c.after.tag, "Idempotency-Key", id}, newRecord{string(c.value)}, nil)
		return []version{{tag: tag}}, err
	}
	type item struct {
		Topic     string      `json:"topic"`
		Key       string      `json:"key"`
		IfVersion string      `json:"ifVersion"`
		Records   []newRecord `json:"records"`
	}
	var request struct {
		Appends []item `json:"appends"`
	}
	for _, c := range changes {
		request.Appends = append(request.Appends, item{k.name, c.key, strings.Trim(c.after.tag, `"`), []newRecord{{string(c.value)}}})
	}
	var response struct{ Appends []struct{ Version string } }
	_, err = k.call("/v1/append", []string{"Idempotency-Key", id}, request, &response)
	for _, result := range response.Appends {
		versions = append(versions, version{tag: `"` + result.Version + `"`})
	}
	return versions, err
}

func (k *keyedTopic) keys(_ context.Context, prefix string, limit int) (keys []string, err error) {
	for after := ""; ; {
		var page struct {
			Keys []struct{ Key string }
			Next string
		}
		if _, err := k.call(fmt.Sprint(k.path, "/keys?prefix=", prefix, "&limit=", limit-len(keys), after), nil, nil, &page); err != nil {
			return nil, err
		}
		for _, entry := range page.Keys {
			keys = append(keys, entry.Key)
		}
		if page.Next == "" || len(keys) >= limit {
			return keys, nil
		}
		after = "&after=" + url.QueryEscape(page.Next)
	}
}

func (k *keyedTopic) latest(_ context.Context, keys []string) (values []string, err error) {
	for len(values) < len(keys) {
		var page struct {
			Keys []struct{ Record struct{ Value string } }
		}
		if _, err := k.call(k.path+"/latest", nil, map[string]any{"keys": keys[len(values):]}, &page); err != nil || len(page.Keys) == 0 {
			return nil, err
		}
		for _, key := range page.Keys {
			values = append(values, key.Record.Value)
		}
	}
	return values, nil
}

// call posts the body, or sends a GET if the body is nil. It decodes the response into result, or returns the ETag if result is nil.
// headers alternates names and values.
func (k *keyedTopic) call(path string, headers []string, body, result any) (tag string, err error) {
	request, response := fasthttp.AcquireRequest(), fasthttp.AcquireResponse()
	defer fasthttp.ReleaseRequest(request)
	defer fasthttp.ReleaseResponse(response)
	request.SetRequestURI("http://" + k.client.Addr + path)
	if body != nil {
		text, _ := json.Marshal(body)
		request.Header.SetMethod(http.MethodPost)
		request.Header.SetContentType("application/json")
		request.SetBodyRaw(text)
	}
	for header := range slices.Chunk(headers, 2) {
		request.Header.Set(header[0], header[1])
	}
	if err := k.client.Do(request, response); err != nil {
		return "", err
	}
	if response.StatusCode() != http.StatusOK {
		return "", fmt.Errorf("%s returned %d: %s", request.URI(), response.StatusCode(), response.Body())
	}
	if result == nil {
		return string(response.Header.Peek("ETag")), nil
	}
	return "", json.Unmarshal(response.Body(), result)
}
