/**
 * For runbooks that are typed on a machine which runs everything. The services still have hosts of their own, so that a
 * fault can hit one alone. The operator's host shows their units, logs and ports as if they were its own.
 */
import { type CommandResult, type OperatorCommand, ok } from '../../../platform/host/command.ts';
import { unitName } from '../../../platform/host/tools/services/units.ts';
import type { Fleet } from '../fleet.ts';
import { machineAt, type Service } from '../site.ts';

/** A call of systemctl or journalctl for each service that it names, on that service's host. */
export function onServiceHosts(command: OperatorCommand<Fleet>): OperatorCommand<Fleet> {
  const forwarded: OperatorCommand<Fleet> = function* (argv, stdin, ctx) {
    const { site } = ctx.fleet;
    const serviceIn = (word: string): Service | undefined =>
      site.services.find(({ name }) => name === unitName(word.replace(/^(--unit=|-u(?=.))/, '')));
    const named = [...new Set(argv.flatMap((word) => serviceIn(word) ?? []))];
    if (!site.oneHost || ctx.onHost !== machineAt(site, site.operator).name || named.length === 0)
      return yield* command(argv, stdin, ctx);
    let all: CommandResult = ok('');
    for (const service of named) {
      const isOthers = (word = ''): boolean => (serviceIn(word) ?? service) !== service;
      const own = argv.filter((word, at) => !isOthers(word) && !(/^(-u|--unit)$/.test(word) && isOthers(argv[at + 1])));
      const result = yield* command(own, stdin, { ...ctx, onHost: machineAt(site, service.pool[0]!).name });
      const { stdout, stderr, code } = all;
      all = {
        ...all,
        ...result,
        stdout: stdout + result.stdout,
        stderr: stderr + result.stderr,
        code: code || result.code,
      };
    }
    return all;
  };
  return Object.assign(forwarded, command);
}
