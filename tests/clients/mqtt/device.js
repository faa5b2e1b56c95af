// Checks MQTT.js with both versions over TCP and WebSocket, and reads the message that device.py has retained: node device.js PORT
const assert = require('node:assert/strict');
const { on } = require('node:events');
const { test } = require('node:test');
const mqtt = require('mqtt');

async function connect(t, protocol, options) {
  const client = await mqtt.connectAsync({ protocol, host: '127.0.0.1', port: Number(process.argv[2]), reconnectPeriod: 0, ...options }, undefined, false);
  t.after(() => client.endAsync(true));
  const messages = on(client, 'message');
  return { client, receive: async () => (await messages.next()).value[2] };
}

for (const protocolVersion of [4, 5]) {
  for (const protocol of ['mqtt', 'ws']) {
    test(`MQTT.js, version ${protocolVersion}, ${protocol}`, { timeout: 60_000 }, async (t) => {
      const name = `javascript/${protocolVersion}/${protocol}`;
      const watcher = await connect(t, protocol, { protocolVersion });
      await watcher.client.subscribeAsync([`${name}/#`, 'shared/+'], { qos: 2 });
      const retained = await watcher.receive();
      assert.deepEqual([retained.topic, `${retained.payload}`, retained.retain], ['shared/state', '21.5', true]);
      if (protocolVersion === 5) {
        assert.deepEqual(retained.properties.userProperties.unit, ['celsius', '°C']);
        assert.deepEqual([...retained.properties.correlationData], [0, 255]);
      }

      const device = await connect(t, protocol, { protocolVersion, will: { topic: `${name}/status`, payload: 'offline', qos: 1 } });
      const readings = Array.from({ length: 90 }, (_, i) => ({ payload: `${i}`, qos: Math.floor(i / 30) }));
      await Promise.all(readings.map(({ payload, qos }) => device.client.publishAsync(`${name}/reading`, payload, { qos })));
      for (const reading of readings) {
        const { payload, qos } = await watcher.receive();
        assert.deepEqual({ payload: `${payload}`, qos }, reading);
      }

      await device.client.endAsync(true);
      assert.equal(`${(await watcher.receive()).payload}`, 'offline');
    });
  }
}
