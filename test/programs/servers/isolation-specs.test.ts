// @module-tag rare

// FIREDRILL_ISOLATION_SPECS names the folder src/test/isolation of PostgreSQL's source, in the version of the server.
import { readdirSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { expect, it } from 'vitest';
import { defineSystem, postgres, replay } from '../../../src/library/node.ts';
import { POSTGRES } from '../../../src/programs/servers/postgres/install.ts';
import { sharedServer, skipWithout } from '../../support/servers.ts';

skipWithout(POSTGRES);

const FOLDER = process.env['FIREDRILL_ISOLATION_SPECS'];
const db = sharedServer(postgres({ settings: { max_prepared_transactions: 10, shared_buffers: '16MB' } }));

function parse(text: string) {
  const tokens = (text.match(/#.*|\{[^}]*\}|"[^"]*"|[(),*]|[^\s(),*{#]+/g) ?? []).filter((token) => token[0] !== '#');
  const word = () => tokens.shift()!.replace(/^"|"$/g, '');
  const block = () => tokens.shift()!.replace(/^\{[ \t]*|[ \t]*\}$/g, '');
  const spec = { setups: [], teardown: undefined, sessions: [], permutations: [] };
  while (tokens.length > 0) {
    const [token, session, entry] = [tokens[0], spec.sessions.at(-1), spec.permutations.at(-1)?.at(-1)];
    const name = word();
    if (token === 'session') spec.sessions.push({ name: word(), steps: [] });
    else if (token === 'step') session.steps.push({ name: word(), sql: block() });
    else if (token === 'setup' && session === undefined) spec.setups.push(block());
    else if (token === 'setup' || token === 'teardown') (session ?? spec)[token] = block();
    else if (token === 'permutation') spec.permutations.push([]);
    else if (token !== '(') spec.permutations.at(-1).push({ name, markers: [] });
    else
      do entry.markers.push({ step: word(), ...(tokens[0] === 'notices' && word() && { count: Number(word()) }) });
      while (word() === ',');
  }
  const piles = spec.sessions.map(({ steps }) => steps.map(({ name }) => ({ name, markers: [] })));
  return spec.permutations.length > 0 ? spec : { ...spec, permutations: interleavings(piles) };
}

function interleavings(piles) {
  if (piles.every(({ length }) => length === 0)) return [[]];
  return piles.flatMap(([first, ...rest], at) =>
    first === undefined ? [] : interleavings(piles.with(at, rest)).map((tail) => [first, ...tail]),
  );
}

/** libpq adds this, and the server does not send it. */
const OF_LIBPQ = /server closed the connection unexpectedly\n.*\n.*/g;

const withoutLayout = (text: string): string[] =>
  text
    .replace(OF_LIBPQ, '')
    .split('\n')
    .map((line) => line.replace(/ *\| */g, '|').trim())
    .filter((line) => !/^([-+]*|Parsed test spec .*|unused step name: .*)$/.test(line));

const names = FOLDER === undefined ? [] : readdirSync(join(FOLDER, 'specs')).map((name) => basename(name, '.spec'));

it.skipIf(names.length > 0)("PostgreSQL's isolation specs", ({ skip }) => skip('FIREDRILL_ISOLATION_SPECS is not set'));

// The simulation has no parallel workers, which one spec needs.
it.each(names.filter((name) => name !== 'deadlock-parallel'))(
  '%s gives its expected output',
  { timeout: 1_800_000 },
  async (name) => {
    const SPEC = JSON.stringify({ name, ...parse(readFileSync(join(FOLDER!, 'specs', `${name}.spec`), 'utf8')) });
    const app = { entry: new URL('../../fixtures/postgres/isolation.mjs', import.meta.url), env: { SPEC } };
    const { logs } = await replay(defineSystem({ services: { db }, clients: { app }, faults: [] }), 1);
    const printed = withoutLayout(logs('app').join('\n'));
    const variants = readdirSync(join(FOLDER!, 'expected'))
      .filter((file) => file.replace(/(_\d)?\.out$/, '') === name)
      .map((file) => withoutLayout(readFileSync(join(FOLDER!, 'expected', file), 'utf8')));
    expect(printed).toEqual(variants.find((each) => each.join() === printed.join()) ?? variants[0]);
  },
);
