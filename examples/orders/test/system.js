import { defineSystem, postgres, redis } from 'firedrill/node';

const file = (path) => new URL(path, import.meta.url);
const customer = (name) => ({ entry: file('./customer.js'), args: [name], env: { API_URL: 'http://api:3000' } });

/** `bugs` is a list out of stock, charge and jobs, with commas. `more` overrides keys of the definition. */
export function orders(bugs, more = {}) {
  const env = {
    BUGS: bugs,
    DATABASE_URL: 'postgres://shop:secret@db/shop',
    REDIS_URL: 'redis://cache',
    STRIPE_KEY: 'test',
  };
  return defineSystem({
    name: 'orders',
    services: {
      db: postgres({ setup: file('../service/schema.sql') }),
      cache: redis({ persist: 'always', config: { maxmemory: '8mb' } }),
      api: { entry: file('../service/api.js'), env },
      worker: { entry: file('../service/worker.js'), env },
    },
    outside: { 'api.stripe.com': file('./stripe.js') },
    clients: { ann: customer('ann'), bob: customer('bob') },
    atEnd({ sql, requests, fail }) {
      const placed = sql('db', 'SELECT id FROM orders ORDER BY id');
      const [{ stock, delivered }] = sql('db', 'SELECT stock, delivered FROM products');
      if (stock + placed.length !== delivered) fail('the stock is wrong', { stock, orders: placed.length });

      const answers = requests('api.stripe.com').flatMap(({ response }) =>
        response ? [JSON.parse(response.body)] : [],
      );
      for (const { id: order } of placed) {
        const charges = new Set(answers.filter(({ description }) => description === order).map(({ id }) => id));
        if (charges.size > 1) fail('an order is charged twice', { order, charges: [...charges] });
        if (charges.size === 0) fail('an order is never charged', { order });
      }
    },
    ...more,
  });
}
