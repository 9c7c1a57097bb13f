/** A journey's own starting data. It goes into a server when that first starts, before any program can reach it. */
import { InputError } from '../../../plan/input/diagnostics.ts';
import { isUserError, UserError } from '../../../plan/user-error.ts';
import type { ServerProcess } from '../../../programs/servers/server.ts';
import { storeNamed } from '../../../programs/servers/stores.ts';
import type { PlacedServer } from '../../../system/run/servers.ts';
import type { Journey, Setup } from './journey.ts';

/** As redis-cli reads a line: in double quotes with escapes, in single quotes, or bare. */
const WORD = /"((?:[^"\\]|\\.)*)"|'((?:[^'\\]|\\.)*)'|(\S+)/g;
const ESCAPES: Readonly<Record<string, string>> = { n: '\n', r: '\r', t: '\t' };

const hostOf = ({ host }: Setup): string => host.replace(/\/.*/, '');

export function checkSetups({ file, setups }: Journey, servers: readonly PlacedServer[]): void {
  const stores = servers.filter(({ definedBy }) => storeNamed(definedBy) !== undefined);
  const names = stores.map(({ name }) => name);
  const kinds = [...new Set(['postgres', 'redis', ...stores.map(({ definedBy }) => definedBy)])].join('() or ');
  const remedy = names.length === 0 ? 'add one to the services' : `name one of ${names.join(', ')}`;
  const errors = setups
    .filter((setup) => !names.includes(hostOf(setup)))
    .map(({ line, host }) => ({ line, problem: `${host} is not a ${kinds}() host` }));
  if (errors.length > 0) throw new InputError(errors.map((each) => ({ ...each, file, column: 1, path: '', remedy })));
}

export const setupsFor = ({ setups }: Journey, host: string): Setup[] => setups.filter((each) => hostOf(each) === host);

export function load(server: ServerProcess, { host, name, text }: Setup): void {
  if (server.load !== undefined) {
    server.load({ name, text }, host.split('/')[1]);
    return;
  }
  for (const [index, line] of text.split(/\r?\n/).entries()) {
    if (/^\s*(#|$)/.test(line)) continue;
    try {
      server.query(...wordsOf(line));
    } catch (error) {
      if (!isUserError(error)) throw error;
      const problem = error.message.split('\n')[0]!.replace(/^command\(\): /, '');
      throw new UserError(`${name}:${index + 1}: ${problem}`, 'correct the command');
    }
  }
}

function wordsOf(line: string): string[] {
  return [...line.matchAll(WORD)].map(
    ([, double, single, bare]) =>
      bare ?? single?.replaceAll("\\'", "'") ?? double!.replace(/\\(.)/g, (_, letter) => ESCAPES[letter] ?? letter),
  );
}
