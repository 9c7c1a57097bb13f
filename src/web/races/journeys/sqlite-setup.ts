import { posix } from 'node:path';
import { InputError } from '../../../plan/input/diagnostics.ts';
import { HOME } from '../../../programs/kernel/calls.ts';
import { partsOf } from '../../../system/definition/hosts.ts';
import type { SystemDefinition } from '../../../system/definition/programs.ts';
import type { Compiled } from '../../../system/programs/compiled.ts';
import { runScripts } from '../../sqlite/prepare.ts';
import type { Journey } from './journey.ts';

/** The hosts with the data of a journey's `@setup` lines for SQLite, and the journey without these lines. */
export function withJourneyData(
  hosts: readonly (readonly Compiled[])[],
  journey: Journey,
  definition: SystemDefinition,
): [hosts: typeof hosts, journey: Journey] {
  const names = partsOf(definition).map(([name]) => name);
  const own = journey.setups.filter(({ host }) => hosts[names.indexOf(host.split('/')[0]!)]?.length);
  if (own.length === 0) return [hosts, journey];
  const changed = [...hosts];
  for (const { host, name, text, line } of own) {
    const [service = '', ...named] = host.split('/');
    const [first, ...others] = changed[names.indexOf(service)]!;
    const file = named.length > 0 ? named.join('/') : first!.sqlite?.file;
    if (file === undefined) {
      const problem = `${service} is not a postgres() or redis() host, and names no SQLite database`;
      const remedy = `name a server, or the file of a SQLite database as in ${service}/data/app.db`;
      throw new InputError([{ file: journey.file, line, column: 1, path: '', problem, remedy }]);
    }
    const files = new Map(first!.databases);
    runScripts(files, posix.resolve(HOME, file), [{ name, text }], first!, definition);
    changed[names.indexOf(service)] = [{ ...first!, databases: [...files] }, ...others];
  }
  return [changed, { ...journey, setups: journey.setups.filter((each) => !own.includes(each)) }];
}
