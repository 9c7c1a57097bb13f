import { type Attempt, isOk, nameOf } from '../../engine/histories/workloads/attempt.ts';
import { kindOf } from '../../engine/histories/workloads/kind-table.ts';
import type { Machine } from '../../sim/host/machine.ts';
import { broken } from '../../sim/invariant.ts';
import { MS, type Us } from '../../sim/time.ts';
import type { ClusterRun } from '../../system/run/replication.ts';
import { markFinal } from '../checks/check.ts';
import type { Steps } from '../workloads/script.ts';
import type { WorkloadClients } from './clients.ts';
import { type Contact, Wire } from './wire.ts';

/** An error that comes later than this after the node's last bytes is the client's own timeout, and no refusal. */
const PROMPT_US = 250 * MS;
const RETRIES_MAX = 2;

/** One attempt to read all data through a node. */
export interface Reading {
  /** The operation at which it has stopped. */
  readonly failed: Attempt | undefined;
  readonly error: string;
  /** The answers so far, if they lack something. */
  readonly lacking: readonly Attempt[] | undefined;
  /** What the network shows of the node's part. It is `bypassed` if the adapter has not tried to reach it, or another node has answered for it. */
  readonly part: 'answered' | 'silent' | 'bypassed';
}

interface Asked {
  readonly answers: readonly Attempt[];
  readonly part: Reading['part'];
}

/** Sends the requests of the end of a run, one at a time. */
export class Reader {
  readonly clients: WorkloadClients;
  private readonly run: ClusterRun;
  private readonly wire: Wire;
  private readonly onStuck: () => void;

  constructor(run: ClusterRun, clients: WorkloadClients, onStuck: () => void) {
    this.run = run;
    this.clients = clients;
    this.wire = new Wire(run.engine.world, clients.first.machine);
    this.onStuck = onStuck;
  }

  /** Runs until the client has done these steps. Returns undefined if the run is over before that. */
  perform<Result>(steps: Steps<Result>, client = this.clients.first): Result | undefined {
    const { engine, waitFor } = this.run;
    let result: Result | undefined;
    function* task(): Steps {
      result = yield* steps;
    }
    client.tasks.push(task());
    waitFor(() => result !== undefined, engine.world.nowUs + 2 * engine.subject.restUsMax + this.timeoutUs);
    if (result === undefined) this.onStuck();
    return result;
  }

  /** Directs steps at one node. Once it has served, a failed request is repeated, so that a long read need not start again. */
  *on<Result>(node: Machine, steps: Steps<Result>): Steps<Result> {
    const client = this.clients.first;
    let hasServed = false;
    let next = steps.next();
    while (!next.done) {
      client.node = node;
      let answer = yield next.value;
      for (let retries = 0; hasServed && !isOk(answer) && retries < RETRIES_MAX; retries++) {
        client.node = node;
        answer = yield next.value;
      }
      hasServed = isOk(answer);
      next = steps.next(answer);
    }
    return next.value;
  }

  /** Reads all data through a node, which has been free of faults since `sinceUs`. Complete answers become final. */
  read(node: Machine, sinceUs: Us, isBrief: boolean): Reading {
    const { clients } = this;
    let asked = this.perform(this.ask(node, sinceUs, isBrief));
    const { heldMs } = kindOf(clients.workload);
    // Only a grant shows the node's token, so the lease of an owner that has walked away gets the time to end.
    if (heldMs !== undefined && asked?.answers[0]?.output === false) {
      const { engine } = this.run;
      const waitUs = Math.min(heldMs * MS, engine.subject.restUsMax);
      if (engine.advance(engine.world.nowUs + waitUs)) asked = this.perform(this.ask(node, sinceUs, isBrief));
    }
    const { answers = [], part = 'silent' } = asked ?? {};
    const failed = asked === undefined ? clients.history.at(-1) : answers.find((each) => !isOk(each));
    const served = clients.script.readAll === undefined ? [] : answers.filter(isOk);
    const isComplete = served.length === 0 || clients.passesAsFinal(served);
    if (isComplete) markFinal(served);
    else clients.check();
    const error = failed === undefined ? '' : clients.errorOf(nameOf(failed.input));
    return { failed, error, lacking: isComplete ? undefined : served, part };
  }

  /** Whether the node has sent the client any data since then. */
  hasAnswered(node: Machine, sinceUs: Us): boolean {
    return this.wire.contactOf(node).answeredUs >= sinceUs;
  }

  private get timeoutUs(): Us {
    return this.clients.workload.timeoutMs * MS;
  }

  private *ask(node: Machine, sinceUs: Us, isBrief: boolean): Steps<Asked> {
    const { script, first } = this.clients;
    const beganUs = this.run.engine.world.nowUs;
    const judged = (answers: readonly Attempt[]): Asked => {
      const contact = this.wire.contactOf(node);
      const failed = answers.find((each) => !isOk(each));
      const part = failed ? this.partInFailure(contact, failed, sinceUs) : partInSuccess(contact, beganUs, sinceUs);
      return { answers, part };
    };
    if (script.readAll !== undefined) return judged(yield* this.on(node, script.readAll(isBrief)));
    // A lock cannot be read, so the node is asked for it. The release that follows may go to any node.
    first.node = node;
    const steps = script.write(first.draw);
    let asked: Asked | undefined;
    for (let next = steps.next(); !next.done;) {
      const answer = yield next.value;
      asked ??= judged([answer]);
      next = steps.next(answer);
    }
    return asked ?? broken('a write has no request');
  }

  private partInFailure(contact: Contact, { callUs }: Attempt, sinceUs: Us): Reading['part'] {
    const { nowUs } = this.run.engine.world;
    const hasTimedOut = nowUs - callUs >= this.timeoutUs;
    // Some servers turn a client away by closing the connection that they have just accepted.
    const lastUs = Math.max(contact.answeredUs, contact.acceptedUs >= callUs ? contact.closedUs : -1);
    if (lastUs >= callUs && nowUs - lastUs < Math.min(PROMPT_US, this.timeoutUs / 2) && !hasTimedOut) return 'answered';
    return contact.askedUs < sinceUs && !hasTimedOut ? 'bypassed' : 'silent';
  }
}

/** A client library may get its answer from another node. That proves nothing about this one, even if it was asked too. */
function partInSuccess({ askedUs, answeredUs, spokeUs }: Contact, beganUs: Us, sinceUs: Us): Reading['part'] {
  if (askedUs < beganUs) return 'bypassed';
  if (answeredUs >= beganUs) return 'answered';
  return spokeUs >= sinceUs ? 'bypassed' : 'silent';
}
