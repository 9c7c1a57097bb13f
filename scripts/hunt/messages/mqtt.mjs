// QoS 2 in a lasting session: exactly once, from the publisher through the broker to a subscriber.
import { setTimeout as sleep } from 'node:timers/promises';
import { always } from 'firedrill/node';
import mqtt from 'mqtt';

const connect = (clientId) =>
  mqtt
    .connect('mqtt://web', { clientId, clean: false, keepalive: 1, reconnectPeriod: 200, connectTimeout: 1000 })
    .on('error', () => {});
const [publisher, subscriber] = ['publisher', 'subscriber'].map(connect);
const heard = [];
subscriber.on('message', (_, payload) => heard.push(Number(payload)));
while (!(await subscriber.subscribeAsync({ numbers: { qos: 2 }, resubscribe: true }).catch(() => null)))
  await sleep(200);
for (let n = 1; n <= 5; n++) {
  await publisher.publishAsync('numbers', `${n}`, { qos: 2 });
  console.log(n);
}
for (let waits = 0; new Set(heard).size < 5 && waits < 280; waits++) await sleep(waits);
always('none is missing', new Set(heard).size === 5, heard);
always('none comes twice', heard.length === 5, heard);
process.exit();
