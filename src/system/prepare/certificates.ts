/** The simulated clocks start at a fixed date, on which a certificate that was made today is not valid yet. */

import { X509Certificate } from 'node:crypto';
import { attempt } from '../../plan/attempt.ts';
import { isUserError, UserError } from '../../plan/user-error.ts';
import type { Compiled } from '../programs/compiled.ts';
import type { ProgramsSubject } from '../run/programs-subject.ts';
import { type BaselineRun, type Runnable, runBaseline } from './system.ts';

const PEM = /-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g;
/** How OpenSSL, Go, rustls and Java say it. This also finds the certificates in key stores, which are not read here. */
const COMPLAINT = /cert.*not[ _]?(yet[ _]?valid|valid[ _]?yet)|validity check failed/i;
const DAY_MS = 86_400_000;

/** The given files of a program, and the certificates in the project that it has opened. */
function filesOf({ given, image }: Compiled): [path: string, text: string][] {
  const opened = Object.keys(image.commands?.files() ?? {}).filter((path) => /\.(pem|crt|cert?)$/.test(path));
  return [
    ...given.map(([path, content]): [string, string] => [path, Buffer.from(content).toString('latin1')]),
    ...opened.map((path): [string, string] => [path, image.project.text(path) ?? '']),
  ];
}

function validFromMs(pem: string): number {
  return attempt(() => Date.parse(new X509Certificate(pem).validFrom), 0);
}

/** For a run without faults that has gone wrong. `lines` are its error and all that it has printed. */
export function certificateError(
  programs: readonly Compiled[],
  lines: readonly string[],
  startMs: number,
): UserError | undefined {
  const clocks = `the simulated clocks start at ${new Date(startMs).toISOString()}`;
  const [latest] = programs
    .flatMap(filesOf)
    .flatMap(([path, text]) => (text.match(PEM) ?? []).map((pem) => ({ path, fromMs: validFromMs(pem) })))
    .sort((one, other) => other.fromMs - one.fromMs);
  if (latest !== undefined && latest.fromMs > startMs) {
    // Faults set clocks back, so the date leaves at least a day of room.
    const date = new Date(latest.fromMs + 2 * DAY_MS).toISOString().slice(0, 10);
    return new UserError(
      `the certificate ${latest.path} is valid from ${new Date(latest.fromMs).toISOString()}, and ${clocks}`,
      `add \`startTime: '${date}'\` to the definition`,
    );
  }
  if (!lines.some((line) => COMPLAINT.test(line))) return undefined;
  return new UserError(
    `a program rejects the dates of a certificate, and ${clocks}`,
    'set `startTime` in the definition to a date on which the certificates are valid',
  );
}

/** Makes the run without faults. If it goes wrong and a certificate is too new, the error says so. */
export async function blamingCertificates(
  programs: readonly Compiled[],
  runnable: Runnable<ProgramsSubject>,
): Promise<BaselineRun<ProgramsSubject>> {
  let first: ProgramsSubject | undefined;
  const blame = (problem: string): void => {
    if (first === undefined) return;
    const { world, evidence, startUnixMs } = first;
    const lines = [problem, ...world.machines.flatMap(({ id }) => evidence.logs(id))];
    const cause = certificateError(programs, lines, startUnixMs);
    if (cause !== undefined) throw new UserError(`${problem}\n${cause.problem}`, cause.remedy);
  };
  const run = await runBaseline({ ...runnable, build: (...args) => (first = runnable.build(...args)) }).catch(
    (error) => {
      if (isUserError(error)) blame((error as UserError).problem);
      throw error;
    },
  );
  const { noWork, hasFailed, errors } = run.firstRun;
  if (hasFailed || noWork !== '') blame(noWork || `without faults, ${errors.at(-1)}`);
  return run;
}
