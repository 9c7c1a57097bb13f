/** The marks by which a plan waits for calls of functions in Linux programs. */

/** In the place of a function's name: any own function that its host calls for the first time in the run. */
export const NEW_FUNCTION = '*';

/** Only calls from `fromMs` on count. */
export const callMark = (name: string, fromMs: number): string =>
  `call:${name}${fromMs > 0 ? ` from ${fromMs} ms` : ''}`;

export interface AwaitedCall {
  readonly mark: string;
  readonly name: string;
  readonly fromMs: number;
}

export function awaitedCall(mark: string): AwaitedCall | undefined {
  const [, name, fromMs = 0] = /^call:(.+?)(?: from ([\d.]+) ms)?$/.exec(mark) ?? [];
  return name === undefined ? undefined : { mark, name, fromMs: Number(fromMs) };
}
