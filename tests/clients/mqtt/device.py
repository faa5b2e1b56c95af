"""Checks paho-mqtt with both versions over TCP and WebSocket, and leaves messages for device.js: device.py PORT"""

import queue
import sys
from contextlib import contextmanager

from paho.mqtt import client as mqtt
from paho.mqtt.packettypes import PacketTypes
from paho.mqtt.properties import Properties

PORT = int(sys.argv[1])
TIMEOUT = 60


class Device:
    def __init__(self, name, version, transport):
        options = {} if version == mqtt.MQTTv5 else {"clean_session": False}
        self.client = mqtt.Client(mqtt.CallbackAPIVersion.VERSION2, name, protocol=version, transport=transport, **options)
        self.responses, self.messages = queue.Queue(), queue.Queue()
        self.client.on_connect = lambda _client, _data, flags, code, _properties: self.responses.put((code, flags.session_present))
        self.client.on_subscribe = lambda _client, _data, _id, codes, _properties: self.responses.put(codes)
        self.client.on_message = lambda _client, _data, message: self.messages.put(message)

    @contextmanager
    def online(self, resumed):
        options = {}
        if self.client.protocol == mqtt.MQTTv5:
            options = {"clean_start": False, "properties": Properties(PacketTypes.CONNECT)}
            options["properties"].SessionExpiryInterval = 600
        self.client.connect("127.0.0.1", PORT, **options)
        self.client.loop_start()
        assert self.responses.get(timeout=TIMEOUT) == (0, resumed)
        yield self
        self.client.disconnect()
        self.client.loop_stop()

    def subscribe(self, name):
        self.client.subscribe(name, 2)
        assert self.responses.get(timeout=TIMEOUT) == [2]

    def publish(self, name, payload, qos=1, **options):
        sent = self.client.publish(name, payload, qos, **options)
        sent.wait_for_publish(TIMEOUT)
        assert sent.is_published()

    def receive(self):
        message = self.messages.get(timeout=TIMEOUT)
        return message.topic, message.payload, message.qos


with Device("operator", mqtt.MQTTv5, "tcp").online(resumed=False) as operator:
    for version in mqtt.MQTTv311, mqtt.MQTTv5:
        for transport in "tcp", "websockets":
            name = f"python/{version.name}/{transport}"
            device = Device(name, version, transport)
            with device.online(resumed=False):
                device.subscribe(f"{name}/#")
            operator.publish(f"{name}/command", b"restart", 2)
            with device.online(resumed=True):
                assert device.receive() == (f"{name}/command", b"restart", 2)
                for qos in range(3):
                    device.publish(f"{name}/reading", bytes(range(256)) * 400, qos)
                    assert device.receive() == (f"{name}/reading", bytes(range(256)) * 400, qos)
            print(f"ok: paho-mqtt, {version.name}, {transport}")

    properties = Properties(PacketTypes.PUBLISH)
    properties.UserProperty = [("unit", "celsius"), ("unit", "°C")]
    properties.CorrelationData = b"\x00\xff"
    operator.publish("shared/state", "21.5", retain=True, properties=properties)
