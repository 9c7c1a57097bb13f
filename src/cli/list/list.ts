import { listTable } from '../../report/list-table.ts';
import { plainTexts } from '../../report/plain-text.ts';
import type { Engine } from '../engine.ts';
import { EXIT } from '../exit-codes.ts';
import { type CommandOutput, columnsOf } from '../terminal/output.ts';

export interface ListOptions {
  readonly json: boolean;
}

/** Prints the scenarios. Drawn plans are none; the text says how to run them. */
export async function list({ json }: ListOptions, out: CommandOutput, engine: Pick<Engine, 'source'>): Promise<number> {
  const entries = (await engine.source())
    .list()
    .filter(({ variants, aside }) => !variants.includes('swarm') && aside !== true);
  if (json) {
    const rows = entries.map(({ id, system, title, severity, variants, covers, mttrUs, mustReach }) => ({
      id,
      system,
      title,
      severity,
      variants,
      covers,
      mttrUs,
      mustReach,
    }));
    out.stdout(`${JSON.stringify(rows, null, 2)}\n`);
  } else {
    out.stdout(
      `${listTable(plainTexts(entries), columnsOf(out))}\n\ndrawn plans: firedrill run swarm --seeds 1..100\n`,
    );
  }
  return EXIT.expected;
}
