// Consumes a queue with franz-go: franz HOST:PORT GROUP TOPIC COUNT. See share.sh for the contract.
package main

import (
	"bytes"
	"context"
	"fmt"
	"log"
	"os"
	"strconv"

	"github.com/twmb/franz-go/pkg/kgo"
)

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func main() {
	count, err := strconv.Atoi(os.Args[4])
	check(err)
	client, err := kgo.NewClient(
		kgo.SeedBrokers(os.Args[1]),
		kgo.ShareGroup(os.Args[2]),
		kgo.ConsumeTopics(os.Args[3]),
		kgo.ShareAckCallback(func(_ *kgo.Client, results kgo.ShareAckResults) { check(results.Error()) }))
	check(err)
	defer client.Close()
	for accepted := 0; accepted < count; {
		fetches := client.PollFetches(context.Background())
		check(fetches.Err())
		for _, record := range fetches.Records() {
			if bytes.HasSuffix(record.Value, []byte("7")) && record.DeliveryCount() == 1 {
				record.Ack(kgo.AckRelease)
			} else {
				record.Ack(kgo.AckAccept)
				fmt.Printf("%s %s\n", record.Key, record.Value)
				accepted++
			}
		}
	}
	check(client.FlushAcks(context.Background()))
}
