/**
 * An error is an answer too. Once a node has served a kind of operation to a client in a calm window, it must go on doing
 * so until the window ends. The rule reads no text, and needs no time in the config. It is for each client, because each
 * finds out by itself that a restart has broken its connection.
 */

import { allows } from '../../engine/histories/workloads/allowances.ts';
import { type Attempt, isOfWatch, isOk, itemsOf, nameOf } from '../../engine/histories/workloads/attempt.ts';
import { inputText } from '../../engine/histories/workloads/words.ts';
import { checksIn } from '../../plan/facts/check-log.ts';
import { OF_ERRORS } from '../../plan/facts/facts.ts';
import { kindOfLine } from '../../plan/line-kinds.ts';
import { masked } from '../../plan/secrets/masking.ts';
import { digestOf } from '../../plan/secrets/source-lines.ts';
import { cut } from '../../report/explain/words.ts';
import type { Machine } from '../../sim/host/machine.ts';
import { MS, type Us } from '../../sim/time.ts';
import { noteAnomaly } from '../../system/explain/notes.ts';
import type { ClusterRun } from '../../system/run/replication.ts';
import { allowHint } from '../checks/switches.ts';
import { CalmAnswers } from '../clients/calm-answers.ts';
import type { WorkloadClients } from '../clients/clients.ts';
import { kindOfWrite } from '../clients/serving-pattern.ts';
import { CalmWindows, type Watched } from './calm-windows.ts';
import { hasLostConflict } from './conflicts.ts';

/** One hidden cause explains one spell of errors. Even without pre-votes, leaders do not change so often after a fault. */
const SPELLS_MIN = 5;
const LENGTH_MAX = 200;
const [ERROR, REFUSAL] = OF_ERRORS;

/** An operation that has ended in a calm window. */
interface Answer {
  readonly attempt: Attempt;
  readonly atUs: Us;
  /** The adapter's words, if the operation has failed. */
  readonly error: string | undefined;
  /** The window and the node. */
  readonly place: string;
  readonly mayHaveHiddenCause: boolean;
  /** The earlier success in that place, after which this operation had to succeed too. */
  readonly proof: Attempt | undefined;
}

const kindOf = (attempt: Attempt): string => `${nameOf(attempt.input)} ${kindOfWrite(attempt)}`;
const siteOf = ({ attempt }: Answer) => (attempt.outcome === 'not-done' ? REFUSAL : ERROR);

/** A follower may turn a client away with false, and answer a repeated write from its own table. */
const showsService = (attempt: Attempt): boolean =>
  isOk(attempt) && attempt.output !== false && !('isRepeat' in attempt.input);

export class UnexplainedErrors {
  private readonly windows: CalmWindows;
  private readonly run: ClusterRun;
  private readonly clients: WorkloadClients;
  private readonly answers: Answer[] = [];
  /** By place: the first success of each client, of each kind, and of each pair of those. */
  private readonly proofs = new Map<string, Attempt>();
  /** By window and name: whether a watch that was opened in that window has delivered anything. */
  private readonly watches = new Map<string, boolean>();

  constructor(run: ClusterRun, cluster: Watched, clients: WorkloadClients) {
    this.run = run;
    this.clients = clients;
    this.windows = new CalmWindows(run, cluster);
    const calm = new CalmAnswers(run.engine, cluster, this.windows);
    clients.onOutcome = (attempt, node, error) => {
      this.onOutcome(attempt, node, error);
      calm.mark(attempt, node);
    };
  }

  private onOutcome(attempt: Attempt, node: Machine, error: string | undefined): void {
    const { history, workload } = this.clients;
    const atUs = this.run.engine.world.nowUs;
    const windowUs = this.windows.windowOf(attempt, node);
    if (windowUs === undefined || (isOfWatch(attempt.input) && !this.mustGoOn(attempt, windowUs))) return;
    if (error !== undefined && hasLostConflict(attempt, history, atUs, workload.timeoutMs * MS)) return;
    const place = `${windowUs} ${node.name}`;
    const [ofClient, ofKind] = [`${place} ${attempt.client}`, `${place} ${kindOf(attempt)}`];
    const ofBoth = `${ofClient} ${kindOf(attempt)}`;
    const before = (key: string): Attempt | undefined => {
      const success = this.proofs.get(key);
      return success && success.returnSeq < attempt.callSeq ? success : undefined;
    };
    // Without faults no connection is stale, so any success shows that a client reaches its node.
    const takesAny = this.windows.isUntouched && (before(ofKind) !== undefined || this.isReady(node, windowUs));
    const proof = before(ofBoth) ?? (takesAny ? before(ofClient) : undefined);
    if (showsService(attempt))
      for (const key of [ofClient, ofKind, ofBoth]) if (!this.proofs.has(key)) this.proofs.set(key, attempt);
    this.answers.push({ attempt, atUs, error, place, proof, mayHaveHiddenCause: this.windows.mayHideCause });
  }

