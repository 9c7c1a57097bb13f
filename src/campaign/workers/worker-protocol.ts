import type { RunOptions, RunOutcome } from '../../engine/run.ts';
import type { FilesRead, System } from '../../engine/system.ts';
import { systemOf } from '../../engine/systems/known.ts';
import { wantFormerNames } from '../../plan/former-names/wanted.ts';
import type { RunPlan } from '../../plan/plan.ts';
import { quotesInData } from '../../plan/publishing/data.ts';
import { forgetQuotes } from '../../plan/publishing/knowledge.ts';
import { quotesIn } from '../../plan/publishing/text.ts';
import type { FileUse } from '../../plan/real-files.ts';
import type { RunResult } from '../../plan/result.ts';
import { isUserError } from '../../plan/user-error.ts';
import type { runPlan } from '../../scenarios/run.ts';
import type { ScenarioPlaces } from '../../scenarios/selection/scenario-source.ts';
import { collectFor, type SentNews } from '../code-coverage/reached.ts';
import { type PackedCalls, packedCalls } from '../settle/differing-call.ts';
import { sendStepsWith } from './first-steps.ts';
import { endWithParent } from './parent-watch.ts';
import { runClockMs } from './run-clock.ts';

/** Runs one plan; as a type, so that nothing is loaded for it and tests can hand in another. */
export type RunPlanFunction = typeof runPlan;

/** To a worker: run this plan. Plans travel as JSON text, so that every run is a run of a serialised plan. */
export interface RunRequest {
  readonly planJson: string;
  /** Whether findings are to carry the names that earlier releases gave them. */
  readonly formerNames?: boolean;
  /** Whether the result is to carry coverage features (R25). */
  readonly coverage?: boolean;
  /** A property whose failure ends the run in any case. */
  readonly stopAt?: string | undefined;
  /** Further options of the run. The answer then has what shrinking needs besides the result. */
  readonly trial?: Pick<RunOptions, 'stopAt' | 'recordDecisions' | 'waitUs'>;
  /** A time of `Date.now()` at which the run is given up. */
  readonly endsAtMs?: number | undefined;
  /** Leaves out what a campaign does not store: commands, and the checkpoints of a run that passed. */
  readonly slim?: boolean;
  /** Asks for the files of this release that the worker's runs have read so far. */
  readonly filesOf?: string | undefined;
  /** Asks for the places in binaries that no earlier run of this worker has reached for the gate of this name. */
  readonly reachedFor?: string | undefined;
  /** Asks for the explanation of a failure too. A worker that cannot give one only runs the plan. */
  readonly explain?: ExplainRequest | undefined;
}

export interface ExplainRequest {
  /** Of the first run. A second run that differs is not explained. */
  readonly traceHash: string;
  readonly versions: { readonly firedrill: string; readonly node: string };
  /** What the run without faults has shown. A worker may not have made that run. */
  readonly shown: Pick<System, 'digest' | 'environment' | 'heads' | 'firstRun'>;
  /** Where the command has found its scenarios. A recording includes the page of its scenario. */
  readonly places?: ScenarioPlaces | undefined;
  /** No check of the explanation goes on after this much real time, or after that time of `Date.now()`. */
  readonly allowedMs: number;
  readonly endsAtMs?: number;
  /** Asks to explain a smaller plan, if a few runs find one within `forMs`. `first` is the run that has failed. */
  readonly cut?: { readonly first: Pick<RunOutcome, 'result' | 'faultsInForce'>; readonly forMs: number } | undefined;
  /** Asks to shrink a confirmed failure, and to explain the result. The plan runs first unless its run is given. */
  readonly shrink?: {
    /** How long a recorded run of the whole plan is expected to take. */
    readonly recordingMs: number;
    readonly first?: Pick<RunOutcome, 'result' | 'faultsInForce'> | undefined;
    /** The labels of the faults among the steps of the failure. */
    readonly inSteps?: readonly string[];
  };
}

type Explainer = (
  plan: RunPlan,
  request: ExplainRequest,
) => Promise<Pick<RunOutcome, 'result' | 'calls' | 'faultsInForce'> & Pick<PoolRun, 'explained' | 'isOfShortPlan'>>;

let explainer: Explainer | undefined;

/** For the entry of a worker that may load the layers above this one. */
export function explainWith(explain: Explainer): void {
  explainer = explain;
}

/** A result without its plan, which the parent has. */
export type PlanlessResult = Omit<RunResult, 'plan'>;

