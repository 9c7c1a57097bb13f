import { withoutFileValues } from '../plan/secrets/files.ts';

/** The words after which a line of src/node/guest/trace quotes what a Node program sends or writes. */
const BEFORE_DATA =
  /^(?:after \d+ ms, done with )?(?:sends|writes|answers|(?:write|append)\w* \S+|[A-Z]+ [^\s?]+|closes .*? with the request|has had no answer for \d+ us to)/;

export function withoutQuotedValues(line: string): string {
  const before = BEFORE_DATA.exec(line)?.[0];
  return before === undefined ? line : before + withoutFileValues(line.slice(before.length));
}
