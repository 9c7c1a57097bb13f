/** Boots the service again and again, and follows up on what each boot shows, until nothing is left to try. */
import type { Answers } from './answers.ts';
import type { Boot } from './boot.ts';
import { notGenerated } from './obstacles.ts';
import { migrationChanges } from './repairs/database.ts';
import { neededChanges, possibleChanges } from './repairs/rules.ts';
import { type Change, firstSetup, type Setup } from './setup.ts';
import { type Migrations, nameOfMigration } from './stores.ts';
import { complaintOf, hasWrite, headlineOf, lacksColumns, lacksTables } from './symptoms.ts';
import { sentencesOf } from './variables.ts';

export interface Settled {
  readonly setup: Setup;
  /** The boot that got furthest. It ran without the migration if that fails. */
  readonly boot: Boot;
  /** What is not as the project's files say, in sentences. */
  readonly changes: readonly string[];
  /** What is in the way beside the failure of `boot`, such as a migration that fails. */
  readonly obstacles: readonly string[];
  /** The guesses that only led to another error, in sentences. */
  readonly undone?: readonly string[];
}

interface State {
  readonly setup: Setup;
  readonly boot: Boot;
  readonly changes: readonly Change[];
  /** The ways to make the schema that are left to try. */
  readonly schemas: readonly Migrations[];
  /** The changes that have not helped. */
  readonly rejected: readonly string[];
  /** The first state in which the migration failed. */
  readonly failed?: State | undefined;
  /** The latest guess that has only led to another error, and the state to return to if nothing comes of it. */
  readonly unproven?: { readonly guess: Change; readonly before: State } | undefined;
}

const BOOTS_MAX = 40;
const STAGES = ['no schema', 'no answer', 'answers'];

/** Positive if the next boot has got further than the last. */
function gainOf(next: Boot, last: Boot): number {
  const working = ({ visits }: Boot): number => visits.filter(({ works }) => works).length;
  const step = STAGES.indexOf(next.reached) - STAGES.indexOf(last.reached);
  return step || Number(hasWrite(next)) - Number(hasWrite(last)) || working(next) - working(last);
}

/** The error of a boot, without times and ids. */
function reasonOf(boot: Boot): string {
  const text = boot.reached === 'answers' ? complaintOf(boot) : [boot.failure, ...boot.printed.slice(-10)].join();
  return text.replace(/\w*\d\w*/g, '');
}

const keyOf = ({ key, text }: Change): string => key ?? text;

/** What has not helped against one obstacle may help against the next. */
const trialOf = ({ boot, setup }: State, change: Change): string =>
  [boot.reached, setup.migrations.map(nameOfMigration), keyOf(change)].join();

/** A service may check its variables one after the other, so a value is tried again after each new error. */
const rejectionOf = (state: State, change: Change): string =>
  trialOf(state, change) + (change.madeUp ? reasonOf(state.boot) : '');

class Search {
  boots = 0;
  /** The guesses that were taken back, each with the boot that it led to. */
  readonly undone = new Map<string, { readonly guess: Change; readonly boot: Boot }>();
  private readonly answers: Answers;
  private readonly bootWith: (setup: Setup) => Promise<Boot>;

  constructor(answers: Answers, bootWith: Search['bootWith']) {
    this.answers = answers;
    this.bootWith = bootWith;
  }

  /** Makes the changes, and then all that follow from the boots. */
  async after(state: Omit<State, 'boot'>, changes: readonly Change[]): Promise<State> {
    const setup = changes.reduce((each, { apply }) => apply(each), state.setup);
    this.boots++;
    const boot = await this.bootWith(setup);
    const unproven = state.unproven && gainOf(boot, state.unproven.before.boot) > 0 ? undefined : state.unproven;
    const next = { ...state, setup, boot, unproven, changes: [...state.changes, ...changes] };
    const needed = new Map(neededChanges({ ...next, answers: this.answers }).map((each) => [each.text, each]));
    for (const { text } of next.changes) needed.delete(text);
    return needed.size > 0 && this.boots < BOOTS_MAX ? this.after(next, [...needed.values()]) : next;
  }

  /** Undefined when nothing is left to try. */
  async step(state: State): Promise<State | undefined> {
    const { setup, boot, schemas } = state;
    if (this.boots >= BOOTS_MAX) return this.undo(state);
    const tried = [...state.changes.map((each) => trialOf(state, each)), ...this.undone.keys()];
    const possible = possibleChanges({ ...state, answers: this.answers }).find(
      (each) => !tried.includes(trialOf(state, each)) && !state.rejected.includes(rejectionOf(state, each)),
    );
    const hasFailed = boot.reached === 'no schema' && setup.migrations.length > 0;
    const needsTables =
      !hasFailed && (lacksTables(boot) || lacksColumns(boot)) && !hasWrite(boot) && schemas.length > 0;
    // A service that migrates first asks for its table of migrations, which is no sign of a missing schema.
    if (possible !== undefined && (!needsTables || possible.text === migrationChanges(state)[0]?.text))
      return this.attempt(state, possible);
    if (needsTables) return this.completeSchema(state);
    // At last it goes on without a schema, to see what else is in the way.
    return this.undo(state) ?? (hasFailed ? this.nextSchema({ ...state, failed: state.failed ?? state }) : undefined);
  }

  private async attempt(state: State, change: Change): Promise<State> {
    const next = await this.after(state, [change]);
    const gain = gainOf(next.boot, state.boot);
    if (gain > 0) return next;
    // A boot that fails for another reason may have got past the first one.
    if (gain === 0 && !change.mustAdvance && !hasWrite(state.boot) && reasonOf(next.boot) !== reasonOf(state.boot))
      return change.isGuess ? { ...next, unproven: { guess: change, before: state } } : next;
    return { ...state, rejected: [...state.rejected, rejectionOf(state, change)] };
  }

  private undo({ unproven, boot }: State): State | undefined {
    if (unproven) this.undone.set(trialOf(unproven.before, unproven.guess), { guess: unproven.guess, boot });
    return unproven?.before;
  }

  private nextSchema({ setup, schemas, ...rest }: State): Promise<State> {
    return this.after({ ...rest, setup: { ...setup, migrations: schemas.slice(0, 1) }, schemas: schemas.slice(1) }, []);
  }

  private async completeSchema(state: State): Promise<State> {
    let next = await this.nextSchema(state);
    const [remedy] = migrationChanges(next);
    if (remedy !== undefined) next = await this.after(next, [remedy]);
    const hasTables = next.boot.reached !== 'no schema' && !lacksTables(next.boot);
    return hasTables && (lacksTables(state.boot) || !lacksColumns(next.boot))
      ? next
      : { ...state, schemas: next.schemas };
  }
}

export async function settle(answers: Answers, bootWith: (setup: Setup) => Promise<Boot>): Promise<Settled> {
  const search = new Search(answers, bootWith);
  const schemas = [...answers.migrations.slice(1), ...answers.lastResorts];
  let state = await search.after({ setup: firstSetup(answers), changes: [], schemas, rejected: [] }, []);
  for (let next = await search.step(state); next !== undefined; next = await search.step(state)) state = next;
  const undone = [...search.undone.values()]
    .filter(({ boot }) => gainOf(state.boot, boot) <= 0)
    .map(({ guess, boot }) => `A guess was tried and taken back: "${guess.text}" It led to: ${headlineOf(boot)}`);
  return { ...settled(state, notGenerated(answers).length > 0), undone };
}

/** A migration that fails is left out only if the service does without it, and if it does not just wait for a build. */
function settled(state: State, needsBuild: boolean): Settled {
  const { setup: last, boot: seen, failed } = state;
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
