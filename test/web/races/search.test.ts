// @module-tag rare

import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { explore, RunFailure } from '../../../src/library/node.ts';
import { POSTGRES } from '../../../src/programs/servers/postgres/install.ts';
import { REDIS } from '../../../src/programs/servers/redis/server.ts';
import { systemOf } from '../../fixtures/races/firedrill.config.ts';
import { firedrillIn } from '../../support/firedrill.ts';
import { skipWithout } from '../../support/servers.ts';
import { sweep } from '../../support/sweep.ts';

skipWithout(POSTGRES);

const options = { only: 'races', reports: false, corpus: false } as const;

const ROOT = join(import.meta.dirname, '../../..');
const fixture = (name: string) => join(ROOT, 'test/fixtures/races', name);

function projectFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'firedrill-races-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  symlinkSync(join(ROOT, 'node_modules'), join(folder, 'node_modules'));
  return folder;
}

async function failureOf(system, more = {}): Promise<RunFailure> {
  const error = await explore(system, { ...options, ...more }).catch((thrown) => thrown);
  if (error instanceof RunFailure) return error;
  throw error instanceof Error ? error : new Error('nothing was found');
}

const messageOf = ({ failures }: RunFailure, site: string) => failures.find(({ failure }) => failure === site)!.message;

describe('the search for races', { timeout: 900_000 }, () => {
  it('finds each mistake of the buggy service once, notes the mild ones, and replays them in a new process', async () => {
    const found = await failureOf(systemOf('buggy'), { reports: projectFolder() });
    expect(found.failures.map(({ failure }) => failure).sort()).toEqual([
      'POST /orders races on products',
      'POST /payments/1/refund races on POST bank.example/refunds',
      'POST /payments/1/refund repeats POST bank.example/refunds',
      'POST /posts/1/likes races on posts',
      'POST /seats/1 races on seats',
      'POST /transfers is left half done',
      'POST /users races on users',
      'POST /visits dies of a race',
      'POST /visits is left half done',
    ]);
    const notes = found.races!.notes.map(({ grade, text }) => `${grade}: ${text}`).join('\n');
    expect(notes).toMatch(/^error: two PUT \/tags\/news at once .* fails with 500/m);
    expect(notes).toMatch(/^answers: two DELETE \/tags\/news at once/m);
    expect(notes).toMatch(/^mended: .*PUT \/posts\/1 is half done until the client retries/m);
    expect(found.races!.leftOut).toEqual([]);

    const users = messageOf(found, 'POST /users races on users');
    expect(users).toContain('Two POST /users at once leave 2 rows in users with name = "ann"');
    expect(users).toMatch(
      /at once +A then B +B then A\n +A: POST \/users +200 +200 +409\n +B: POST \/users +200 +409 +200/,
    );
    expect(
      [...users.matchAll(/ s {2}([AB]) +(\w+) .*\[buggy\.js:(\d+)\]/g)].map((each) => each.slice(1).join(' ')),
    ).toEqual(['A SELECT 15', 'B SELECT 15', 'B INSERT 16', 'A INSERT 16']);
    expect(users).toContain('add a unique index on users (name)');
    expect(messageOf(found, 'POST /posts/1/likes races on posts')).toMatch(
      /posts\.likes \(id=1\) = 1 instead of 2.*one update both check and change/s,
    );
    expect(messageOf(found, 'POST /transfers is left half done')).toContain('into one transaction');
    expect(messageOf(found, 'POST /payments/1/refund repeats POST bank.example/refunds')).toContain('idempotency key');
    // A test runner may show only the error.
    expect(found.message).toContain(users);

    // The sample has a race, a death, a repeated call and a request that is left half done.
    const sample = found.failures.filter(({ failure }) => /users|dies|repeats|transfers/.test(failure));
    for (const { bundle } of sweep(sample, found.failures)) {
      const { code, out } = firedrillIn(ROOT, 'replay', bundle!, '--config', fixture('firedrill.config.ts'));
      expect([code, out]).toEqual([
        1,
        expect.stringContaining(JSON.parse(readFileSync(bundle!, 'utf8')).expected.hash),
      ]);
    }
  });

  it('has only notes for imperfections that teams accept, and none for what is ignored', async () => {
    const { races } = await explore(systemOf('tolerant', { races: { ignore: ['items.place', 'nowhere'] } }), options);
    expect(
      races!.notes
        .map(({ grade, text }) => `${grade}: ${(/\((.*)\)$/.exec(text) ?? /(POST \S+)/.exec(text))![1]}`)
        .sort(),
    ).toEqual([
      'mended: POST /exports',
      'unseen: attempts only records what has happened',
      'unseen: the service also goes on when POST mail.example/messages fails',
    ]);
    expect(races).toMatchObject({ notCompared: ['tickets.agent'], unknownIgnores: ['nowhere'], leftOut: [] });
  });

  it('finds nothing in a correct shop, and holds every request where it meant to', async () => {
    const { races } = await explore(systemOf('control'), options);
    expect(races).toMatchObject({ writes: 12, findings: [], notes: [], leftOut: [] });
    expect(races!.interleavings).toBeGreaterThan(200);
    expect(races!.interruptions).toBeGreaterThan(60);
    expect(races!.exercised[0]).toMatch(/^Work: \d+ requests to 7 routes/);
  });

  it('bears with the habits of large products, and names the lines of a service that is a package', async () => {
    const folder = projectFolder();
    mkdirSync(join(folder, 'lib/node_modules/product'), { recursive: true });
    cpSync(fixture('product.js'), join(folder, 'lib/node_modules/product/index.mjs'));
    const entry = join(folder, 'lib/main.mjs');
    writeFileSync(entry, `import 'product/index.mjs';`);
    const found = await failureOf(systemOf('product', { api: { entry }, root: folder }));
    expect(found.failures.map(({ failure }) => failure).sort()).toEqual([
      'POST /digests races on digests',
      'POST /members races on members',
      'POST /shifts races on shifts',
      'the background work of POST /exports is left half done',
    ]);
    expect(messageOf(found, 'POST /members races on members')).toMatch(
      /SELECT 0 +\[\S*product\/index\.mjs:28\].*a unique index on members \(email\)/s,
    );
    expect(messageOf(found, 'POST /shifts races on shifts')).toMatch(
      /although one COMMIT has failed.*await the COMMIT/s,
    );
    const notes = found.races!.notes.map(({ grade, text }) => `${grade}: ${text}`).join('\n');
    expect(notes).toMatch(/^unseen: .*POST \/signups .*sessions holds a login that the client never got/m);
    expect(notes).toMatch(/^delayed: .*POST \/reports .*within 11 minutes/m);
    // The request that creates a table would be left out if the table stayed.
    expect(found.races).toMatchObject({ writes: 9, leftOut: [] });
  });

  describe('with Redis and mail', () => {
    skipWithout(REDIS);

    it('compares keys, mail, tokens and reads, and gets past a lock in memory with two instances', async () => {
      const found = await failureOf(systemOf('mixed', { api: { instances: 2 } }));
      expect(found.failures.map(({ failure }) => failure).sort()).toEqual([
        'GET /price races on price',
        'POST /invite races on mail',
        'POST /names races on names',
        'POST /notes races on notes',
        'POST /points races on points',
        'POST /refresh races on tokens',
        'POST /tickets races on shows',
      ]);
      expect(messageOf(found, 'POST /tickets races on shows')).toContain('Two POST /tickets at once on two instances');
      expect(messageOf(found, 'GET /price races on price')).toContain(
        'the answer to GET /price has cents = 100 instead of 120',
      );
      expect(found.races!.notes.map(({ text }) => text).join()).toMatch(
        /pages\.views .*the journey's reads return the same/,
      );
      expect(found.races!.notCompared).toEqual(['pages.elapsed', 'snapshots']);
    });
  });
});
