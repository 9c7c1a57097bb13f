/** Harm that fails a run only if the config promises otherwise, such as writes that stay slow. A pass must not hide it. */
import { countText } from '../../plan/count-text.ts';
import type { LoggedLine } from '../model.ts';
import { COLUMNS, type Part, shownText, within } from './parts.ts';

const INDENT = '  ';

export const noticedIn = (logged: readonly LoggedLine[] = []): LoggedLine[] =>
  logged.filter(({ kind }) => kind === 'observation');

export const noticedText = ({ line, runs }: LoggedLine): string => `${countText(runs, 'run')} had ${line}`;

/** Where there is room, each observation comes with the bundle of one of its runs. */
export function noticedParts(logged: readonly LoggedLine[] | undefined): Part[] {
  return noticedIn(logged).map((noticed, index) => {
    const { bundle } = noticed;
    const head = index === 0 ? ['Noticed in runs that passed:'] : [];
    const text = (count: number): string[] => within(shownText(noticedText(noticed)), COLUMNS - INDENT.length, count);
    // A path that is cut would be of no use, and the report has it too.
    const path = bundle && bundle.length <= COLUMNS - 2 * INDENT.length ? [INDENT + shownText(bundle)] : [];
    const own = (count: number): string[] => [...text(count), ...path].slice(0, count).map((each) => INDENT + each);
    return {
      rank: 'limit',
      least: head.length + 1,
      most: head.length + own(Infinity).length,
      lines: (count) => [...head, ...own(count - head.length)],
    };
  });
}
