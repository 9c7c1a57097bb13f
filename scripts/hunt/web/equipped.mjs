// A service with the usual equipment: settings, tokens, logs, metrics, uploads, compression.
import 'dotenv/config';
import compression from 'compression';
import express from 'express';
import { jwtVerify } from 'jose';
import multer from 'multer';
import pino from 'pino';
import metrics from 'prom-client';
import winston from 'winston';

const logs = [
  pino(),
  winston.createLogger({
    transports: [new winston.transports.Console(), new winston.transports.File({ filename: 'log' })],
  }),
];
metrics.collectDefaultMetrics();
express()
  .use(compression({ threshold: 0 }))
  .use(async (request, response, next) => {
    const { payload } = await jwtVerify(request.get('authorization'), Buffer.from(process.env.SECRET));
    for (const log of logs) log.info(`${request.url}, ${(await metrics.register.getMetricsAsJSON()).length} metrics`);
    response.set('x-seen', payload.seen);
    next();
  })
  .post('/double', multer().single('n'), (request, response) => response.json({ n: 2 * String(request.file.buffer) }))
  .listen(80);
