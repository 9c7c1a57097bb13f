import { faultKind } from '../../faults/kinds.ts';
import type { RunPlan } from '../../plan/plan.ts';
import type { Finding } from '../../plan/result.ts';
import { durationText, instantText } from '../../report/duration.ts';
import { RECORD, type TraceRecord } from '../../sim/trace.ts';

/** A screenful. */
const LINES_MAX = 28;
const TEXT_MAX = 160;

interface Line {
  readonly atUs: number;
  readonly host: string;
  /** File and line; '' for what the world does. */
  readonly site: string;
  readonly text: string;
}

/** What programs did and what befell them. With a finding, of a long run only what stands nearest to it and to the faults. */
export function storyLines(
  names: readonly string[],
  plan: RunPlan,
  records: readonly TraceRecord[],
  finding?: Finding,
): string[] {
  const lines = records.flatMap((record) => lineOf(names, plan, record));
  const kept = finding === undefined ? [...lines.keys()] : nearest(lines, finding);
  const widthOf = (key: 'host' | 'site'): number =>
    kept.reduce((width, at) => Math.max(width, Math.min(28, lines[at]![key].length)), 0);
  const [hostWidth, siteWidth] = [widthOf('host'), widthOf('site')];
  return kept.flatMap((at, index) => {
    const { atUs, host, site, text } = lines[at]!;
    const skipped = at - (kept[index - 1] ?? -1) - 1;
    const line = `${instantText(atUs).padStart(11)} s  ${host.padEnd(hostWidth)}  ${site.padEnd(siteWidth)}  ${text.slice(0, TEXT_MAX).replace(/\p{Cc}/gu, '?')}`;
    return skipped === 0 ? [line] : [`${'...'.padStart(11)}    ${skipped} more`, line];
  });
}

function lineOf(names: readonly string[], plan: RunPlan, { atUs, kind, host: id, text }: TraceRecord): Line[] {
  const line = { atUs, host: names[id] ?? '', site: '', text };
  if (kind === RECORD.operator) return [line];
  if (kind === RECORD.log && !text.startsWith('kernel: ')) {
    const cut = text.indexOf(': ');
    return [{ ...line, site: text.slice(0, cut).replace('node_modules/', ''), text: text.slice(cut + 2) }];
  }
  const fault = kind === RECORD.fault ? plan.faults.find(({ label }) => text.startsWith(`${label} (`)) : undefined;
  if (fault === undefined) return [];
  if (text.includes(') ends')) return [{ ...line, text: `${fault.kind} ends` }];
  const lasting = fault.durationUs > 0 ? ` for ${durationText(fault.durationUs)}` : '';
  const by = fault.params['ms'] === undefined ? '' : ` by ${fault.params['ms']} ms`;
  return [{ ...line, text: `FAULT ${fault.kind}${lasting}: ${faultKind(fault.kind)?.words}${by}` }];
}

function nearest(lines: readonly Line[], { property, site, args }: Finding): number[] {
  if (lines.length <= LINES_MAX) return [...lines.keys()];
  // Words of the finding that few lines have, such as the id of an order, lead to the lines that matter.
  const wordsOf = (text: string): string[] => text.match(/[\w-]{3,}/g) ?? [];
  const words = lines.map(({ text }) => wordsOf(text));
  const clues = [...wordsOf(site).filter((word) => /\d/.test(word)), ...wordsOf(Object.values(args).join(' '))];
  const named = [...new Set(clues)].map((word) => [...lines.keys()].filter((at) => words[at]!.includes(word)));
  const clued = named.filter(({ length }) => length <= Math.min(LINES_MAX, lines.length / 3)).flat();
  const befell = [...lines.keys()].filter((at) => lines[at]!.site === '');
  const distanceOf = (at: number, anchors: readonly number[]): number =>
    Math.min(...anchors.map((anchor) => Math.abs(at - anchor)));
  // What fails on the spot has its cause just before; what `atEnd` finds has it anywhere.
  const followsClues = property === 'INV-AT-END' && clued.length >= 4;
  const last = followsClues ? Infinity : lines.length - 1;
  const distances = lines.map((_, at) => Math.min(distanceOf(at, clued), 2 * distanceOf(at, befell), (last - at) / 2));
  return [...lines.keys()]
    .filter((at) => !followsClues || distances[at]! <= 1)
    .sort((left, right) => distances[left]! - distances[right]! || right - left)
    .slice(0, LINES_MAX)
    .sort((left, right) => left - right);
}
