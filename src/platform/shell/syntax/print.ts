import type { Command, Redirection, Statement } from './tree.ts';

const STEP = '    ';

export const sourcesOf = (words: readonly { readonly source?: string }[], between = ' '): string =>
  words.map(({ source }) => source).join(between);

function redirectionText({ operator, descriptor, variable, target, document }: Redirection): string {
  const usual = operator.startsWith('<') ? 0 : 1;
  const number = operator.endsWith('&') ? (descriptor ?? usual) : descriptor === usual ? '' : (descriptor ?? '');
  const word = document?.[0] ?? `${operator.endsWith('&') ? '' : ' '}${target.source}`;
  return `${variable === null ? number : `{${variable}}`}${operator}${word}`;
}

/** Its here-documents follow it, so that it then ends with an end of line. */
export function statementText({ pipelines, operators, background }: Statement, indent: string): string {
  let documents = '';
  const texts = pipelines.map(({ negated, timed, commands }, at) => {
    documents += commands
      .flatMap(({ redirections }) => redirections.map(({ document }) => document?.[1] ?? ''))
      .join('');
    const parts = commands.map((command) => commandText(command, indent));
    return `${at === 0 ? '' : ` ${operators[at - 1]} `}${timed ? 'time ' : ''}${negated ? '! ' : ''}${parts.join(' | ')}`;
  });
  return `${texts.join('')}${background ? ' &' : ''}${documents && `\n${documents}`}`;
}

function listText(statements: readonly Statement[], indent: string, end: string): string {
  return statements
    .map((statement, at) => {
      const text = statementText(statement, indent);
      const isEnded = statement.background || text.endsWith('\n');
      if (at === statements.length - 1) return isEnded ? text : text + end;
      return statement.background ? `${text} ` : `${text}${isEnded ? '' : ';'}\n${indent}`;
    })
    .join('');
}

function bareText(command: Command, indent: string): string {
  const inner = indent + STEP;
  const block = (body: readonly Statement[], end = ';'): string => `\n${inner}${listText(body, inner, end)}\n${indent}`;
  switch (command.kind) {
    case 'simple':
      return sourcesOf([...command.assignments, ...command.words]);
    case 'group':
      return `{ ${block(command.body, '')}}`;
    case 'subshell':
      return `( ${listText(command.body, indent, '')} )`;
    case 'arithmetic':
      return `((${command.source}))`;
    case 'condition':
      return `[[ ${command.source?.trim()} ]]`;
    case 'function':
      return `function ${functionText(command.name, command.body, indent)}`;
    case 'while':
    case 'until':
      return `${command.kind} ${listText(command.condition, indent, ';')} do${block(command.body)}done`;
    case 'for':
      return `for ${command.variable} in ${command.words === null ? '"$@"' : sourcesOf(command.words)};\n${indent}do${block(command.body)}done`;
    case 'counting':
      return `for ((${command.source?.trimStart().replace(/;\s*/g, '; ')}))\n${indent}do${block(command.body)}done`;
    case 'case': {
      const items = command.items.map(
        ({ patterns, body, end }) =>
          `\n${inner}${sourcesOf(patterns, ' | ')})\n${body.length === 0 ? '' : inner + STEP}${listText(body, inner + STEP, '')}\n${inner}${end}`,
      );
      return `case ${command.word.source} in ${items.join('')}\n${indent}esac`;
    }
    case 'if': {
      const [first, ...clauses] = command.clauses;
      const rest =
        clauses.length > 0
          ? `\n${inner}${bareText({ ...command, clauses }, inner)};\n${indent}`
          : command.otherwise && block(command.otherwise);
      return `if ${listText(first?.condition ?? [], indent, ';')} then${block(first?.body ?? [])}${rest === null ? '' : `else${rest}`}fi`;
    }
  }
}

function commandText(command: Command, indent: string): string {
  return [bareText(command, indent), ...command.redirections.map(redirectionText)].join(' ').trimStart();
}

/** As $BASH_COMMAND shows it: of `for` and `case` only the head. */
export function headText(command: Command): string {
  const text = commandText(command, '');
  return command.kind === 'for' || command.kind === 'case' ? text.replace(/;?\n.*/s, '') : text;
}

/** As `declare -f` lays a function out. */
export function functionText(name: string, body: Command, indent = ''): string {
  const text =
    body.kind === 'group'
      ? commandText(body, indent)
      : `{ \n${indent}${STEP}${commandText(body, indent + STEP)}\n${indent}}`;
  return `${name} () \n${indent}${text}`;
}
