/** Compares a journey in the simulation with its recording. Each request must get its status, and each write must change data. */

import { stripVTControlCharacters } from 'node:util';
import type { Table } from '../../programs/servers/data.ts';
import { earlyEndOf } from '../races/journeys/failure.ts';
import type { Played } from '../races/journeys/journey.ts';
import type { JourneyRun } from '../races/journeys/run.ts';
import type { JourneySubject } from '../races/journeys/subject.ts';
import type { Block } from './blocks.ts';
import type { Exchange } from './recording.ts';

export interface Verdict {
  /** The requests that did not go as recorded, each with the reason. */
  readonly failed: Map<Exchange, string>;
  /** The requests that changed a row or a key. */
  readonly changing: Set<Exchange>;
}

export const CHANGES_NOTHING = 'it succeeds in the simulation, but changes no data';

const ERROR_LINE = /^(?!\s+at ).*(error|exception|ECONN|ENOTFOUND|EAI_AGAIN)/i;
const SHOWN_LENGTH_MAX = 240;

export const shown = (text: string): string =>
  stripVTControlCharacters(text)
    .replace(/<[^>]+>/g, '')
    .replace(/\s+/g, ' ')
    .trim()
    .slice(0, SHOWN_LENGTH_MAX);

function tablesOf(subject: JourneySubject): Map<string, Table> {
  const tables = new Map<string, Table>();
  subject.realServers.withData((data, server) => {
    for (const [name, table] of data.read()) if (table.rows.length > 0) tables.set(`${server.name} ${name}`, table);
  });
  return tables;
}

function differ(before: ReadonlyMap<string, Table>, after: ReadonlyMap<string, Table>): boolean {
  const textOf = (table: Table | undefined) =>
    table?.rows
      .map(({ id, text }) => id + text)
      .sort()
      .join('\n');
  return (
    before.size !== after.size ||
    [...after].some(([name, table]) => table !== before.get(name) && textOf(table) !== textOf(before.get(name)))
  );
}

export function play(
  run: JourneyRun,
  subject: JourneySubject,
  blocks: readonly Block[],
  api: string,
  verdict: Verdict,
): void {
  const { evidence } = subject;
  const logs = (): string[] => evidence.logs(evidence.machine(api).id);
  const player = run.player(0);
  run.awaitServices();
  let owner = blocks[0]!.exchange!;
  for (const [at, block] of blocks.entries()) {
    owner = block.exchange ?? owner;
    const isWatched = block.exchange?.isWrite === true && run.engine.running;
    const [before, printed] = [isWatched ? tablesOf(subject) : undefined, logs().length];
    const [played] = run.engine.running ? run.play(player, at, at + 1) : [];
    if (evidence.mistake !== null) throw evidence.mistake;
    let reason = run.engine.running
      ? reasonOf(played!, block, logs().slice(printed))
      : `the run ends with ${shown(earlyEndOf(subject))}`;
    if (reason === undefined && before !== undefined) {
      if (differ(before, tablesOf(subject))) verdict.changing.add(owner);
      // A login stays for the sake of its answer.
      else if (block.name === undefined) reason = CHANGES_NOTHING;
    }
    if (reason !== undefined && !verdict.failed.has(owner)) verdict.failed.set(owner, reason);
  }
}

function reasonOf(
  { isExpected, request, response }: Played,
  block: Block,
  printed: readonly string[],
): string | undefined {
  if (isExpected) return undefined;
  if (block.exchange === undefined) return 'its mail does not arrive';
  if (request === undefined) return 'it needs a value that an earlier answer lacks';
  const { status, error, body } = response;
  const what = status === 0 ? `it gets no answer (${error})` : `it is answered with ${status}, not ${block.status}`;
  const details = shown(
    (status === 0 || status >= 500 ? printed.find((line) => ERROR_LINE.test(line)) : undefined) ?? body,
  );
  return details === '' ? what : `${what}: ${details}`;
}
