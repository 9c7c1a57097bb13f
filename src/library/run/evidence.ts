import type { Engine } from '../../engine/engine.ts';
import { NEVER_RETURNED, type Operation } from '../../histories/sequential-model.ts';
import { isUserError, UserError } from '../../plan/user-error.ts';
import type { Machine } from '../../sim/host/machine.ts';
import { checkHistory } from '../check.ts';
import type { Definition, Fail, Outcome, World } from '../definition.ts';

/** What a run leaves for the user's checks, and the way from those to findings. */
export class Evidence {
  readonly history: Operation<unknown, unknown>[] = [];
  isUndecided = false;
  /** Why the run cannot go on, and has no verdict. */
  mistake: UserError | null = null;
  private readonly engine: Engine;
  private readonly lines: string[][] = [];
  private sequence = 0;

  constructor(engine: Engine) {
    this.engine = engine;
  }

  print(host: number, line: string): void {
    (this.lines[host] ??= []).push(line);
  }

  logs(host: number): string[] {
    return [...(this.lines[host] ?? [])];
  }

  invoke(host: number, input: unknown): (output: unknown) => void {
    const operation = { input, output: undefined as unknown, callSeq: this.sequence++, returnSeq: NEVER_RETURNED };
    this.history.push(operation);
    return (output) => {
      operation.output = output ?? null;
      operation.returnSeq = this.sequence++;
      this.engine.returns(host);
    };
  }

  abandon(mistake: UserError): void {
    this.mistake ??= mistake;
    this.engine.failed = true;
  }

  failing(property: string): Fail {
    const plain = (value: unknown) =>
      typeof value === 'string' || Number.isFinite(value) ? (value as string | number) : String(JSON.stringify(value));
    return (name, details = {}) => {
      const entries = typeof details === 'object' ? Object.entries(details ?? {}) : [['detail', details]];
      this.engine.report(
        property,
        String(name),
        Object.fromEntries(entries.map(([key, value]) => [key, plain(value)])),
      );
    };
  }

  machine(name: string): Machine {
    const { world } = this.engine;
    const machine = world.machine(name);
    if (machine === null)
      throw new UserError(
        `the system has no host ${name}`,
        `name one of ${world.machines.map((each) => each.name).join(', ')}`,
      );
    return machine;
  }

  /** Runs a check of the user's: what it throws is a failure. */
  judge(name: string, fail: Fail, check: () => unknown): void {
    try {
      const result = check();
      if (!(result instanceof Promise)) return;
      result.catch(() => {});
      throw new UserError(
        `${name} returns a promise, and a run cannot wait`,
        'make it synchronous; what has to ask a service goes under `auditors`',
      );
    } catch (error) {
      if (isUserError(error)) throw error;
      fail(`${name} throws`, { error: String(error).replace(/\s+/g, ' ') });
    }
  }

  view(nameOnDisk: (file: string) => string): World {
    const { engine } = this;
    const durableBytes: World['durableBytes'] = (host, file) => {
      const { disk } = this.machine(host);
      const size = disk.durableSizeBytes(nameOnDisk(file));
      return size < 0 ? null : disk.peekDurable(nameOnDisk(file), 0, size);
    };
    return {
      get nowUs() {
        return engine.world.nowUs;
      },
      history: this.history,
      logs: (host) => this.logs(this.machine(host).id),
      durableBytes,
      durable: (host, file) => Buffer.from(durableBytes(host, file) ?? []).toString(),
    };
  }

  atEnd(definition: Definition<unknown>, world: World): void {
    const fail = this.failing('INV-AT-END');
    const outcome: Outcome = {
      ...world,
      fail,
      check: (history, model) => {
        if (this.history.length === 0)
          throw new UserError(
            'the history is empty, so checking it proves nothing',
            'let clients enter what they do with operation()',
          );
        const checked = checkHistory(history, model);
        this.isUndecided ||= checked.verdict === 'unknown';
        if (checked.verdict === 'illegal')
          fail('not linearizable', { input: checked.operation.input, output: checked.operation.output });
      },
    };
    this.judge('atEnd', fail, () => definition.atEnd?.(outcome));
  }
}
