// Prints the first message of a topic. Its arguments are the broker and the topic.
const { Kafka, logLevel } = require('kafkajs');

const [broker, topic] = process.argv.slice(2);
const consumer = new Kafka({ brokers: [broker], logLevel: logLevel.NOTHING }).consumer({ groupId: `node-${topic}` });
consumer.on(consumer.events.CRASH, ({ payload }) => {
  console.error(payload.error.message);
  process.exit(1);
});

async function read() {
  await consumer.subscribe({ topic, fromBeginning: true });
  const printAndExit = ({ message }) => new Promise(() => process.stdout.write(message.value, () => process.exit(0)));
  await consumer.run({ eachMessage: printAndExit });
}

read();
