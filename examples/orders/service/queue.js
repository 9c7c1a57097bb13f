import { Queue } from 'bullmq';
import { Redis } from 'ioredis';

export const connection = new Redis(process.env.REDIS_URL, { maxRetriesPerRequest: null });
connection.on('error', (error) => console.error(`redis: ${error.message}`));

export const payments = new Queue('payments', {
  connection,
  defaultJobOptions: {
    attempts: 10,
    backoff: { type: 'fixed', delay: 1_000 },
    removeOnComplete: true,
    removeOnFail: true,
  },
});
payments.on('error', () => {});
