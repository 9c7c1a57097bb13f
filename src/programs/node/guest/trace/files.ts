import { Failure, type Path, type Steps, textOf } from '../bindings/fs/calls.ts';
import { life, perLife } from '../runtime/life.ts';
import { framesHere, here, note } from '../runtime/sites.ts';
import { glimpse, glimpseOfText } from './glimpse.ts';

/** The lines of a trace about files. Nothing here runs unless the run is recorded. */

/** System calls that a trace shows even when they succeed. */
const SHOWN = /^(write|rename|unlink|rm|mkdir|copyfile|ftruncate|f(data)?sync|symlink|link)/;
/** Functions that open a file, work on it and close it again. A trace shows their name, which the program has used. */
const WHOLE = /^(append|write|read)File(Sync)?$/;
const SLOW_MS = 10;

interface Opened {
  readonly path: string;
  readonly site: string;
  readonly verb: string | undefined;
}

const opened = perLife(() => new Map<unknown, Opened>());

/** The function of `node:fs` that the program has called, if it is one of {@link WHOLE}. */
function verbHere(): string | undefined {
  const names = framesHere().map(
    (frame) => (/^node:.*fs/.test(frame.getFileName() ?? '') && frame.getFunctionName()) || '',
  );
  return names.findLast((name) => WHOLE.test(name))?.replace('Sync', '');
}

function detailOf(syscall: string, second: unknown, [offset, length]: unknown[]): string {
  if (typeof second === 'string' && /^(write|rename|copyfile|link|symlink)/.test(syscall))
    return ` ${glimpseOfText(second)}`;
  if (syscall !== 'write' || !ArrayBuffer.isView(second)) return '';
  const bytes = new Uint8Array(second.buffer, second.byteOffset + Number(offset ?? 0));
  return ` ${glimpse(bytes.subarray(0, Number(length ?? second.byteLength)))}`;
}

export function* traced(syscall: string, [file, second, ...rest]: unknown[], steps: Steps<unknown>): Steps<unknown> {
  if (file === 1 || file === 2 || syscall === 'readdir' || syscall === 'closedir') return yield* steps;
  const known = opened().get(file);
  const site = here() || known?.site || '';
  const path = known?.path ?? (typeof file === 'number' ? `descriptor ${file}` : textOf(file as Path));
  const verb = known === undefined ? verbHere() : known.verb;
  const call = (/^(open|read|write)$/.test(syscall) && verb) || syscall;
  const detail = detailOf(syscall, second, rest);
  const whole = `${call} ${path}${detail}`;
  const quoted = syscall.startsWith('write') ? detail : '';
  const event = { type: 'file-call', call, file: path } as const;
  const beganUs = life.host.loopUs();
  if (SHOWN.test(syscall) || (known === undefined && verb === 'readFile'))
    note(() => whole, site, { ...event, quoted });
  try {
    const result = yield* steps;
    const tookMs = Math.round((life.host.loopUs() - beganUs) / 1_000);
    if (syscall === 'open') opened().set(Object(result).fd ?? result, { path, site, verb });
    if (tookMs >= SLOW_MS)
      note(() => `after ${tookMs} ms, done with ${syscall === 'open' ? `opening ${path}` : whole}`, site, {
        type: 'slow-call',
        quoted,
      });
    return result;
  } catch (error) {
    if (error instanceof Failure)
      note(() => `${call} ${path} fails: ${error.code}`, site, { ...event, errno: error.code });
    throw error;
  }
}
