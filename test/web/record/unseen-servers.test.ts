import { expect, it } from 'vitest';
import { type Changes, changedConfig } from '../../../src/web/record/config-changes.ts';

const CONFIG = `import { defineSystem, smtp } from 'firedrill/node';
const env = { SMTP_HOST: 'mail' };
export default defineSystem({ services: { mail: smtp(), api: { entry: '', env } } });`;

it.each([
  [undefined, "SMTP_HOST: 'mail'"],
  [{ host: 'localhost', port: 2_525 }, "SMTP_HOST: 'localhost'"],
])('takes the address of a mail server from the tests only if they used it: %j', (smtp, line) => {
  const changes = {
    service: { smtp, outside: [], envFiles: [] },
    material: { env: { SMTP_HOST: 'localhost' }, args: [], journeys: [], schema: '' },
    hosts: { api: 'api', smtp: 'mail', redis: 'cache', mongodb: 'mongo' },
    entry: 'server.js',
    startTime: '',
    guessed: {},
    otherJourneys: [],
  };
  expect(changedConfig(CONFIG, changes as unknown as Changes)).toContain(line);
});
