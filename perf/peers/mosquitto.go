package main

import (
	"fmt"
	"os"
	"path/filepath"
)

// mosquitto keeps all messages in memory. Its queues have no limit, because it drops messages beyond the default one.
type mosquitto struct{ mqttListeners }

func (m *mosquitto) configure(s *session, directories []string) ([]*process, error) {
	port, err := m.addListener(s)
	if err != nil {
		return nil, err
	}
	file := filepath.Join(directories[0], "mosquitto.conf")
	config := fmt.Sprintf("listener %d 127.0.0.1\n", port) +
		"allow_anonymous true\nconnection_messages false\nset_tcp_nodelay true\nmax_inflight_messages 0\nmax_queued_messages 0\n"
	if os.Getuid() == 0 {
		config += "user root\n" // A change of the user would cancel the signal that ends the server with this process.
	}
	return []*process{{directory: directories[0], readyText: " running", command: []string{"mosquitto", "-c", file}}},
		os.WriteFile(file, []byte(config), 0o600)
}

func (m *mosquitto) connect() error { return nil }

func (m *mosquitto) disconnect() {}
