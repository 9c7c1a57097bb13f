import { life } from './life.ts';

/** Enough to get through a framework to the line of its user. */
const FRAMES = 60;

/** Stacks name the program's own files, and nothing of firedrill or its caller: a program may send them somewhere. */
export function formatStack(error: Error, frames: NodeJS.CallSite[]): string {
  let text = Error.prototype.toString.call(error);
  for (const frame of frames) {
    const place = life?.host.locate(
      frame.getFileName() ?? '',
      frame.getLineNumber() ?? 0,
      frame.getColumnNumber() ?? 0,
    );
    if (typeof place === 'string') text += `\n    at ${place}`;
  }
  return text;
}

/** The innermost file and line of a stack; where that is a package's, also the user's line that led there. */
export function siteIn(stack: unknown): string {
  const places = [...String(stack).matchAll(/^ {4}at (?:.*\()?(.+):(\d+):(\d+)\)?$/gm)].flatMap(
    ([whole, file = '', line, column]) => {
      // Errors of the functions that the realm borrows have their stack from outside.
      const mapped = life.host.locate(file, Number(line), Number(column));
      if (mapped !== null) return mapped.replace(/:\d+$/, '');
      return /^(\/|\w+:)/.test(file) || whole.endsWith(')') ? [] : `${file}:${line}`;
    },
  );
  const own = places.find((place) => !place.startsWith('node_modules/'));
  return own === undefined || own === places[0] ? (places[0] ?? '') : `${own} via ${places[0]}`;
}

export function here(): string {
  const { stackTraceLimit, prepareStackTrace } = Error;
  Object.assign(Error, { stackTraceLimit: FRAMES, prepareStackTrace: formatStack });
  const { stack } = new Error();
  Object.assign(Error, { stackTraceLimit, prepareStackTrace });
  return siteIn(stack);
}

/** {@link here}, if anybody will read it. */
export function recordedSite(): string {
  return life.host.isRecording ? here() : '';
}

/** A line for the story of the run. */
export function note(text: () => string, site?: string): void {
  if (life.host.isRecording) life.host.note(text(), site ?? here());
}
