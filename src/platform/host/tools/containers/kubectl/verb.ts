import { MS, type Us } from '../../../../../sim/time.ts';
import { type CommandResult, failed } from '../../../command.ts';
import { type Call, fail, type Steps, sleep, suite, type Tool, type ToolSpec, tool } from '../../../tool.ts';
import { parseDurationUs } from '../../../wall-time.ts';
import type { ApiCall } from './api.ts';
import { apiOf } from './kinds/kinds.ts';
import { namespaceOf } from './look-up.ts';

export const SHARED = '-n,--namespace= --context= --kubeconfig= --request-timeout=';

/** A subcommand of kubectl, as a row of its suite. */
export type Verb = readonly [string, Tool];

/** Each takes the time of a call to the API. */
export function verb(
  spec: ToolSpec,
  body: (call: ApiCall) => Steps | CommandResult,
  word = spec.name.replace(/.* /, ''),
): Verb {
  const whole = { ...spec, name: `kubectl ${spec.name}`, options: `${spec.options ?? ''} ${SHARED}` };
  return [
    word,
    tool(whole, function* (call) {
      yield sleep(200 * MS);
      const result = body({ ...call, api: apiOf(call) });
      return 'code' in result ? result : yield* result;
    }),
  ];
}

export function group(word: string, verbs: readonly Verb[]): Verb {
  return [word.replace(/.* /, ''), suite(`kubectl ${word}`, SHARED, verbs)];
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
