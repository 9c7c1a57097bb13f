import { type ChildProcess, fork } from 'node:child_process';
import { findSystem } from '../../engine/systems/known.ts';
import type { RunPlan } from '../../plan/plan.ts';
import { learnFrom } from '../../plan/publishing/data.ts';
import { quoted } from '../../plan/publishing/knowledge.ts';
import type { InconclusiveReason } from '../../plan/result.ts';
import { type StepsMessage, showSteps } from './first-steps.ts';
import { RENEWED_SHARE, RESIDENT_BYTES_MAX_DEFAULT, watchMemory } from './memory-watch.ts';
import { hearRunProgress } from './run-progress.ts';
import { workerFlags } from './worker-flags.ts';
import type { PoolRun, RunAnswer, RunRequest } from './worker-protocol.ts';

export interface WorkerOptions {
  /** Entry of a worker; tests hand in one that misbehaves. */
  readonly worker: URL;
  /** Resident memory at which a worker is killed, its run lost (default: `RESIDENT_BYTES_MAX_DEFAULT`). */
  readonly residentBytesMax?: number;
  /** Arguments of Node for the workers, such as a heap limit (default: this process's own and `workerFlags`). */
  readonly workerArguments?: readonly string[];
  readonly env?: NodeJS.ProcessEnv;
}

/** What a dying worker said last; a stack trace fits. */
const STDERR_CHARACTERS_MAX = 4_000;
/**
 * A run that has reported progress is known to be slow, and may be silent this many times longer. A binary can compute for seconds
 * within one event, and a busy machine multiplies that.
 */
const SLOW_RUN_FACTOR = 6;

/** How one try of a plan ended. */
type Try =
  | { readonly kind: 'done'; readonly run: PoolRun }
  | { readonly kind: 'refused'; readonly text: string }
  | { readonly kind: 'lost'; readonly reason: Extract<InconclusiveReason, 'crashed' | 'hung'>; readonly text: string };

/** One child process, started when it is first needed and again after each loss. */
export class Worker {
  private readonly options: WorkerOptions;
  private child: ChildProcess | null = null;
  private onProgress: (() => void) | undefined;
  private said = '';

  constructor(options: WorkerOptions) {
    this.options = options;
  }

  /**
   * Runs `plan`, whose JSON is in the request; one at a time. The child is replaced when it did not answer, answered
   * that our engine threw, or has grown large.
   */
  async run(request: RunRequest, plan: RunPlan, limitMs: number): Promise<Try> {
    const child = (this.child ??= this.start());
    this.said = '';
    let isLarge = false;
    const tried = await new Promise<Try>((settle) => {
      const watch = (ms: number): NodeJS.Timeout =>
        setTimeout(() => end({ kind: 'lost', reason: 'hung', text: timeText(ms) }), ms);
      let timer = watch(limitMs);
      this.onProgress = () => {
        clearTimeout(timer);
        timer = watch(limitMs * SLOW_RUN_FACTOR);
      };
      const onAnswer = (answer: RunAnswer | StepsMessage): void => {
        for (const quote of answer.quotes ?? []) quoted(quote);
        if (answer.kind === 'steps') showSteps(answer.traceHash, answer.text);
        else end(judge(answer, plan));
      };
      const onExit = (code: number | null, signal: string | null): void =>
        end({ kind: 'lost', reason: 'crashed', text: deathText(code, signal, this.said) });
      const onError = (error: Error): void => end({ kind: 'lost', reason: 'crashed', text: error.message });
      const bytesMax = this.options.residentBytesMax ?? RESIDENT_BYTES_MAX_DEFAULT;
      const onOver = (): void => end({ kind: 'lost', reason: 'crashed', text: memoryText(bytesMax) });
      const unwatch = child.pid === undefined ? () => 0 : watchMemory(child.pid, bytesMax, onOver);
      const end = (outcome: Try): void => {
        clearTimeout(timer);
        this.onProgress = undefined;
        isLarge = unwatch() > bytesMax * RENEWED_SHARE;
        child.off('message', onAnswer).off('close', onExit).off('error', onError);
        settle(outcome);
      };
      child.on('message', onAnswer).on('close', onExit).on('error', onError);
      child.send(request, (error) => {
        // A child that died before the request reached it says why in its `close`, which follows.
        if (error !== null && child.connected) onError(error);
      });
    });
    if (tried.kind === 'lost' || isLarge) this.kill();
    return tried;
  }

  kill(): void {
    this.child?.kill('SIGKILL');
    this.child = null;
  }

  private start(): ChildProcess {
    const { worker, env, workerArguments = [...process.execArgv, ...workerFlags()] } = this.options;
    const child = fork(worker, [], { env, stdio: ['ignore', 'ignore', 'pipe', 'ipc'], execArgv: [...workerArguments] });
    // One that dies between two runs is replaced before the next.
    child.on('close', () => {
      if (this.child === child) this.child = null;
    });
    child.stderr?.setEncoding('utf8').on('data', (text: string) => {
      // A run that still advances is not hung, and the limits of its plan will end it.
      if (hearRunProgress(text)) this.onProgress?.();
      else this.said = (this.said + text).slice(-STDERR_CHARACTERS_MAX);
    });
    // Without a listener an error between two runs would end the parent.
    child.on('error', () => {});
    return child;
  }
}

export function judge(answer: RunAnswer, plan: RunPlan): Try {
  if (answer.kind === 'threw')
    return answer.user
      ? { kind: 'refused', text: answer.text }
      : { kind: 'lost', reason: 'crashed', text: answer.text };
  const { kind, result, plan: rewritten, fileUses, quotes: _, ...rest } = answer;
  learnFrom({ result, plan: rewritten ?? plan, explained: rest.explained });
  if (fileUses) findSystem(plan)?.realFiles?.add(fileUses);
  return { kind, run: { ...rest, result: { ...result, plan: rewritten ?? plan }, ...(rewritten && { sent: plan }) } };
}

function timeText(limitMs: number): string {
  return `no result after ${Math.round(limitMs / 100) / 10} s of wall time`;
}

function memoryText(bytesMax: number): string {
  return `memory: the worker passed ${Math.round(bytesMax / 1_048_576)} MiB of resident memory`;
}

function deathText(code: number | null, signal: string | null, said: string): string {
  const end = signal === null ? `the worker exited with code ${code}` : `the worker was killed by ${signal}`;
  const last = said.trim();
  return last === '' ? end : `${end}: ${last}`;
}
