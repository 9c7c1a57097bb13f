// How the team runs the service: its units, releases, alert rules and scripts.
const file = (path) => new URL(path, import.meta.url);
const production = { BUGS: '', METRICS: 'on', POOL_SIZE: '2' };

export const operations = {
  rules: file('./alerts.yml'),
  services: {
    db: { name: 'postgresql' },
    cache: { name: 'redis-server' },
    api: {
      name: 'orders-api',
      metrics: 3000,
      release: 'v1.4.0',
      releases: {
        'v1.4.0': { env: production },
        // This one expects a connection pooler that nobody has installed.
        'v1.5.0': { env: { ...production, DATABASE_URL: 'postgres://shop:secret@db:6432/shop' } },
      },
    },
    worker: { name: 'orders-worker', releases: { v1: { env: production } } },
  },
  env: { DATABASE_URL: 'postgres://shop:secret@db/shop' },
  files: { '/usr/local/bin/orders-rollback': file('./orders-rollback.sh') },
  stubs: { statuspage: 'echo "status page: $*"' },
  load: { shoppers: { entry: file('./shoppers.js'), env: { API_URL: 'http://api:3000' } } },
};
