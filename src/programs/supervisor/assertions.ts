/** Turns the JSON lines of Antithesis' SDKs into firedrill's `always` and `sometimes`. */

import { z } from 'zod';
import { checksIn } from '../../plan/facts/check-log.ts';
import { shortFile } from '../../plan/own-code.ts';
import { parseSdkJson, textAsWritten } from '../linux/debugging/sdk-json.ts';
import type { Facilities } from './facilities.ts';
import { ASKED, HELD } from './unit.ts';

/** Without cgo, Go's SDK reports this as a violation. It is about Antithesis' own tools, not about the program. */
const ABOUT_THE_SDK = 'Go application under test compiled with CGO enabled';

/** Lines with other keys are events and hints for Antithesis' own search. */
const LINE = z.object({
  antithesis_assert: z
    .object({
      message: z.string(),
      assert_type: z.enum(['always', 'sometimes', 'reachability']),
      condition: z.boolean(),
      hit: z.boolean().default(true),
      must_hit: z.boolean().default(true),
      location: z.object({ file: z.string().nullish(), begin_line: z.number().nullish() }).nullish(),
    })
    .optional(),
});

function parse({ around, machine }: Facilities, program: string, line: string): z.output<typeof LINE> {
  try {
    return LINE.parse(parseSdkJson(line));
  } catch (error) {
    const [issue] = error instanceof z.ZodError ? error.issues : [];
    const problem = issue === undefined ? 'it is not JSON' : [...issue.path.slice(-1), issue.message].join(': ');
    around.diedOf(
      machine.id,
      `${program} wrote an assertion that cannot be read (${problem}): ${line}`,
      'write one JSON object on each line, as in docs/reference/evidence.md',
    );
    return {};
  }
}

export function takeAssertion(host: Facilities, program: string, line: string): void {
  const assertion = parse(host, program, line).antithesis_assert;
  if (assertion === undefined || assertion.message === ABOUT_THE_SDK) return;
  const { machine, around, world } = host;
  const { message, assert_type: type, condition, hit, must_hit: mustHit, location } = assertion;
  if (mustHit) world.mark(ASKED + message, -1);
  const checks = checksIn(world);
  // Code that must not be reached is checked for as long as the program runs.
  if (type === 'reachability' ? !mustHit : type === 'always' && hit)
    checks.compared('assertion', message, machine.name);
  else if (type === 'always') checks.leftOut('assertion', message, 'no run has reached it');
  if (!hit) return;
  const holds = type === 'reachability' ? mustHit : condition;
  if (holds && mustHit) machine.reached(HELD + message);
  if (holds || type === 'sometimes') return;
  // Without its cataloguing step, Java's SDK gives the placeholder `file` at line 0.
  const site =
    location?.file && location.begin_line !== 0 ? `${shortFile(location.file)}:${location.begin_line ?? 0}` : program;
  const detail = textAsWritten(line, ['antithesis_assert', 'details']);
  around.violated(machine.id, message, detail === '{}' ? '' : detail, site);
}
