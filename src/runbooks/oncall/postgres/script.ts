/** Cuts a script where psql does: at backslash commands, and at semicolons outside of quotes, comments and parentheses. */

export type Piece =
  | { readonly kind: 'sql'; readonly sql: string; readonly line: number }
  /** `sql` is what has been typed since the last semicolon, which commands such as `\g` send. */
  | {
      readonly kind: 'command';
      readonly name: string;
      readonly rest: string;
      readonly sql: string;
      readonly line: number;
    };

const TOKEN =
  /--.*|\/\*[\s\S]*?\*\/|[eE]'(?:[^'\\]|\\[\s\S]|'')*'|'[^']*'|"[^"]*"|(\$(?:[A-Za-z_]\w*)?\$)[\s\S]*?\1|\\(?:\\.|'[^'\n]*'|[^\\\n])*?(?=\s\\|$)|::|:\w+|:'\w+'|:"\w+"|[\w$]+|[\s\S]/my;

/** The value of `:name`, `:'name'` or `:"name"`; any other text stays as it is. */
function interpolated(token: string, variables: ReadonlyMap<string, string>): string {
  const [, quote = '', name = ''] = /^:(['"]?)(\w+)\1$/.exec(token) ?? [];
  const value = variables.get(name);
  if (value === undefined) return token;
  return quote === '' ? value : quote + value.replaceAll(quote, quote + quote) + quote;
}

export class Script {
  private readonly text: string;
  private readonly variables: ReadonlyMap<string, string>;
  private at = 0;
  private sql = '';

  constructor(text: string, variables: ReadonlyMap<string, string>) {
    this.text = text;
    this.variables = variables;
  }

  /** Reads no further than one piece, because that may set the variables of the next. */
  next(): Piece | null {
    for (let depth = 0; this.at < this.text.length;) {
      TOKEN.lastIndex = this.at;
      const [token] = TOKEN.exec(this.text)!;
      this.at += token.length;
      if (token.startsWith('\\')) {
        const [, name = '', rest = ''] = /^\\(\S*)\s*(.*)$/s.exec(token)!;
        return { kind: 'command', name, rest, sql: /^g|^watch$/.test(name) ? this.take() : '', line: this.line };
      }
      if (this.sql !== '' || !/^(\s|--)/.test(token)) this.sql += interpolated(token, this.variables);
      depth = Math.max(0, depth + Number(token === '(') - Number(token === ')'));
      if (token === ';' && depth === 0) break;
    }
    return this.sql === '' ? null : { kind: 'sql', sql: this.take(), line: this.line };
  }

  /** The lines that follow a `COPY ... FROM STDIN`, up to `\.`. */
  copyData(): string {
    const rest = this.text.slice(this.text.indexOf('\n', this.at) + 1 || this.text.length);
    const [data = ''] = rest.split(/^\\\.$/m, 1);
    this.at = this.text.length - rest.length + data.length + 2;
    return data;
  }

  private get line(): number {
    return this.text.slice(0, this.at).replace(/\n$/, '').split('\n').length;
  }

  private take(): string {
    const { sql } = this;
    this.sql = '';
    return sql.trimEnd();
  }
}

/** The arguments of a backslash command. */
export function wordsOf(rest: string, variables: ReadonlyMap<string, string>): string[] {
  return (rest.match(/(?:'(?:[^']|'')*'|\S)+/g) ?? []).map((word) =>
    /^'.*'$/s.test(word) ? word.slice(1, -1).replaceAll("''", "'") : interpolated(word, variables),
  );
}
