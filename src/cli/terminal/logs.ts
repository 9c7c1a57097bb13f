import { instantText } from '../../report/duration.ts';
import type { Painter } from '../../report/paint.ts';
import { plainText } from '../../report/plain-text.ts';
import type { OutputLine } from '../../report/trace-model.ts';

/** Faults belong to no node, so they stay between the lines of any one. */
export function logsWithin(
  lines: readonly OutputLine[],
  fromUs: number | null,
  untilUs: number | null,
  name: string | null,
): OutputLine[] {
  return lines
    .filter(({ atUs }) => atUs >= (fromUs ?? 0) && atUs <= (untilUs ?? Infinity))
    .filter(({ node }) => name === null || node === name || node === '');
}

/** A bar stands before all that programs have printed, so none of it can pass for a line of firedrill. */
export function logLines(lines: readonly OutputLine[], paint: Painter): string[] {
  const timeWidth = instantText(lines.at(-1)?.atUs ?? 0).length;
  const nameWidth = lines.reduce((widest, { node }) => Math.max(widest, node.length), 0);
  const tones = { event: paint.faint, fault: paint.doubtful, failure: paint.bad };
  const shown = lines.flatMap(({ atUs, node, kind, text }) => {
    const head = `${instantText(atUs).padStart(timeWidth)} ${plainText(node).padEnd(nameWidth)}`;
    return plainText(text)
      .split('\n')
      .map((part) => (kind === 'output' ? `${head} | ${part}` : tones[kind](`${head} * ${part}`)));
  });
  return lines.some(({ kind }) => kind === 'output') ? shown : [...shown, 'No program printed anything here.'];
}
