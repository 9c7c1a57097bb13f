import { createServer } from 'node:net';
import { Aedes } from 'aedes';

const broker = await Aedes.createBroker();
broker.on('publish', ({ topic, payload }) => topic === 'numbers' && console.log(String(payload)));
createServer(broker.handle).listen(1883);
