// The JavaScript side of tests/schemas.sh: node orders.js BOOTSTRAP REGISTRY_URL DESCRIPTOR_SET
const assert = require('node:assert/strict');
const fs = require('node:fs');
const path = require('node:path');
const { create, createFileRegistry, fromBinary } = require('@bufbuild/protobuf');
const { FileDescriptorSetSchema } = require('@bufbuild/protobuf/wkt');
const { Kafka, Partitioners, logLevel } = require('kafkajs');

// The package's index would also load the SDKs that package.json omits.
const serde = Object.assign({}, ...['schemaregistry-client', 'serde/serde', 'serde/avro', 'serde/protobuf', 'serde/json']
  .map((name) => require(`@confluentinc/schemaregistry/dist/${name}`)));

const [bootstrap, url, descriptors] = process.argv.slice(2);
const kafka = new Kafka({ brokers: [bootstrap], logLevel: logLevel.ERROR });
const registry = new serde.SchemaRegistryClient({ baseURLs: [url] });
const Order = createFileRegistry(fromBinary(FileDescriptorSetSchema, fs.readFileSync(descriptors))).getMessage('shop.Order');
const formats = {
  avro: { Serializer: serde.AvroSerializer, Deserializer: serde.AvroDeserializer, file: 'order.avsc' },
  protobuf: { Serializer: serde.ProtobufSerializer, Deserializer: serde.ProtobufDeserializer },
  json: { Serializer: serde.JsonSerializer, Deserializer: serde.JsonDeserializer, file: 'order.json' },
};
const kinds = new Map(Object.keys(formats).flatMap((kind) =>
  [`orders-${kind}`, `${kind}.prefix-id`, `${kind}.header-guid`].map((topic) => [topic, kind])));

const order = (language) => ({ item: 'thé', count: 3, tags: { from: language } });

async function read() {
  const consumer = kafka.consumer({ groupId: 'javascript', maxWaitTimeInMs: 100 });
  await consumer.connect();
  await consumer.subscribe({ topics: [...kinds.keys()], fromBeginning: true });
  const records = new Map();
  await new Promise((resolve, reject) => {
    consumer.run({
      eachMessage: async ({ topic, message }) => {
        if (records.set(topic, message).size === kinds.size) resolve();
      },
    }).catch(reject);
  });
  await consumer.disconnect();
  for (const [topic, { value, headers }] of records) {
    const deserializer = new formats[kinds.get(topic)].Deserializer(registry, serde.SerdeType.VALUE, {});
    const { item, count, tags } = await deserializer.deserialize(topic, value, headers);
    assert.deepEqual({ item, count, tags: { ...tags } }, order('python'), topic);
  }
  console.log("ok: JavaScript read Python's records");
}

async function serialize(topic, kind, headers) {
  const { Serializer, file } = formats[kind];
  const config = topic.endsWith('header-guid') ? { schemaIdSerializer: serde.HeaderSchemaIdSerializer } : {};
  if (kind === 'protobuf') {
    const serializer = new Serializer(registry, serde.SerdeType.VALUE, { ...config, autoRegisterSchemas: true });
    serializer.registry.add(Order);
    return serializer.serialize(topic, create(Order, order('javascript')), headers);
  }
  // Automatic registration would infer a schema from the value.
  const schema = fs.readFileSync(path.join(__dirname, file), 'utf8');
  await registry.register(`${topic}-value`, { schemaType: kind.toUpperCase(), schema });
  return new Serializer(registry, serde.SerdeType.VALUE, { ...config, useLatestVersion: true }).serialize(topic, order('javascript'), headers);
}

async function write() {
  const producer = kafka.producer({ createPartitioner: Partitioners.DefaultPartitioner });
  await producer.connect();
  for (const [topic, kind] of kinds) {
    const headers = {};
    const value = await serialize(topic, kind, headers);
    assert.equal('__value_schema_id' in headers, topic.endsWith('header-guid'));
    await producer.send({ topic, messages: [{ partition: 0, value, headers }] });
  }
  await producer.disconnect();
  console.log('ok: JavaScript wrote all formats');
}

read().then(write);
