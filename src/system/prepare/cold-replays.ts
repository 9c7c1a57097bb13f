import type { Engine } from '../../engine/engine.ts';
import { runSystem } from '../../engine/run.ts';
import type { System } from '../../engine/system.ts';
import { UserError } from '../../plan/user-error.ts';
import type { Image } from '../../programs/node/realm/image.ts';
import type { UserSubject } from '../run/subject.ts';

/** The first runs of a process are all replayed, and then one in so many. */
const FIRST_RUNS = 8;
const INTERVAL = 32;

/** All that a run did, and all that its programs printed. The trace's hash does not cover the printed text. */
function evidenceOf(engine: Engine, subject: UserSubject): string {
  const logs = engine.world.machines.map(({ id }) => subject.evidence.logs(id).map(withoutStack));
  return JSON.stringify([engine.world.trace.hash(), logs]);
}

const withoutStack = (line: string): string => line.replace(/^\s+at .*|\\n\s+at [^"]*/g, '');

/**
 * The user says that the packages under `keep` have no state, and firedrill cannot prove it. So each run that fails, and
 * a sample of the others, is replayed with every package loaded again, and must go the same way.
 */
export function withColdReplays(system: System, keep: readonly string[], images: readonly Image[]): System {
  const unused = keep.find((name) => !images.some(({ code }) => code.hasLoaded(name)));
  if (unused !== undefined) {
    throw new UserError(
      `keep: no program loads a package ${unused} in a run without faults`,
      'fix the name, or take it out',
    );
  }
  if (keep.length === 0) return system;
  let runs = 0;
  const build: System['build'] = (engine, options) =>
    afterDrive(system.build(engine, options) as UserSubject, (subject) => {
      if (options.recording || (++runs > FIRST_RUNS && runs % INTERVAL !== 0 && engine.findings.length === 0)) return;
      if (evidenceOf(engine, subject) === coldEvidence(system, engine)) return;
      throw new UserError(
        `keep: seed ${engine.plan.seed} goes differently when its packages are loaded again, so one of ${keep.join(', ')} or a package that it loads has state or side effects`,
        'take packages out of `keep` until this error is gone',
      );
    });
  return { ...system, build };
}

function afterDrive(subject: UserSubject, action: (subject: UserSubject) => void): UserSubject {
  const drive = subject.drive.bind(subject);
  subject.drive = () => {
    const ending = drive();
    action(subject);
    return ending;
  };
  return subject;
}

function coldEvidence(system: System, warm: Engine): string {
  let evidence = '';
  const build: System['build'] = (engine, options) =>
    afterDrive(system.build(engine, options) as UserSubject, (subject) => {
      evidence ||= evidenceOf(engine, subject);
    });
  const { recordOnly, stopAt } = warm;
  runSystem({ ...system, build }, warm.plan, { recording: true, recordOnly, ...(stopAt && { stopAt }) });
  return evidence;
}