/** A finished run: the result and the wall time around it, which is never part of a result (R21). */
export interface PoolRun {
  readonly result: RunResult;
  readonly wallMs: number;
  /** The plan that was asked for, if the run has rewritten it. */
  readonly sent?: RunPlan;
  readonly files?: FilesRead;
  /** The answer to `RunRequest.reachedFor`. */
  readonly code?: SentNews | undefined;
  /** The answer to `RunRequest.trial`. */
  readonly trial?: Pick<RunOutcome, 'decisions' | 'invoked' | 'faultsInForce' | 'isHasty'>;
  /** The answer to `RunRequest.explain`. */
  readonly explained?: unknown;
  /** The result is that of a smaller plan with the same failure, which has run twice in the place of the one that was sent. */
  readonly isOfShortPlan?: true;
  /** Of a failed run. */
  readonly faultsInForce?: RunOutcome['faultsInForce'];
  readonly calls?: PackedCalls;
}

interface DoneAnswer extends Omit<PoolRun, 'result' | 'sent'> {
  readonly kind: 'done';
  readonly result: PlanlessResult;
  /** Only if the run has rewritten it. */
  readonly plan?: RunPlan;
  /** What this run has done with real files that no earlier run of the worker has. */
  readonly fileUses?: readonly FileUse[];
}

/** From a worker: one answer for each request, in order. */
export type RunAnswer = Answer & { readonly quotes?: readonly string[] };

type Answer =
  | DoneAnswer
  /** The engine threw. `user`: because the plan cannot be run, else it is our bug. */
  | { readonly kind: 'threw'; readonly user: boolean; readonly text: string };

/**
 * Serves run requests in a child process, one at a time, until the parent goes away. The engine is loaded once, before
 * the first request is looked at, so that no run pays for it or is shaped by it.
 */
export function serveRuns(load: () => Promise<RunPlanFunction>): void {
  endWithParent();
  sendStepsWith((message) => void process.send?.({ ...message, quotes: quotesIn(message.text) }));
  const loaded = load();
  let turn: Promise<void> = Promise.resolve();
  process.on('message', (request: RunRequest) => {
    turn = turn.then(() => answerWithQuotes(loaded, request)).then((message) => void process.send?.(message));
  });
  process.on('disconnect', () => process.exit(0));
  // Ctrl-C reaches the whole process group; the parent decides what becomes of its workers.
  process.on('SIGINT', () => {});
}

/** Only this process has seen what the programs have said, so it tells the parent which parts of its answer quote them. */
async function answerWithQuotes(loaded: Promise<RunPlanFunction>, request: RunRequest): Promise<RunAnswer> {
  forgetQuotes();
  const given = await answer(loaded, request);
  const isPlain = given.kind === 'done' && given.result.verdict === 'passed';
  return isPlain ? given : { ...given, quotes: quotesInData(given) };
}

export async function answer(loaded: Promise<RunPlanFunction>, request: RunRequest): Promise<RunAnswer> {
  const { planJson, coverage, slim, stopAt, filesOf, endsAtMs } = request;
  if (request.formerNames) wantFormerNames();
  const mustStop = endsAtMs === undefined ? undefined : () => Date.now() >= endsAtMs;
  const until = stopAt === undefined ? {} : { stopAt: { property: stopAt } };
  try {
    const runPlan = await loaded;
    const plan = JSON.parse(planJson) as RunPlan;
    const takeReached = collectFor(request.reachedFor);
    const startedMs = runClockMs();
    const how = { recording: false, coverage: coverage ?? false, mustStop, ...until, ...request.trial };
    const outcome: Awaited<ReturnType<Explainer>> & Partial<RunOutcome> =
      request.explain && explainer ? await explainer(plan, request.explain) : await runPlan(plan, how);
    const { result, explained, isOfShortPlan, calls, records: _, ...trial } = outcome;
    const wallMs = Math.round(runClockMs() - startedMs);
    const read = filesOf !== undefined && { files: systemOf(plan.system).own!.filesRead(filesOf) };
    const rewritten = result.plan !== plan && { plan: result.plan };
    return {
      kind: 'done',
      ...rewritten,
      result: slim === true ? slimmed(result) : planless(result),
      wallMs,
      ...read,
      code: takeReached?.(result),
      explained,
      ...(isOfShortPlan && { isOfShortPlan }),
      ...(request.trial && { trial }),
      ...(result.verdict === 'failed' && { faultsInForce: trial.faultsInForce }),
      ...(calls && { ...packedCalls({ calls }), fileUses: systemOf(plan).realFiles?.takeNew() ?? [] }),
    };
  } catch (error) {
    const user = isUserError(error);
    const text = error instanceof Error ? (user ? error.message : (error.stack ?? error.message)) : String(error);
    return { kind: 'threw', user, text };
  }
}

function planless({ plan: _, ...rest }: RunResult): PlanlessResult {
  return rest;
}

function slimmed(result: RunResult): PlanlessResult {
  const traceCheckpoints = result.verdict === 'passed' ? [] : result.traceCheckpoints;
  return { ...planless(result), commands: [], traceCheckpoints };
}
