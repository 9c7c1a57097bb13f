import { durationText } from './clients/duration.ts';

export { durationText };

/** An instant of a trace: seconds since the start with all six digits, so that equal times are seen to be equal. */
export function instantText(atUs: number): string {
  return `${Math.floor(atUs / 1_000_000)}.${String(atUs % 1_000_000).padStart(6, '0')}`;
}

export function roughText(ms: number): string {
  const stepMs = ms < 120_000 ? 1_000 : 60_000;
  return durationText(Math.max(1, Math.round(ms / stepMs)) * stepMs * 1_000).replace(/ 00 s$/, '');
}
