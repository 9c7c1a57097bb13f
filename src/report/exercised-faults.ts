/** The line about the faults that took effect. */

export interface ExercisedFault {
  readonly kind: string;
  readonly tookEffect: number;
  /** How many of them met work in progress. It is absent where that was not measured, as for the built-in models. */
  readonly metWork?: number;
}

export const someOf = (items: readonly string[], most: number): string =>
  [...items.slice(0, most), ...(items.length > most ? [`and ${items.length - most} more`] : [])].join(', ');

/** It names at most `most` kinds. Without a limit, it also names those that never met work in progress. */
export function faultsLine(faults: readonly ExercisedFault[], most: number): string {
  const all = faults.reduce((sum, { tookEffect }) => sum + tookEffect, 0);
  if (all === 0) return 'Faults: injected nothing, so these runs say nothing about faults';
  const listed = (kinds: readonly ExercisedFault[]): string =>
    someOf(
      kinds.map(({ kind, tookEffect, metWork }) => `${metWork || tookEffect} ${kind}`),
      most,
    );
  const head = `Faults: ${all} took effect`;
  if (faults.some(({ metWork }) => metWork === undefined)) return `${head}: ${listed(faults)}`;
  const { meeting = [], idle = [] } = Object.groupBy(faults, ({ metWork }) => (metWork ? 'meeting' : 'idle'));
  const isWhole = most === Infinity;
  if (meeting.length === 0) return `${head}, and none met work in progress${isWhole ? `: ${listed(idle)}` : ''}`;
  const met = meeting.reduce((sum, { metWork = 0 }) => sum + metWork, 0);
  const rest = isWhole && idle.length > 0 ? `; these kinds met none: ${listed(idle)}` : '';
  return `${head}, and ${met} met work in progress: ${listed(meeting)}${rest}`;
}
