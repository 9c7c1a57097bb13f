/** Boots the service again and again, and follows up on what each boot shows, until nothing is left to try. */
import type { SystemDefinition } from '../programs/definition.ts';
import type { Answers } from './answers.ts';
import { type Boot, boot, type Systems } from './boot.ts';
import { notGenerated } from './obstacles.ts';
import { migrationChanges } from './repairs/database.ts';
import { neededChanges, possibleChanges } from './repairs/rules.ts';
import { type Change, firstSetup, type Setup } from './setup.ts';
import { nameOfMigration } from './stores.ts';
import { complaintOf, hasWrite, lacksColumns, lacksTables } from './symptoms.ts';
import { sentencesOf } from './variables.ts';

export interface Settled {
  readonly setup: Setup;
  /** The boot that got furthest. It ran without the migration if that fails. */
  readonly boot: Boot;
  /** What is not as the project's files say, in sentences. */
  readonly changes: readonly string[];
  /** What is in the way beside the failure of `boot`, such as a migration that fails. */
  readonly obstacles: readonly string[];
}

type State = Pick<Settled, 'setup' | 'boot'> & { readonly changes: readonly Change[] };

const BOOTS_MAX = 40;
const STAGES = ['no schema', 'no answer', 'answers'];

/** A boot that fails for another reason has got past the first one. */
function isFurther(next: Boot, last: Boot, { mustAnswer }: Change): boolean {
  const step = STAGES.indexOf(next.reached) - STAGES.indexOf(last.reached);
  if (step !== 0 || mustAnswer) return step > 0;
  const plain = (text: string): string => text.replace(/\w*\d\w*/g, '');
  if (next.reached !== 'answers') {
    const reason = ({ failure, printed }: Boot): string => plain([failure, ...printed.slice(-10)].join());
    return reason(next) !== reason(last);
  }
  if (hasWrite(next) !== hasWrite(last)) return hasWrite(next);
  const working = ({ visits }: Boot): number => visits.filter(({ works }) => works).length;
  const gain = working(next) - working(last);
  return gain > 0 || (gain === 0 && !hasWrite(last) && plain(complaintOf(next)) !== plain(complaintOf(last)));
}

const keyOf = ({ key, text }: Change): string => key ?? text;

export async function settle(
  answers: Answers,
  systems: Systems,
  definitionFor: (setup: Setup) => SystemDefinition,
  tell: (line: string) => void,
): Promise<Settled> {
  let boots = 0;
  /** Makes the changes, and then all that follow from the boots. */
  const after = async (state: Omit<State, 'boot'>, changes: readonly Change[]): Promise<State> => {
    const setup = changes.reduce((each, { apply }) => apply(each), state.setup);
    if (setup.turnSeconds !== undefined) process.env['FIREDRILL_TURN_SECONDS'] ??= String(setup.turnSeconds);
    tell(`boot ${++boots} of the simulated service ...`);
    const next = {
      setup,
      changes: [...state.changes, ...changes],
      boot: await boot(systems, definitionFor(setup), answers),
    };
    const needed = new Map(neededChanges({ ...next, answers }).map((each) => [each.text, each]));
    for (const { text } of next.changes) needed.delete(text);
    return needed.size > 0 && boots < BOOTS_MAX ? after(next, [...needed.values()]) : next;
  };
  const others = [...answers.migrations.slice(1), ...answers.lastResorts];
  const [made, rejected] = [new Set<string>(), new Set<string>()];
  let state = await after({ setup: firstSetup(answers), changes: [] }, []);
  let failed: State | undefined;
  while (boots < BOOTS_MAX) {
    const { setup, boot: seen } = state;
    // What has not helped against one obstacle may help against the next.
    const here = (change: Change): string =>
      [seen.reached, setup.migrations.map(nameOfMigration), keyOf(change)].join();
    const possible = possibleChanges({ ...state, answers }).find(
      (each) => !made.has(keyOf(each)) && !rejected.has(here(each)),
    );
    const hasFailed = seen.reached === 'no schema' && setup.migrations.length > 0;
    const needsTables = !hasFailed && (lacksTables(seen) || lacksColumns(seen)) && !hasWrite(seen) && others.length > 0;
    // A service that migrates first asks for its table of migrations, which is no sign of a missing schema.
    if (possible !== undefined && (!needsTables || possible.text === migrationChanges(state)[0]?.text)) {
      const next = await after(state, [possible]);
      if (isFurther(next.boot, seen, possible)) state = next;
      if (state === next) made.add(keyOf(possible));
      else rejected.add(here(possible));
    } else if (hasFailed || needsTables) {
      // At last it goes on without a schema, to see what else is in the way.
      if (hasFailed) failed ??= state;
      let next = await after({ ...state, setup: { ...setup, migrations: others.splice(0, 1) } }, []);
      const [remedy] = hasFailed ? [] : migrationChanges(next);
      if (remedy !== undefined) next = await after(next, [remedy]);
      const isComplete = next.boot.reached !== 'no schema' && !lacksTables(next.boot);
      if (hasFailed || (isComplete && (lacksTables(seen) || !lacksColumns(next.boot)))) state = next;
    } else break;
  }
  return settled(state, failed, notGenerated(answers).length > 0);
}

/** A migration that fails is left out only if the service does without it, and if it does not just wait for a build. */
function settled(state: State, failed: State | undefined, needsBuild: boolean): Settled {
  const { setup: last, boot: seen } = state;
  const changes = sentencesOf(state.changes);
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