  /**
   * The adapter may open a watch and answer its polls by itself, and hears late that a fault has broken an older one.
   * So a watch must go on once it has been opened and has delivered something in this window.
   */
  private mustGoOn(attempt: Attempt, windowUs: Us): boolean {
    const watch = `${windowUs} ${Reflect.get(attempt.input, 'watcher')}`;
    if (attempt.input.op === 'watch') this.watches.set(watch, false);
    if (attempt.input.op !== 'poll' || !this.watches.has(watch)) return false;
    if (itemsOf(attempt).length > 0) this.watches.set(watch, true);
    return this.watches.get(watch) === true;
  }

  /** To be called when the run is over, so that an error hides no graver finding. */
  check(): void {
    const { engine } = this.run;
    const checks = checksIn(engine.world);
    const isConfirmed = this.windows.confirmed();
    const answers = this.answers.filter(({ atUs }) => isConfirmed(atUs));
    const groups = [...Map.groupBy(answers, ({ place, attempt }) => `${place} ${kindOf(attempt)}`).values()];
    const served = groups.filter((group) => group.some(({ attempt }) => showsService(attempt)));
    const canFail = (group: Answer[]): Answer[] =>
      group.filter((each) => each.proof && (!each.mayHaveHiddenCause || group.length >= 2 * SPELLS_MIN));
    const sites = OF_ERRORS.filter((site) => !allows(this.clients.workload, site));
    const found = sites.flatMap((site) => served.flatMap((group) => this.unexplainedIn(group, site)));
    for (const site of sites) {
      checks.compared('errors', site, '', served.flatMap(canFail).length);
      checks.leftOut('errors', site, 'no window was calm for long enough');
    }
    if (sites.length > 0 && !this.windows.seesElections)
      checks.leftOut('other', 'single errors under faults', "no `state` shows each leader's term");
    // An accepted error must not hide one of another kind.
    const sorted = found.toSorted((one, other) => one.atUs - other.atUs);
    for (const [first] of Map.groupBy(sorted, (each) => `${siteOf(each)} ${needsOf(each)}`).values())
      this.report(first!);
  }

  /** A node that takes writes, under a leader that stays, owes each kind that it serves at any time in the window. */
  private isReady(node: Machine, windowUs: Us): boolean {
    const isOwn = (write: Attempt): boolean => write.node === node.name && write.callUs > windowUs;
    return this.windows.seesElections && this.clients.writes.some(isOwn);
  }

  /** `group` has the answers of one node to one kind of operation in one window. */
  private unexplainedIn(group: readonly Answer[], site: string): Answer[] {
    const errors = group.filter((each) => each.error !== undefined && each.proof && siteOf(each) === site);
    const successes = group.filter(({ attempt }) => showsService(attempt));
    const recoveryFrom = (error: Answer): Answer | undefined =>
      successes.find(({ attempt }) => attempt.callUs >= error.atUs);
    let [spells, recoveredUs] = [0, -1];
    for (const error of errors)
      if (error.attempt.callUs >= recoveredUs)
        [spells, recoveredUs] = [spells + 1, recoveryFrom(error)?.atUs ?? Infinity];
    // Errors without an end belong to the stall that has failed the run, or follow an election that nothing shows.
    const mayLast = this.windows.seesElections && !this.run.engine.failed;
    const lastSuccessUs = successes.at(-1)!.attempt.callUs;
    return errors.filter(
      ({ atUs, mayHaveHiddenCause }) =>
        (mayLast || atUs <= lastSuccessUs) && (!mayHaveHiddenCause || spells >= SPELLS_MIN),
    );
  }

  private report(answer: Answer): void {
    const { engine } = this.run;
    const { attempt, proof, atUs } = answer;
    const [site, needs] = [siteOf(answer), needsOf(answer)];
    const problem = `${inputText(attempt.input)} ${site === REFUSAL ? 'was refused' : 'failed'} on ${attempt.node}, which had served that client, although no fault was in force`;
    const failed = { ...attempt, returnUs: atUs };
    noteAnomaly(engine.world, [proof!, failed], {}, engine.findings.length > 0 ? problem : undefined);
    engine.report('INV-WORKLOAD', site, {
      problem,
      adapterError: wordsOf(answer),
      needs,
      conditions: needs,
      ...allowHint(site),
    });
  }
}

const wordsOf = ({ error = '' }: Answer): string => cut(masked(error), LENGTH_MAX);

/** These are published, so they have only a digest of the adapter's words. */
const needsOf = (answer: Answer): string[] => [
  `an error of a ${nameOf(answer.attempt.input)}`,
  `the reason ${digestOf(kindOfLine(wordsOf(answer)))}`,
];
