// kafkajs: node kafkajs.js HOST:PORT write|list|read partitions|topics COUNT
const { Kafka, logLevel } = require('kafkajs')

const [boot, action, kind, number] = process.argv.slice(2)
const count = Number(number)
const wide = kind === 'partitions'
const records = 100
const prefix = 'many-' + count
const kafka = new Kafka({ clientId: 'many', brokers: [boot], logLevel: logLevel.ERROR })

const write = async () => {
  const producer = kafka.producer()
  await producer.connect()
  const indexes = Array.from({ length: records }, (_, i) => i * Math.floor(count / records))
  const topicMessages = wide
    ? [{ topic: prefix, messages: indexes.map(partition => ({ partition, value: 'value' })) }]
    : indexes.map(at => ({ topic: prefix + '-' + at, messages: [{ partition: 0, value: 'value' }] }))
  await producer.sendBatch({ topicMessages })
}

const list = async () => {
  const admin = kafka.admin()
  await admin.connect()
  const found = wide
    ? (await admin.fetchTopicMetadata({ topics: [prefix] })).topics[0].partitions.length
    : (await admin.listTopics()).filter(name => name.startsWith(prefix + '-')).length
  if (found !== count) throw new Error('found ' + found)
}

const read = async () => {
  const consumer = kafka.consumer({ groupId: 'many-' + Date.now() })
  await consumer.connect()
  await consumer.subscribe({ topics: [wide ? prefix : new RegExp('^' + prefix + '-.*')], fromBeginning: true })
  let left = records
  await new Promise((resolve, reject) => {
    consumer.on(consumer.events.CRASH, e => reject(e.payload.error))
    consumer.run({ eachMessage: async () => { if (--left === 0) resolve() } }).catch(reject)
  })
}

const run = { write, list, read }[action]
run().then(() => process.exit(0), e => { console.error(String(e)); process.exit(1) })
