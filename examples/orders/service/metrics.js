import { Counter, Gauge, register } from 'prom-client';
import { pool } from './db.js';

const requests = new Counter({ name: 'orders_http_requests_total', help: 'Answered requests', labelNames: ['status'] });

new Gauge({ name: 'orders_db_pool_size', help: 'Connections that the pool may open' }).set(pool.options.max);
new Gauge({
  name: 'orders_db_pool_in_use',
  help: 'Connections that requests hold',
  collect() {
    this.set(pool.totalCount - pool.idleCount);
  },
});

export function serveMetrics(app) {
  app.get('/metrics', async (_request, response) => response.type(register.contentType).send(await register.metrics()));
  app.use((_request, response, next) => {
    response.on('finish', () => requests.inc({ status: response.statusCode }));
    next();
  });
}
