/** `fuzz --coverage`: what the workers counted in the user's files, as lcov and as a list of unreached error handlers. */
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, relative } from 'node:path';
import type { Counts } from '../../campaign/code-coverage/collector.ts';
import { makeFolder, writeWhole } from '../../plan/input/write-file.ts';
import { systemReason, UserError } from '../../plan/user-error.ts';

export interface CodeCoverage {
  readonly lcov: string;
  readonly lines: number;
  readonly linesReached: number;
  readonly handlers: number;
  readonly unreached: readonly { readonly file: string; readonly line: number; readonly kind: string }[];
}

/** Workers that start while it is open count, and leave their counts in its folder. */
export class CoverageFolder {
  private readonly folder = mkdtempSync(join(tmpdir(), 'firedrill-coverage-'));

  constructor() {
    process.env['FIREDRILL_COVERAGE'] = this.folder;
  }

  close(): void {
    delete process.env['FIREDRILL_COVERAGE'];
    rmSync(this.folder, { recursive: true, force: true });
  }

  write(lcov: string): CodeCoverage {
    const files = Object.entries(this.merged())
      .map(([real, probes]) => ({ file: relative('.', real), probes, lines: linesOf(probes) }))
      .sort((left, right) => (left.file < right.file ? -1 : 1));
    const hitIn = (lines: readonly [number, number][]): number => lines.filter(([, count]) => count > 0).length;
    const records = files.flatMap(({ file, lines }) => [
      `SF:${file}`,
      ...lines.map(([line, count]) => `DA:${line},${count}`),
      `LF:${lines.length}`,
      `LH:${hitIn(lines)}`,
      'end_of_record',
    ]);
    try {
      makeFolder(dirname(lcov));
      writeWhole(lcov, `${records.join('\n')}\n`);
    } catch (error) {
      throw new UserError(`cannot write ${lcov}: ${systemReason(error)}`, 'name another folder with --reports FOLDER');
    }
    const lines = files.flatMap((each) => each.lines);
    const handlers = files.flatMap(({ file, probes }) =>
      probes
        .filter(({ handler }) => handler !== '')
        .sort((left, right) => left.line - right.line)
        .map((probe) => ({ file, ...probe })),
    );
    const unreached = handlers.flatMap(({ file, line, handler, count }) =>
      count > 0 ? [] : [{ file, line, kind: handler }],
    );
    return { lcov, lines: lines.length, linesReached: hitIn(lines), handlers: handlers.length, unreached };
  }

  private merged(): Counts {
    const all: Counts = {};
    for (const name of readdirSync(this.folder).filter((each) => each.endsWith('.json'))) {
      const counts: Counts = JSON.parse(readFileSync(join(this.folder, name), 'utf8'));
      for (const [file, probes] of Object.entries(counts))
        all[file] = probes.map((probe, at) => ({ ...probe, count: probe.count + (all[file]?.[at]?.count ?? 0) }));
    }
    return all;
  }
}

/** A line counts as often as its most reached statement. */
function linesOf(probes: Counts[string]): [line: number, count: number][] {
  const lines = new Map<number, number>();
  for (const { line, count, handler } of probes)
    if (handler === '') lines.set(line, Math.max(count, lines.get(line) ?? 0));
  return [...lines].sort(([left], [right]) => left - right);
}

export function coverageText({ lcov, lines, linesReached, handlers, unreached }: CodeCoverage): string {
  return [
    '',
    `Runs reached ${linesReached} of ${lines} lines in the files that they loaded (${lcov}).`,
    `They reached ${handlers - unreached.length} of ${handlers} catch blocks and error handlers.${unreached.length > 0 ? ' No run reached:' : ''}`,
    ...unreached.map(({ file, line, kind }) => `  ${file}:${line}  ${kind}`),
    '',
  ].join('\n');
}
