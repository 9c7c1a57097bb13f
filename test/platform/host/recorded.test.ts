import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { START_WALL_MS } from '../../../src/plan/plan.ts';
import { certificateText } from '../../../src/platform/host/certificate.ts';
import { Rig, type RigOptions } from '../../cluster/commands/kit.ts';
import { terminal } from '../../cluster/commands/terminal.ts';

const DATES = /\b(Jan|Feb|Mar|Apr|May|Jun|Jul|Aug|Sep|Oct|Nov|Dec|Mon|Tue|Wed|Thu|Fri|Sat|Sun)\b/g;

/** What of an output must be equal, by the sign behind a transcript's prompt. */
const COMPARED: Record<string, (text: string) => string> = {
  // Every byte.
  '=': (text) => text,
  // All but the figures: each ends in the same column, with as many decimals.
  '|': (text) => text.replace(/ *\d+/g, (figure) => '#'.repeat(figure.length)),
  // Words and their order, where widths follow the figures.
  '~': (text) =>
    text
      .replace(/\d+(\.\d+)?/g, '#')
      .replace(DATES, 'DATE')
      .replace(/ +/g, ' ')
      .replace(/^ | $/gm, ''),
};

const hosts = { cores: 2, memoryBytes: 8 * 2 ** 30, eventUs: 20, applyUs: 50, quantumUs: 3_000 };
const releases = ['v0.3.0', 'v0.3.0', 'v0.3.0'];
const SCENES: Record<string, RigOptions> = {
  host: { hosts },
  services: {},
  aws: { hosts },
  docker: { deployment: { platform: 'docker', releases, volume: 'claim', joining: -1 } },
  kubernetes: { deployment: { platform: 'kubernetes', releases, volume: 'claim', joining: -1 } },
};

/** The counterpart of scripts/compare/real-tools/scenes.sh. */
function stage(options: RigOptions): ReturnType<typeof terminal> {
  const rig = new Rig({ naming: 'node', ...options });
  const machine = rig.machine(0);
  machine.logLine('kimberlite', 'error', 'disk full');
  if (machine.cpu.model !== null) machine.cpu.model.memory.serverBytes = () => 2 ** 21;
  const run = terminal(rig, 'node1');
  const valid = { fromMs: START_WALL_MS, untilMs: START_WALL_MS + 86_400_000 };
  run(`echo '${certificateText({ names: ['node1'], issuer: 'CN=node1', ...valid })}' >server.crt`);
  return run;
}

describe('the tools print what the real ones printed', () => {
  it.each(Object.entries(SCENES))('%s', (name, options) => {
    const transcript = readFileSync(new URL(`recorded/${name}.txt`, import.meta.url), 'utf8');
    const cases = [...transcript.matchAll(/^\$(.) (.*)\n([\s\S]*?)\[exit (\d+)\]\n/gm)];
    expect(cases.map(([all]) => all).join('')).toBe(transcript);
    const run = stage(options);
    for (const [, sign = '', script, printed = '', code] of cases) {
      const compared = COMPARED[sign] as (text: string) => string;
      const ours = run(`{ ${script}; } 2>&1`);
      expect.soft(`${compared(ours.stdout)}[exit ${ours.code}]`, script).toBe(`${compared(printed)}[exit ${code}]`);
    }
  });
});
