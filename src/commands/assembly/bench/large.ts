// A program for `firedrill bench`: the same service with more packages, so that its boot loads as many files as a product's.
import './service.ts';
import { createRequire } from 'node:module';

for (const name of ['bullmq', 'nodemailer', 'hono', 'zod', 'yaml', 'light-my-request'])
  createRequire(import.meta.url)(name);
