import type { Engine } from '../../engine/engine.ts';
import type { Property } from '../../engine/property.ts';
import type { Reach } from '../../engine/reach.ts';
import type { FindingFacts } from '../../plan/finding-facts.ts';
import type { OperatorStep } from '../../plan/plan.ts';
import type { CommandRecord } from '../../plan/result.ts';
import { startScript } from '../../platform/shell/run-script.ts';
import { mixString } from '../../sim/mix.ts';
import type { Us } from '../../sim/time.ts';
import { judgeJob, judgeStep, SHOWN_MAX } from './judge-step.ts';
import { overlookedIn } from './overlooked.ts';
import { type ShellClock, Shells } from './shells.ts';

/** The operator of a scenario: works through the steps, one script after another, while the world goes on (R22). */
export class Operator<Fleet> {
  readonly records: CommandRecord[] = [];
  /** Sentences about what went wrong, or may go otherwise on a real host, within the steps. */
  readonly overlooked: string[] = [];
  readonly shells: Shells<Fleet>;
  private readonly engine: Engine;
  /** When the jobs have their next turn; null while a step runs, which gives them theirs. */
  private turnUs: Us | null = null;

  constructor(engine: Engine, reach: Reach<Fleet>) {
    this.engine = engine;
    engine.properties.push(stepAsExpected(engine));
    this.shells = new Shells(reach, clockOf(engine), engine.plan.seed | 0);
    engine.subject.surface.runScript = (host, label, script) =>
      engine.appoint(engine.world.nowUs, () => this.runAside(host, label, script));
  }

  /** Runs `steps` in order; stops early when the run has ended. Returns whether all were run. */
  work(steps: readonly OperatorStep[]): boolean {
    this.turnUs = null;
    if (!steps.every((step) => this.engine.running && this.step(step))) return false;
    this.leaveJobs();
    return true;
  }

  /** Lets the jobs in the background go on while no step runs. */
  turn(): void {
    if (this.turnUs === this.engine.world.nowUs) this.leaveJobs();
  }

  /** Somebody else's script, beside the steps. One that goes wrong has not set the scene that its plan means. */
  private runAside(host: number, label: string, script: string): void {
    const { engine, shells } = this;
    let output = '';
    const shell = shells.login(engine.world.machines[host]?.name ?? '', (bytes) => {
      output += bytes;
    });
    const process = startScript(shell, `set -e; ${script}`);
    const turn = (): void => {
      const nextUs = shells.settle();
      if (!process.done && nextUs !== null) engine.appoint(nextUs, turn);
      if (!process.done || process.status === 0) return;
      reportStep(engine, 'mistake', {
        step: label,
        problem: 'exit-code',
        code: process.status,
        wanted: 0,
        output: output.slice(-SHOWN_MAX),
      });
    };
    turn();
  }

  private leaveJobs(): void {
    this.turnUs = this.shells.settle();
    if (this.turnUs !== null) this.engine.appoint(this.turnUs, () => this.turn());
  }

  private step(step: OperatorStep): boolean {
    const { engine, shells } = this;
    const { world } = engine;
    world.mark(`operator:${step.id}`, -1);
    const host = shells.reach.resolveHost(step.on);
    if (host === null) throw new Error(`step ${step.id}: no host ${step.on}; use a host name or alias of the cluster`);
    const startedUs = world.nowUs;
    const index = this.records.length;
    const result = shells.run(step.script, host, step.timeoutUs, undefined, (complaint) => {
      const deviation = judgeJob(step, complaint);
      if (deviation === null) return;
      this.records[index] = { ...(this.records[index] as CommandRecord), asExpected: false };
      engine.tell({ kind: 'step', step, deviation });
    });
    if (result === null) return false;
    const facts = judgeStep(step, result);
    // The end of the output says why a step has failed.
    const kept = (text: string, max: number): string => (facts === null ? text.slice(0, max) : text.slice(-max));
    this.overlooked.push(...overlookedIn(step, result));
    this.records.push({
      step: step.id,
      on: step.on,
      script: step.script,
      startedUs,
      endedUs: world.nowUs,
      code: result.code,
      stdout: kept(result.stdout, 8_192),
      stderr: kept(result.stderr, 4_096),
      asExpected: facts === null,
    });
    engine.tell({ kind: 'step', step, deviation: facts });
    return !engine.failed;
  }
}

/**
 * A step may fail without any event, so two runs that fail in different steps could have one hash. Commands and
 * explanations find a failure by its hash.
 */
function reportStep(engine: Engine, site: string, facts: FindingFacts): void {
  engine.world.trace.foldDraw(mixString(0, `${engine.plan.scenario} ${facts.step}`));
  engine.report('INV-STEP-AS-EXPECTED', site, facts);
}

function stepAsExpected(engine: Engine): Property {
  return {
    id: 'INV-STEP-AS-EXPECTED',
    onEvent(event) {
      if (event.kind !== 'step' || event.deviation === null || event.step.unchecked) return;
      reportStep(engine, event.step.phase, event.deviation);
    },
  };
}

function clockOf(engine: Engine): ShellClock {
  const { world, plan } = engine;
  return {
    nowUs: () => world.nowUs,
    wallMs: (host) => plan.startWallMs + Math.floor((world.machine(host)?.clock.wallUs() ?? world.nowUs) / 1_000),
    bootedUs: (host) => {
      const machine = world.machine(host);
      if (!machine) return 0;
      return machine.powered ? machine.boot.atUs : null;
    },
    advance: (untilUs) => engine.advance(untilUs),
  };
}
