/** The `monitor` commands, which show the simulation around the stopped node. */
import { systemOf } from '../../../cluster/registry/registry.ts';
import type { Engine } from '../../../engine/engine.ts';
import { isUserError } from '../../../plan/user-error.ts';
import { faultTurn } from '../../../report/explain/fault-moments.ts';
import { painter } from '../../../report/paint.ts';
import { outputOf } from '../../../system/explain/output.ts';
import { readTimeUs } from '../../argument-values.ts';
import { logLines, logsWithin } from '../../terminal/logs.ts';
import { type Destination, type Failure, timeText, toStep, toTime } from './failure.ts';

const USUAL_LINES = 20;
const HELP = [
  'monitor time                 the simulated time',
  'monitor faults               the faults in force',
  `monitor logs [NODE] [COUNT]  the last lines that the nodes have printed so far (default: ${USUAL_LINES})`,
  'monitor steps                the steps of the explanation',
  'monitor goto STEP|TIME       lets the next `continue` go there, such as 3 or 1.5s, also backwards',
];

export class Monitor {
  /** Set by `goto`, until the run has stopped there or has been interrupted. */
  destination: Destination | undefined;
  private readonly failure: Failure;

  constructor(failure: Failure) {
    this.failure = failure;
  }

  answer(line: string, engine: Engine): string[] {
    const [command = '', ...words] = line.trim().split(/\s+/);
    switch (command) {
      case 'time':
        return [`The simulated time is ${timeText(engine.world.nowUs)}.`];
      case 'faults':
        return this.faults(engine);
      case 'logs':
        return this.logs(engine, words);
      case 'steps':
        return this.steps();
      case 'goto':
        return [this.goTo(words.join(' '))];
      default:
        return command === 'help' || command === '' ? HELP : [`There is no command ${command}. These exist:`, ...HELP];
    }
  }

  /** The run under the debugger is the recorded one, and has come this far in it. */
  private recordsSoFar({ world }: Engine): Failure['recorded']['records'] {
    const { count } = world.trace;
    return this.failure.recorded.records.filter(
      ({ index, atUs }) => index < count || (index === count && atUs < world.nowUs),
    );
  }

  private faults(engine: Engine): string[] {
    const { plan, recorded } = this.failure;
    const { world, nemesis } = engine;
    const nameOf = (host: number): string => world.machines[host]?.name ?? '';
    const lines = nemesis.activeLabels.flatMap((label) => {
      const { atUs = 0, event } =
        recorded.records.findLast(
          (each) => each.atUs <= world.nowUs && each.event?.type === 'fault' && each.event.fault.label === label,
        ) ?? {};
      if (event?.type !== 'fault') return [];
      return [`since ${timeText(atUs)}: ${faultTurn(event, systemOf(plan).faults, nameOf)}`];
    });
    const down = world.machines.filter(({ isUp, id }) => !isUp && id < plan.cluster.replicaCount);
    return [...(lines.length > 0 ? lines : ['No fault is in force.']), ...down.map(({ name }) => `${name} is down.`)];
  }

  private logs(engine: Engine, words: readonly string[]): string[] {
    const { plan, recorded } = this.failure;
    const names = engine.world.machines.map(({ name }) => name);
    const count = words.find((word) => /^[1-9]\d*$/.test(word));
    const name = words.find((word) => word !== count) ?? null;
    if (name !== null && !names.includes(name)) return [`There is no host ${name}. These exist: ${names.join(', ')}.`];
    const soFar = { result: { ...recorded.result, findings: engine.findings }, records: this.recordsSoFar(engine) };
    const lines = logsWithin(outputOf(systemOf(plan), soFar), null, engine.world.nowUs, name);
    return logLines(lines.slice(-Number(count ?? USUAL_LINES)), painter(false));
  }

  private steps(): string[] {
    const { steps } = this.failure;
    if (steps.length === 0) return ['This run has no explanation.'];
    return steps.map(({ atUs, actor, text, source }, index) => {
      return `${String(index + 1).padStart(2)}. ${timeText(atUs)}  ${actor}: ${text}${source ? `  [${source}]` : ''}`;
    });
  }

  private goTo(word: string): string {
    const { steps, recorded } = this.failure;
    const usage = 'Give a number that `monitor steps` lists, or a time with its unit, such as 1.5s.';
    const isStep = /^\d+$/.test(word);
    if (isStep && !(Number(word) - 1 in steps)) return usage;
    try {
      const destination = isStep ? toStep(steps, Number(word) - 1) : toTime(readTimeUs('goto', word)!);
      if (destination.atUs > recorded.result.virtualUs)
        return `The run ends at ${timeText(recorded.result.virtualUs)}.`;
      this.destination = destination;
      return `The next \`continue\` passes all breakpoints, and stops just before ${destination.words}.`;
    } catch (error) {
      if (isUserError(error)) return usage;
      throw error;
    }
  }
}
