/** The run without faults with which `init` ends. */
import { readConfig } from '../../campaign/config.ts';
import { isUserError } from '../../plan/user-error.ts';
import { explanation } from '../../report/findings.ts';
import { UnsupportedUses } from '../programs/unsupported-uses.ts';
import { headline, systemOf } from '../run/seeds.ts';
import { runOn } from '../run/system.ts';

export interface FirstRun {
  /** What kept it from passing; empty when it passed. */
  readonly problems: readonly string[];
  /** Calls that are not simulated, and without which the programs went on. */
  readonly warnings: readonly string[];
  /** The statuses that the client printed, by method and path. */
  readonly statuses: ReadonlyMap<string, readonly number[]>;
}

const LOG_LINES = 8;

export async function firstRun(config: string): Promise<FirstRun> {
  const statuses = new Map<string, number[]>();
  try {
    const system = await systemOf((await readConfig(config))[0]!);
    const { result, subject } = await runOn(
      system,
      { ...system.draw(1), faults: [], rarities: false },
      { recording: true },
    );
    const logsOf = (name: string): string[] => {
      const machine = subject.world.machine(name);
      return machine === null ? [] : subject.evidence.logs(machine.id);
    };
    for (const line of logsOf('client')) {
      const [, status, request] = /^(\d+) ([A-Z]+ \S+)/.exec(line) ?? [];
      if (request !== undefined) statuses.set(request, [...(statuses.get(request) ?? []), Number(status)]);
    }
    const lines = new UnsupportedUses().addMarked(result.reached).warning();
    const warnings = lines.length === 0 ? [] : [lines.join('\n')];
    if (result.verdict === 'passed') return { problems: [], warnings, statuses };
    const [finding] = result.findings;
    const isUnreached = statuses.size === 1 && statuses.get('HEAD /')?.every((status) => status === 0);
    const what =
      isUnreached && finding?.site === 'client-does-not-end'
        ? 'The client never reached the service. Check that it listens on the port of BASE_URL in the config. If it listens only on localhost, give the client the option `localhost` (docs/reference/node-runtime.md).'
        : `The run fails even without faults: ${finding === undefined ? explanation(result) : headline(finding)}`;
    const printed = logsOf('api')
      .slice(-LOG_LINES)
      .map((line) => `  ${line.slice(0, 200)}`);
    return {
      problems: [[what, ...(printed.length > 0 ? ['The service last printed:', ...printed] : [])].join('\n')],
      warnings,
      statuses,
    };
  } catch (error) {
    if (!isUserError(error)) throw error;
    return { problems: [error.message], warnings: [], statuses };
  }
}
