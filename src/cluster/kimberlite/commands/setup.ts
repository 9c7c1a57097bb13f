import { failed, type OperatorCommand, ok } from '../../../platform/host/command.ts';
import { type CommandUsage, command } from '../../../platform/host/flags.ts';
import type { KimberliteFleet } from '../fleet/fleet.ts';

type Command = OperatorCommand<KimberliteFleet>;

const BACKUP: CommandUsage = {
  command: 'setup-backup',
  about: 'Lets the nightly job copy the zones of a running replica into s3://backups. For `prepare` steps.',
  flags: [
    { name: 'name', kind: 'text', help: 'object in the bucket, such as latest', required: true },
    { name: 'replica-id', kind: 'integer', help: 'which replica is copied', required: true },
  ],
};

const GROWTH: CommandUsage = {
  command: 'setup-growth',
  about: 'Says what fills the data disk of a replica: log segments, or local backups. For `prepare` steps.',
  flags: [
    { name: 'kind', kind: 'text', help: 'log or backup', required: true },
    { name: 'replica-id', kind: 'integer', help: 'which replica', required: true },
    { name: 'cold-percent', kind: 'integer', help: 'share of the log segments that was written before 2025' },
  ],
};

const backup = command<KimberliteFleet>(BACKUP, (flags, ctx) => {
  const { fleet } = ctx;
  const host = fleet.hostOfReplica(flags.integer('replica-id') as number);
  if (host < 0) return failed(2, `${BACKUP.command}: no such replica\n`);
  const snapshot = fleet.takeBackup(flags.text('name') as string, host);
  return ok(`backed up to op ${snapshot.op}\n`);
});

const growth = command<KimberliteFleet>(GROWTH, (flags, ctx) => {
  const { fleet } = ctx;
  const host = fleet.hostOfReplica(flags.integer('replica-id') as number);
  if (host < 0) return failed(2, `${GROWTH.command}: no such replica\n`);
  fleet.fillKinds.set(host, flags.text('kind') === 'backup' ? 'backup' : 'log/segments');
  fleet.coldPercents.set(host, Math.min(100, flags.integer('cold-percent') ?? 0));
  return ok('noted\n');
});

/** Commands that set a scenario's scene; no runbook knows them. */
export const SETUP: readonly (readonly [string, Command])[] = [
  ['setup-backup', backup],
  ['setup-growth', growth],
];
