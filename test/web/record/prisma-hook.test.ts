import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { HOOK_VARIABLE } from '../../../src/web/record/events.ts';
import { folder, program } from '../../programs/node/programs.ts';

const HOOK = new URL('../../../src/web/record/hook/', import.meta.url);
const SCHEMA = `datasource db {
  provider = "postgresql"
  url = env("URL")
}
model User {
  id Int @id
  posts Post[]
  @@map("people")
}
model Post {
  id Int @id
}
model Secret {
  id Int @id
}`;

/** Records one request whose handler uses a mock of the native engine. The mock opens no socket. */
function recorded(url: string) {
  const logs = folder();
  const main = program(`
    class QueryEngine { async connect() {} async query() { return 'answer' } }
    process.dlopen = (module) => { module.exports = { QueryEngine, version() {} } };
    (await import('${HOOK}prisma.ts')).watchPrisma();
    const { begin, logRequest } = await import('${HOOK}requests.ts');
    const module = {};
    process.dlopen(module, 'libquery_engine.so.node');
    const engine = new module.exports.QueryEngine({ datamodel: ${JSON.stringify(SCHEMA)}, env: { URL: '${url}' } });
    await engine.connect().catch((error) => { console.log(error.message); process.exit() });
    const request = begin({ port: 1, method: 'POST', url: '/users', headers: [] });
    const data = { name: 'ann', posts: { create: {} } };
    console.log(await engine.query(JSON.stringify({ modelName: 'User', action: 'createOne', query: { arguments: { data } } })));
    logRequest(request, {});`);
  const env = { [HOOK_VARIABLE]: JSON.stringify({ folder: logs, pgDumps: [] }) };
  const printed = execFileSync(process.execPath, [main], { env, encoding: 'utf8' });
  const lines = readdirSync(logs).flatMap((name) => readFileSync(join(logs, name), 'utf8').trim().split('\n'));
  return { printed, events: lines.map((line) => JSON.parse(line)) };
}

it("takes the database, the writes and the tables from the requests to Prisma's native engine", () => {
  const { printed, events } = recorded('postgresql://shop:secret@127.0.0.1:1/store?schema=public');
  const of = (kind: string) => events.filter((event) => event.kind === kind);
  expect(printed).toBe('answer\n');
  expect(of('server')).toMatchObject([{ protocol: 'postgres', host: '127.0.0.1', port: 1 }]);
  expect(of('request')).toMatchObject([{ writes: ['INSERT people'], parameters: ['ann'] }]);
  const words = of('word').map(({ word }) => word);
  expect(['people', 'post', 'secret'].filter((table) => words.includes(table))).toEqual(['people', 'post']);
  // The dump is tried before the write. This test gives the hook no pg_dump.
  expect(of('problem')).toMatchObject([{ text: expect.stringContaining('the PostgreSQL database store') }]);
});

it('does not let that engine connect to another machine', () => {
  const { printed, events } = recorded('postgresql://shop@192.0.2.1/store');
  expect(printed).toContain('refuses 192.0.2.1:5432');
  expect(events).toEqual([{ kind: 'remote', host: '192.0.2.1', port: 5_432 }]);
});
