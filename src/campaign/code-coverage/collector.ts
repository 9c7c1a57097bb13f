/** In a worker: counts what the runs reach in the user's files, with V8's own block coverage. */

import { readFileSync } from 'node:fs';
import { type Profiler, Session } from 'node:inspector/promises';
import { stripTypeScriptTypes } from 'node:module';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { CompiledScript, SystemCode } from '../../engine/system.ts';
import { writeUnmasked } from '../../plan/input/write-file.ts';
import { type Probe, probesOf } from './probes.ts';

/** By real file: each probe's line there, its kind of handler, and how often it was reached. */
export type Counts = Record<string, { line: number; handler: string; count: number }[]>;

const OURS = new URL('../../', import.meta.url).href;

export class Collector {
  private readonly session = new Session();
  private readonly file: string;
  private readonly probes = new Map<string, readonly (Probe & { count: number })[]>();

  constructor(folder: string) {
    this.file = join(folder, `${process.pid}.json`);
  }

  /** Before any code of the user is compiled. */
  async start(): Promise<void> {
    this.session.connect();
    await this.session.post('Profiler.enable');
    await this.session.post('Profiler.startPreciseCoverage', { callCount: true, detailed: true });
  }

  /** After each run, because a worker is ended without notice. */
  async take(system: SystemCode): Promise<void> {
    const { result } = await this.session.post('Profiler.takePreciseCoverage');
    const compiled = system.scripts && new Map(system.scripts().map((script) => [script.name, script]));
    for (const { url, functions } of result) {
      const script =
        compiled === undefined
          ? this.plainScript(url)
          : compiled.get(url.startsWith('file:///') ? decodeURIComponent(url.slice('file://'.length)) : url);
      if (script === undefined) continue;
      const ranges = functions.flatMap((each) => each.ranges);
      for (const probe of this.probesFor(script, compiled === undefined)) probe.count += countAt(ranges, probe.offset);
    }
    writeUnmasked(this.file, JSON.stringify(Object.fromEntries(this.probes)));
  }

  /** The state machines of `defineProtocol` are loaded by Node itself, which keeps all positions when it strips types. */
  private plainScript(url: string): CompiledScript | undefined {
    if (!url.startsWith('file:') || url.startsWith(OURS) || url.includes('/node_modules/')) return undefined;
    const file = fileURLToPath(url);
    const text = (): string => {
      const source = readFileSync(file, 'utf8');
      return /\.[cm]?ts$/.test(file) ? stripTypeScriptTypes(source) : source;
    };
    return { name: url, file, text, lineOf: (line) => line };
  }

  private probesFor({ file, text, lineOf }: CompiledScript, isModule: boolean) {
    if (!this.probes.has(file)) {
      const placed = probesOf(text(), isModule ? 'module' : 'script').flatMap((probe) => {
        const line = lineOf(probe.line, probe.column);
        return line === undefined ? [] : [{ ...probe, line, count: 0 }];
      });
      this.probes.set(file, placed);
    }
    return this.probes.get(file)!;
  }
}

/** Ranges nest, and the innermost one has the count. */
function countAt(ranges: readonly Profiler.CoverageRange[], offset: number): number {
  let [count, length] = [0, Infinity];
  for (const { startOffset, endOffset, count: own } of ranges) {
    if (startOffset <= offset && offset < endOffset && endOffset - startOffset <= length)
      [count, length] = [own, endOffset - startOffset];
  }
  return count;
}
