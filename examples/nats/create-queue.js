import { jetstreamManager } from '@nats-io/jetstream';
import { connect, nanos } from '@nats-io/transport-node';

const connection = await connect({ servers: 'n1' });
const { streams, consumers } = await jetstreamManager(connection, { timeout: 1_000 });
await streams.add({ name: 'jobs', subjects: ['jobs'], storage: 'file', num_replicas: 3, retention: 'workqueue' });
await consumers.add('jobs', { durable_name: 'workers', ack_policy: 'explicit', ack_wait: nanos(2_000) });
await connection.close();
