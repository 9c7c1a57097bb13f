/** `gate --strength`. It gives no verdict, and leaves an attestation in its folder alone. */

import type { CampaignEngine } from '../../campaign/workers/engine.ts';
import { during } from '../../campaign/workers/tasks.ts';
import type { Judging } from '../../commands/gate/judgement.ts';
import { emptyRecords } from '../../commands/gate/records.ts';
import { RunStream } from '../../commands/gate/stream.ts';
import { type SiteStrength, Strength } from '../../commands/gate/strength.ts';
import { addedSystems } from '../../engine/systems/known.ts';
import { EXIT } from '../../plan/exit-codes.ts';
import { WHOLE } from '../../plan/shard.ts';
import { UserError } from '../../plan/user-error.ts';
import { countText } from '../../report/explain/words.ts';
import type { TextOutput } from '../../report/text-output.ts';

interface StrengthReport {
  readonly version: 1;
  readonly sites: SiteStrength[];
  readonly ownFailures: string[];
  lost: number;
}

function outcomeText({ failure, runs, reached }: SiteStrength): string {
  return failure === null
    ? `no failure in ${countText(runs, 'run')}, of which ${reached} called it`
    : `run ${runs} failed: ${failure}`;
}

function reportLines({ sites, ownFailures, lost }: StrengthReport): string[] {
  const noticed = sites.filter(({ failure }) => failure !== null);
  const unnoticed = sites.filter(({ failure }) => failure === null);
  return [
    sites.length === 0
      ? 'No scenario and no run with random faults has synced a file, so there is no sync to turn off. Upgrades are left out.'
      : `The policy's runs noticed the loss of ${noticed.length} of ${countText(sites.length, 'sync')}, each turned off by itself.`,
    ...[...noticed, ...unnoticed].flatMap((each) => [
      `${each.system}: ${each.site}`,
      `  ${outcomeText(each)}`,
      ...(each.replay === undefined ? [] : [`  ${each.replay}`]),
    ]),
    ...(unnoticed.length > 0
      ? [
          'Where no failure came, the sync may be redundant, or these runs may miss its loss. This report cannot tell which.',
        ]
      : []),
    ...ownFailures.map((failure) => `The unchanged release fails with ${failure}, so that failure counts for no sync.`),
    ...(lost > 0 ? [`${countText(lost, 'run')} crashed or hung, and could notice nothing.`] : []),
  ];
}

export async function tellStrength(
  { work, builds, context }: Judging,
  workers: CampaignEngine,
  json: boolean,
  out: TextOutput,
): Promise<number> {
  const systems = addedSystems().filter(({ id, scope }) => work.systems.has(id) && scope !== undefined);
  if (systems.length === 0)
    throw new UserError(
      `--strength turns off the syncs of your programs, and ${work.cited.file} runs none`,
      'name your system with --config; for a model, use firedrill mutants',
    );
  const records = emptyRecords(WHOLE, '', false);
  const stream = new RunStream({
    durability: work.policy.durability,
    engine: workers,
    records,
    builds,
    acceptedFailures: [],
    onFailure() {},
    onRun() {},
  });
  const report: StrengthReport = { version: 1, sites: [], ownFailures: [], lost: 0 };
  for (const system of systems) {
    const strength = new Strength(work, stream, system);
    out.stderr(`gate: running the policy on the unchanged ${system.id}, to find its syncs\n`);
    const sites = await strength.sites();
    out.stderr(`gate: ${system.id} syncs at ${countText(sites.length, 'site')}, and each can take as long as a gate\n`);
    const trying = (advance: () => void) =>
      sites.map(async (site) => {
        const row = await strength.of(site, context);
        advance();
        out.stderr(`gate: ${site}: ${outcomeText(row)}\n`);
        return row;
      });
    report.sites.push(
      ...(await during('leaving out each sync', { total: sites.length }, (advance) => Promise.all(trying(advance)))),
    );
    report.ownFailures.push(...[...strength.ownFailures].sort());
    report.lost += strength.lost;
  }
  out.stdout(`${json ? JSON.stringify(report, null, 2) : reportLines(report).join('\n')}\n`);
  if (report.lost > 0) return EXIT.internal;
  if (report.ownFailures.length > 0) return EXIT.unexpected;
  return report.sites.length === 0 ? EXIT.inconclusive : EXIT.expected;
}
