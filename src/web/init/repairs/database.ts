/** Repairs of the schema and the first rows. */
import { endedInTime, offline, rolesFrom } from '../companions.ts';
import type { Change } from '../setup.ts';
import { nameOfMigration } from '../stores.ts';
import { complaintOf, hasWrite, lacksRows, missingPrerequisites, type Situation } from '../symptoms.ts';
import { outsideHostOf } from './connections.ts';

export const prerequisites = ({ setup, boot }: Situation): Change[] =>
  (setup.servers.postgres === undefined ? [] : missingPrerequisites(boot)).map((statement) => ({
    text: `The database first gets ${statement}, because the project needs it.`,
    advice: `The database needs ${statement}. Put that first in the \`setup\` of postgres().`,
    apply: (now) => ({ ...now, prerequisites: [...now.prerequisites, statement] }),
  }));

export function migrationChanges({ setup: { migrations }, boot }: Omit<Situation, 'answers'>): Change[] {
  const last = migrations.at(-1);
  if (last === undefined) return [];
  if (boot.reached === 'no answer' && /\b(relation|type|constraint|column) .* already exists/.test(complaintOf(boot)))
    return [
      {
        text: `${nameOfMigration(migrations[0]!)} is left out, because the service creates its tables itself.`,
        apply: (now) => ({ ...now, migrations: [] }),
      },
    ];
  if (boot.reached !== 'no schema' || 'sql' in last || last.generated) return [];
  const host = outsideHostOf(boot);
  if (host !== undefined)
    return [
      {
        text: `${nameOfMigration(last)} calls ${host}, and does not find that host.`,
        apply: (now) => ({ ...now, migrations: now.migrations.with(-1, offline(last, host)) }),
      },
    ];
  if (boot.diagnosis?.code !== 'never-ends') return [];
  return [
    {
      text: `${nameOfMigration(last)} is ended after a while, because it leaves its connection open.`,
      apply: (now) => ({ ...now, migrations: now.migrations.with(-1, endedInTime(last)) }),
    },
  ];
}

export function seedRows({ setup: { migrations }, boot, answers: { seed } }: Situation): Change[] {
  // SQL files are loaded before any program runs.
  const maySeed = seed !== undefined && migrations.length === 1 && ('entry' in seed || 'sql' in migrations[0]!);
  if (!maySeed || boot.reached !== 'answers' || (hasWrite(boot) && !lacksRows(boot))) return [];
  const text = `The database gets its first rows from ${nameOfMigration(seed)}.`;
  return [{ text, apply: (now) => ({ ...now, migrations: [...now.migrations, seed] }) }];
}

export function madeUpRoles({ setup, boot, answers: { own } }: Situation): Change[] {
  const roles = boot.tables?.missingRoles;
  if (roles === undefined || setup.migrations.length === 0) return [];
  if (own.uses(...(roles.isMysql ? ['mysql2', 'mysql'] : ['pg'])) === undefined) return [];
  const text = 'The empty table of roles gets made-up rows, because requests fail without them.';
  return [{ text, apply: (now) => ({ ...now, migrations: [...now.migrations, rolesFrom(own, roles)] }) }];
}
