package main

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"time"

	"github.com/eclipse/paho.mqtt.golang/packets"
)

const (
	keepAliveSeconds = 3600
	responseTimeout  = time.Minute
)

// An mqttClient is a blocking MQTT 3.1.1 connection that publishes and subscribes with QoS 1. It uses only Paho's codec, because
// Paho's client would need more of the shared cores than the servers do. Owned by one goroutine at a time.
type mqttClient struct {
	connection *net.TCPConn
	in         *bufio.Reader
	out        bytes.Buffer
	lastID     uint16
	resumed    bool
	receive    func(topic string, payload []byte) error // nil if no message is expected
}

func dialMqtt(address, id string, persistent bool) (*mqttClient, error) {
	connection, err := net.DialTimeout("tcp", address, responseTimeout)
	if err != nil {
		return nil, err
	}
	c := &mqttClient{connection: connection.(*net.TCPConn), in: bufio.NewReader(connection)}
	c.connection.SetLinger(0) // A million closed connections must not use up the ports.
	response, err := exchange[*packets.ConnackPacket](c, &packets.ConnectPacket{MessageType: packets.Connect,
		ProtocolName: "MQTT", ProtocolVersion: 4, ClientIdentifier: id, CleanSession: !persistent, Keepalive: keepAliveSeconds})
	if err == nil && response.ReturnCode != packets.Accepted {
		err = errors.New(packets.ConnackReturnCodes[response.ReturnCode])
	}
	if err != nil {
		c.close()
		return nil, fmt.Errorf("%s cannot connect: %w", id, err)
	}
	c.resumed = response.SessionPresent
	return c, nil
}

// dialSubscriber opens a persistent session with one subscription.
func dialSubscriber(address, id, filter string) (*mqttClient, error) {
	c, err := dialMqtt(address, id, true)
	if err != nil {
		return nil, err
	}
	response, err := exchange[*packets.SubackPacket](c,
		&packets.SubscribePacket{MessageType: packets.Subscribe, Qos: 1, MessageID: c.nextID(), Topics: []string{filter}, Qoss: []byte{1}})
	if err == nil && !bytes.Equal(response.ReturnCodes, []byte{1}) {
		err = fmt.Errorf("the server responded with %v", response.ReturnCodes)
	}
	if err != nil {
		c.close()
		return nil, fmt.Errorf("%s cannot subscribe to %s: %w", id, filter, err)
	}
	return c, nil
}

func (c *mqttClient) nextID() uint16 {
	c.lastID = c.lastID%65535 + 1
	return c.lastID
}

func (c *mqttClient) publish(topic string, payload []byte) error {
	response, err := exchange[*packets.PubackPacket](c,
		&packets.PublishPacket{MessageType: packets.Publish, Qos: 1, MessageID: c.nextID(), TopicName: topic, Payload: payload})
	if err == nil && response.MessageID != c.lastID {
		return fmt.Errorf("the server acknowledged packet %d instead of %d", response.MessageID, c.lastID)
	}
	return err
}

func exchange[R packets.ControlPacket](c *mqttClient, request packets.ControlPacket) (response R, err error) {
	c.connection.SetDeadline(time.Now().Add(responseTimeout))
	request.Write(&c.out)
	packet, err := c.next()
	response, expected := packet.(R)
	if err == nil && !expected {
		err = fmt.Errorf("unexpected packet %v", packet)
	}
	return response, err
}

// next acknowledges messages until another packet arrives. It sends one write for all the messages of one read.
func (c *mqttClient) next() (packets.ControlPacket, error) {
	for {
		packet, err := packets.ReadPacket(c)
		message, isMessage := packet.(*packets.PublishPacket)
		if err != nil || !isMessage || c.receive == nil {
			return packet, err
		}
		if err := c.receive(message.TopicName, message.Payload); err != nil {
			return nil, permanent{err}
		}
		(&packets.PubackPacket{MessageType: packets.Puback, MessageID: message.MessageID}).Write(&c.out)
	}
}

// Read sends the pending packets before it blocks.
func (c *mqttClient) Read(target []byte) (int, error) {
	if c.in.Buffered() == 0 {
		if _, err := c.out.WriteTo(c.connection); err != nil {
			return 0, err
		}
	}
	return c.in.Read(target)
}

// listen receives messages until the connection fails or the context ends.
func (c *mqttClient) listen(ctx context.Context) error {
	defer context.AfterFunc(ctx, c.close)()
	c.connection.SetDeadline(time.Time{})
	packet, err := c.next()
	if err == nil {
		return permanent{fmt.Errorf("unexpected packet %v", packet)}
	}
	return err
}

// disconnect waits until the server has closed the connection.
func (c *mqttClient) disconnect() error {
	defer c.close()
	packets.NewControlPacket(packets.Disconnect).Write(&c.out)
	_, err := io.Copy(io.Discard, c)
	return err
}

func (c *mqttClient) close() { c.connection.Close() }
