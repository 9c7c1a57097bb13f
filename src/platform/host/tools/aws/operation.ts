import jmespath from 'jmespath';
import { SECOND } from '../../../../sim/time.ts';
import { ok } from '../../command.ts';
import { type Document, documentText, isDocument, namesOf } from '../../documents.ts';
import type { Cloud } from '../../host-fleet.ts';
import { Ending, misused } from '../../misuse.ts';
import { type Call, fail, gap, lines, sleep, type Tool, tool } from '../../tool.ts';

/** One account sees all its regions at once, so `--region` and `--profile` change nothing. */
export const SHARED = '--output= --query= --region= --profile= --no-cli-pager --no-paginate';

export const cloudOf = ({ args, fleet }: Call): Cloud => fleet.cloud ?? gap(args, 'a cloud under this system');

/** The service refuses a request. */
export function reject({ args }: Call, code: string, message: string): never {
  const name = (args.name.split(' ').at(-1) as string).replace(/(?:^|-)(\w)/g, (_, letter: string) =>
    letter.toUpperCase(),
  );
  return fail(254, `\naws: [ERROR]: An error occurred (${code}) when calling the ${name} operation: ${message}`);
}

/** Whether `--filters Name=N,Values=A,B*` let something through that has these values. */
export function passes({ args }: Call, values: readonly (readonly [name: string, value: string])[]): boolean {
  return args.all('--filters').every((filter) => {
    const [, name, wanted = ''] = /^Name=([^,]+),Values=([\w.*?,-]+)$/.exec(filter) ?? [];
    const [, value] = values.find(([each]) => each === name) ?? gap(args, `the filter ${filter}`);
    return new RegExp(
      `^(${wanted.replaceAll('.', '\\.').replaceAll('*', '.*').replaceAll('?', '.').replaceAll(',', '|')})$`,
    ).test(value);
  });
}

const isScalar = (value: unknown): boolean => typeof value !== 'object' || value === null;
const scalarText = (value: unknown): string =>
  value === true ? 'True' : value === false ? 'False' : String(value ?? 'None');

/** `--output text`: the plain values of each level on a line, by the order of their names, behind the name of the level. */
function textRows(value: unknown, label: readonly string[]): string[] {
  const row = (cells: readonly unknown[]): string[] =>
    cells.length === 0 ? [] : [[...label, ...cells.map(scalarText)].join('\t')];
  if (isDocument(value)) {
    const names = namesOf(value);
    const nested = names.filter((name) => !isScalar(value[name]));
    return [
      ...row(names.map((name) => value[name]).filter(isScalar)),
      ...nested.flatMap((name) => textRows(value[name], [name.toUpperCase()])),
    ];
  }
  if (!Array.isArray(value)) return row([value]);
  if (label.length > 0) return value.flatMap((each) => textRows(each, label));
  return [
    ...row(value.filter(isScalar)),
    ...value.filter((each) => !isScalar(each)).flatMap((each) => textRows(each, label)),
  ];
}

function search(query: string, answer: Document | null): unknown {
  try {
    return jmespath.search(answer, query);
  } catch (error) {
    // Without an answer only the syntax is looked at, so that a wrong query sends no request.
    if (answer === null && !/^(Lexer|Parser)Error$/.test((error as Error).name)) return null;
    throw new Ending(misused('aws', `\naws: [ERROR]: Bad value for --query ${query}`));
  }
}

/** A request to a service, as a row of its suite. An answer has those fields of the real one that the model knows. */
export function operation(
  name: string,
  about: string,
  options: string,
  request: (call: Call) => Document | null,
): readonly [string, Tool] {
  const command = tool({ name: `aws ${name}`, about, options: `${options} ${SHARED}` }, function* (call) {
    const { args } = call;
    const [output, query] = [args.text('--output') ?? 'json', args.text('--query') ?? '@'];
    if (output !== 'json' && output !== 'text') gap(args, `--output ${output}`);
    search(query, null);
    yield sleep(SECOND);
    const answer = request(call);
    if (answer === null) return ok('');
    const found = search(query, answer);
    return ok(output === 'json' ? documentText(found) : lines(textRows(found, [])));
  });
  return [name.split(' ').at(-1) as string, command];
}
