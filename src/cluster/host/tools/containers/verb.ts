import { MS, type Us } from '../../../../sim/time.ts';
import { type CommandResult, failed } from '../../command.ts';
import { type Call, fail, type Steps, sleep, type Tool, type ToolSpec, tool } from '../../tool.ts';
import { parseDurationUs } from '../../wall-time.ts';
import { namespaceOf } from './resources.ts';

export const SHARED = '-n,--namespace=';

/** A subcommand of kubectl, as a row of its suite. Each takes the time of a call to the API. */
export function verb(spec: ToolSpec, body: (call: Call) => Steps | CommandResult): readonly [string, Tool] {
  const command = tool(
    { ...spec, name: `kubectl ${spec.name}`, options: `${spec.options ?? ''} ${SHARED}` },
    function* (call) {
      yield sleep(200 * MS);
      const result = body(call);
      return 'code' in result ? result : yield* result;
    },
  );
  return [spec.name.split(' ').at(-1) as string, command];
}

export function nothingFound(call: Call): CommandResult {
  return failed(
    0,
    call.args.has('-A') ? 'No resources found\n' : `No resources found in ${namespaceOf(call)} namespace.\n`,
  );
}

export function timeoutUsOf({ args }: Call): Us | undefined {
  const text = args.text('--timeout');
  if (text === undefined) return undefined;
  return (
    (/^0$|[hms]$/.test(text) ? parseDurationUs(text) : null) ??
    fail(1, `error: invalid argument "${text}" for "--timeout" flag`)
  );
}
