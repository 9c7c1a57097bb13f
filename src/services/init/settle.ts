/** Boots the service again and again, and follows up on what each boot shows, until nothing is left to try. */
import type { SystemDefinition } from '../programs/definition.ts';
import type { Answers } from './answers.ts';
import { type Boot, boot, type Systems } from './boot.ts';
import { type Change, hasWrite, lacksTables, neededChanges, possibleChanges } from './follow-ups.ts';
import { notGenerated } from './obstacles.ts';
import { firstSetup, type Setup } from './setup.ts';
import { nameOfMigration } from './stores.ts';

export interface Settled {
  readonly setup: Setup;
  /** The boot that got furthest. It ran without the migration if that fails. */
  readonly boot: Boot;
  /** What is not as the project's files say, in sentences. */
  readonly changes: readonly string[];
  /** What is in the way beside the failure of `boot`, such as a migration that fails. */
  readonly obstacles: readonly string[];
}

type State = Omit<Settled, 'obstacles'>;

const BOOTS_MAX = 16;
const STAGES = ['no schema', 'no answer', 'answers'];

/** A boot that fails for another reason has got past the first one. */
function isFurther(next: Boot, last: Boot): boolean {
  const step = STAGES.indexOf(next.reached) - STAGES.indexOf(last.reached);
  const working = ({ visits }: Boot): number => visits.filter(({ works }) => works).length;
  const reason = ({ failure, printed }: Boot): string => [failure, ...printed.slice(-10)].join().replace(/\d+/g, '');
  return (
    step > 0 ||
    (step === 0 && (next.reached === 'answers' ? working(next) > working(last) : reason(next) !== reason(last)))
  );
}

export async function settle(
  answers: Answers,
  systems: Systems,
  definitionFor: (setup: Setup) => SystemDefinition,
  tell: (line: string) => void,
): Promise<Settled> {
  const tried = new Set<string>();
  let boots = 0;
  const after = async (state: Omit<State, 'boot'>, changes: readonly Change[]): Promise<State> => {
    const setup = changes.reduce((each, { apply }) => apply(each), state.setup);
    for (const { text } of changes) tried.add(text);
    if (setup.turnSeconds !== undefined) process.env['FIREDRILL_TURN_SECONDS'] ??= String(setup.turnSeconds);
    tell(`boot ${++boots} of the simulated service ...`);
    const texts = [...state.changes, ...changes.map(({ text }) => text)];
    return { setup, changes: texts, boot: await boot(systems, definitionFor(setup), answers) };
  };
  const untried = (changes: readonly Change[]): Change[] =>
    [...new Map(changes.map((each) => [each.text, each])).values()].filter(({ text }) => !tried.has(text));
  const others = [...answers.migrations.slice(1), ...answers.lastResorts];
  let state = await after({ setup: firstSetup(answers), changes: [] }, []);
  let failed: State | undefined;
  while (boots < BOOTS_MAX) {
    const needed = untried(neededChanges(state.setup, state.boot, answers));
    const [possible] = untried(possibleChanges(state.setup, state.boot, answers));
    const hasFailed = state.boot.reached === 'no schema' && state.setup.migrations.length > 0;
    const needsTables = !hasFailed && lacksTables(state.boot) && !hasWrite(state.boot) && others.length > 0;
    if (needed.length > 0) state = await after(state, needed);
    else if (possible !== undefined && !needsTables) {
      const next = await after(state, [possible]);
      if (isFurther(next.boot, state.boot)) state = next;
    } else if (hasFailed || needsTables) {
      // At last it goes on without a schema, to see what else is in the way.
      if (hasFailed) failed ??= state;
      const next = await after({ ...state, setup: { ...state.setup, migrations: others.splice(0, 1) } }, []);
      if (hasFailed || (next.boot.reached !== 'no schema' && !lacksTables(next.boot))) state = next;
    } else break;
  }
  return settled(state, failed, notGenerated(answers).length > 0);
}

/** A migration that fails is left out only if the service does without it, and if it does not just wait for a build. */
function settled({ setup: last, boot: seen, changes }: State, failed: State | undefined, needsBuild: boolean): Settled {
  const { listens } = seen;
  const setup =
    listens === undefined
      ? last
      : { ...last, port: listens.port, listensLocally: /^(127\.|::1$)/.test(listens.address) };
  if (failed === undefined) return { setup, boot: seen, changes, obstacles: [] };
  const { migrations } = failed.setup;
  if (
    setup.migrations.length === 0
      ? needsBuild || !hasWrite(seen) || lacksTables(seen)
      : !hasWrite(seen) && lacksTables(seen)
  )
    return { setup: { ...setup, migrations }, boot: seen, changes, obstacles: [failed.boot.failure] };
  const text = `${nameOfMigration(migrations[0]!)} is left out, because it fails: ${failed.boot.failure.split('\n')[0]}`;
  return { setup, boot: seen, changes: [...changes, text], obstacles: [] };
}
