/** What follows an option: nothing, a value, a value that may be left out, or all words up to the next option. */
export type Takes = '' | '=' | '=?' | '=*';

export type Problem = 'unknown' | 'lacks-value' | 'takes-no-value';

/** How a simulated command reads its words. Without the optional members, it does so as GNU's getopt_long. */
export interface Grammar<Option extends { readonly takes: Takes }> {
  /** The option that `-n` or `--lines` stands for. */
  find(spelling: string): Option | undefined;
  /** Must throw, in the words of the program. */
  reject(problem: Problem, spelling: string): never;
  /** The first operand ends the options, because a command of its own follows. */
  readonly stops?: boolean | undefined;
  /** The option for which a bare number stands, as `head -5` is `head -n 5`. */
  readonly digits?: Option | undefined;
  /** Whole words stand behind one dash, as with openssl. */
  readonly hasWords?: boolean;
  /** As in programs written in Go, `-n=5` is `-n 5`, and a switch may be `=true` or `=false`. */
  readonly isGo?: boolean;
  /** Whether the next word is an option's value. Otherwise it is whenever the value is required. */
  isValue?(option: Option, word: string): boolean;
}

export interface Words<Option> {
  /** In their order. A switch has the value ''. */
  readonly given: (readonly [option: Option, value: string])[];
  readonly operands: string[];
  /** How many options stand before the first operand. */
  readonly early: number;
}

/** The one reader of the arguments of simulated commands: the shell's programs, the hosts' tools and those of products. */
export function readOptions<Option extends { readonly takes: Takes }>(
  grammar: Grammar<Option>,
  argv: readonly string[],
): Words<Option> {
  const given: Words<Option>['given'] = [];
  const operands: string[] = [];
  const rest = [...argv];
  let early: number | undefined;
  for (let word = rest.shift(); word !== undefined; word = rest.shift()) {
    if (word === '--') operands.push(...rest.splice(0));
    else if (word.startsWith('-') && word !== '-') {
      for (let left = word; left !== '';) left = take(grammar, left, rest, given);
    } else {
      early ??= given.length;
      operands.push(word, ...(grammar.stops === true ? rest.splice(0) : []));
    }
  }
  return { given, operands, early: early ?? given.length };
}

/** Takes the first option of a word, with its value. Returns the further letters of a cluster, behind a dash. */
function take<Option extends { readonly takes: Takes }>(
  grammar: Grammar<Option>,
  word: string,
  rest: string[],
  given: Words<Option>['given'],
): string {
  const isLong = word.startsWith('--') || grammar.hasWords === true;
  const spelling = isLong ? (word.split('=')[0] as string) : word.slice(0, 2);
  const behind = word.slice(spelling.length);
  const cluster = (letters: string): string => {
    if (letters.startsWith('-')) grammar.reject('unknown', '--');
    return letters && `-${letters}`;
  };
  const option = grammar.find(spelling);
  const [, digits, others = ''] = /^-(\d+)(.*)$/.exec(word) ?? [];
  if (grammar.digits !== undefined && digits !== undefined && (option === undefined || others === '')) {
    given.push([grammar.digits, digits]);
    return cluster(others);
  }
  if (option === undefined) return grammar.reject('unknown', spelling);
  if (option.takes === '') {
    const isSet = grammar.isGo === true && /^=(true|false)$/.test(behind);
    if (!isSet || behind === '=true') given.push([option, '']);
    if (isSet || behind === '') return '';
    return isLong ? grammar.reject('takes-no-value', spelling) : cluster(behind);
  }
  const [next] = rest;
  if (behind !== '') given.push([option, isLong || grammar.isGo === true ? behind.replace(/^=/, '') : behind]);
  else if (next !== undefined && (grammar.isValue?.(option, next) ?? option.takes !== '=?'))
    given.push([option, rest.shift() as string]);
  else given.push([option, option.takes === '=?' ? '' : grammar.reject('lacks-value', spelling)]);
  while (option.takes === '=*' && rest[0]?.startsWith('-') === false) given.push([option, rest.shift() as string]);
  return '';
}
