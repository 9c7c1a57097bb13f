/** One call of psql: its connection, variables and layout, and what it does with statements and backslash commands. */
import { type Call, FOREVER_US, fail, gap, type Steps, sleep } from '../../../platform/host/tool.ts';
import { MS, SECOND } from '../../../sim/time.ts';
import type { Fleet } from '../fleet.ts';
import { CLOSED, PostgresClient, type Result } from './client.ts';
import { type Address, connect } from './connect.ts';
import { describe, isListing, isShortened } from './describe.ts';
import { type Piece, Script, wordsOf } from './script.ts';
import { lackingIn } from './settings.ts';
import { type Layout, reportText, type Table, tableText } from './table.ts';

/** Syntax errors, and unknown tables, columns and functions: the statement is wrong whatever the incident is. */
const MISSPELLED: readonly string[] = ['42601', '42P01', '42703', '42883'];
/** Commands of the real psql that are not modelled. Any other one is a misspelling. */
const REAL_COMMANDS =
  /^(d\w*\+?|s[fv]\+?|[!?CHTefhoprswz]|cd|e(ncoding|rrverbose|l(se|if)|ndif|[fv])|if|ir|gdesc|getenv|lo_\w+|p(assword|rompt)|setenv|warn|qecho|crosstabview)$/;

const isOn = (word: string | undefined): boolean => /^(on|1|true|yes)$/i.test(word ?? '');

export class Session {
  readonly variables = new Map<string, string>();
  readonly layout: Layout = {
    format: 'aligned',
    isExpanded: false,
    tuplesOnly: false,
    hasFooter: true,
    separator: '|',
    nullText: '',
  };
  /** All that goes to the standard error, and whether a statement or command could never have worked. */
  errors = '';
  isMisspelled = false;
  hasQuit = false;
  client: PostgresClient;
  private readonly call: Call<Fleet>;
  private readonly print: (text: string) => void;
  private address: Address;
  /** Where the piece stands that runs now, as messages begin. */
  private place = '';
  private lastSql = '';
  private isTiming = false;

  constructor(call: Call<Fleet>, address: Address, client: PostgresClient, print: (text: string) => void) {
    this.call = call;
    this.address = address;
    this.client = client;
    this.print = print;
  }

  get stopsOnError(): boolean {
    return this.variables.get('ON_ERROR_STOP') === '' || isOn(this.variables.get('ON_ERROR_STOP'));
  }

  /** Runs a script. False when it has stopped at an error. `file` is undefined for the standard input. */
  *script(text: string, file?: string): Steps<boolean> {
    const script = new Script(text, this.variables);
    for (let piece = script.next(); piece !== null && !this.hasQuit; piece = script.next()) {
      this.place = file === undefined ? '' : `psql:${file}:${piece.line}: `;
      const input = /^copy\b.*\bfrom\s+stdin\b/is.test(piece.sql) ? script.copyData() : '';
      const isDone = piece.kind === 'sql' ? yield* this.send(piece.sql, input) : yield* this.command(piece);
      if (!isDone && (this.client.isLost || this.stopsOnError)) return false;
    }
    this.place = '';
    return true;
  }

  /** Sends one or more statements, and prints their results unless `take` does. False after an error. */
  *send(sql: string, input = '', take?: (output: Result | string) => void): Steps<boolean> {
    const { args, fleet } = this.call;
    const lacking = yield* lackingIn(sql, this.client);
    if (lacking !== null) gap(args, `${lacking} on the real server`);
    if (/\bclient_(addr|port|hostname)\b/i.test(sql)) this.call.mayDiffer?.('client_addr, which is always NULL here,');
    if (take === undefined && args.has('-e', '-a')) this.print(`${sql}\n`);
    const startUs = fleet.world.nowUs;
    const outputs = yield* this.client.query(sql, FOREVER_US, input);
    for (const output of outputs) {
      if (output.kind === 'result' || output.kind === 'copy')
        (take ?? ((each) => this.show(each)))(output.kind === 'copy' ? output.text : output);
      else this.errors += this.place + reportText(output.fields, sql, output.kind === 'error');
      if (output.kind === 'error') this.isMisspelled ||= MISSPELLED.includes(output.fields.get('C') ?? '');
    }
    if (this.client.isLost)
      this.errors += `${CLOSED}\n${this.place}${this.place && 'error: '}connection to server was lost\n`;
    if (take === undefined) this.lastSql = sql;
    if (take === undefined && this.isTiming)
      this.print(`Time: ${((fleet.world.nowUs - startUs) / MS).toFixed(3)} ms\n`);
    return !this.client.isLost && !outputs.some(({ kind }) => kind === 'error');
  }

  *command({ name, rest, sql }: Piece & { kind: 'command' }): Steps<boolean> {
    const { variables, call } = this;
    const words = wordsOf(rest.replace(/;$/, name === 'echo' ? ';' : ''), variables);
    const [first, ...others] = words;
    if (isListing(name.replace(/;$/, ''))) return yield* this.list(name.replace(/;$/, ''), first);
    if (/^(g|gx|gset|gexec|watch)$/.test(name)) return yield* this.sendAs(name, sql || this.lastSql, first);
    if (name === 'c' || name === 'connect') return yield* this.reconnect(words);
    if (name === 'copy') return yield* this.copy(rest);
    if (name === 'i' || name === 'include') {
      const text = call.readFile(first ?? '');
      return text === null ? this.complain(`${first}: No such file or directory`) : yield* this.script(text, first);
    }
    if (name === 'q' || name === 'quit') this.hasQuit = true;
    else if (name === 'echo') this.print(`${words.join(' ')}\n`);
    else if (name === 'set' && first !== undefined) variables.set(first, others.join(''));
    else if (name === 'unset') variables.delete(first ?? '');
    else if (name === 'conninfo') this.print(this.connectionText());
    else if (/^(x|t|a|timing|pset)$/.test(name))
      this.say(name === 'pset' ? this.set(first ?? '', others[0]) : this.set(name, first));
    else if (REAL_COMMANDS.test(name)) gap(call.args, `\\${name}`);
    else {
      this.isMisspelled = true;
      return this.complain(`invalid command \\${name}`);
    }
    return true;
  }

  /** Changes a setting of `\pset`. Without a value, a switch is toggled. Returns what psql says about it. */
  set(name: string, value: string | undefined): string {
    const { layout } = this;
    const switched = (before: boolean): boolean => (value === undefined ? !before : isOn(value));
    const word = (is: boolean): string => (is ? 'on' : 'off');
    if (name === 'timing') return `Timing is ${word((this.isTiming = switched(this.isTiming)))}.`;
    if (name === 'x' || name === 'expanded') {
      layout.isExpanded = switched(layout.isExpanded);
      return `Expanded display is ${value === 'auto' ? 'used automatically' : word(layout.isExpanded)}.`;
    }
    if (name === 't' || name === 'tuples_only') {
      layout.tuplesOnly = switched(layout.tuplesOnly);
      return value === undefined ? `Tuples only is ${word(layout.tuplesOnly)}.` : '';
    }
    if (name === 'footer') layout.hasFooter = switched(layout.hasFooter);
    if (name === 'footer') return '';
    if (name === 'pager') return 'Pager usage is off.';
    if (name === 'null') return `Null display is "${(layout.nullText = value ?? '')}".`;
    if (name === 'fieldsep') return `Field separator is "${(layout.separator = value ?? '|')}".`;
    const format = name === 'a' ? (layout.format === 'aligned' ? 'unaligned' : 'aligned') : name === 'format' && value;
    if (format === 'aligned' || format === 'unaligned' || format === 'csv')
      return `Output format is ${(layout.format = format)}.`;
    return gap(this.call.args, `\\pset ${name} ${value ?? ''}`.trim());
  }

  *list(name: string, pattern: string | undefined): Steps<boolean> {
    if (isShortened(name, pattern))
      this.call.mayDiffer?.(`psql's \\${name}, which shows no more than \\${name.slice(0, -1)} here,`);
    const found = yield* describe(name, pattern, (sql) => this.ask(sql));
    if (typeof found !== 'string') for (const table of found) this.print(tableText(table, this.layout));
    // Only `\d NAME` takes it for an error that nothing is found.
    return typeof found !== 'string' || this.complain(found) || !(pattern !== undefined && /^d\+?$/.test(name));
  }

  private *ask(sql: string): Steps<Table | null> {
    let table: Table | null = null;
    yield* this.send(sql, '', (output) => {
      if (typeof output !== 'string' && output.columns !== null) table = { columns: output.columns, rows: output.rows };
    });
    return table;
  }

  private show(output: Result | string): void {
    if (typeof output === 'string') this.print(output);
    else if (output.columns !== null) this.print(tableText({ ...output, columns: output.columns }, this.layout));
    if (typeof output !== 'string' && (output.columns === null || /^(INSERT|UPDATE|DELETE|MERGE)/.test(output.tag)))
      this.say(output.tag);
  }

  private say(text: string): void {
    if (text !== '' && !this.call.args.has('-q')) this.print(`${text}\n`);
  }

  private complain(text: string): false {
    this.errors += `${this.place}${this.place && 'error: '}${text}\n`;
    return false;
  }

  private *sendAs(name: string, sql: string, word: string | undefined): Steps<boolean> {
    const { layout, call } = this;
    if (name === 'watch') {
      call.mayDiffer?.("the title of psql's \\watch");
      while (yield* this.send(sql)) yield sleep((Number(word) || 2) * SECOND);
      return false;
    }
    if (name === 'g' || name === 'gx') {
      if (word !== undefined) gap(call.args, `\\${name} ${word}`);
      const { isExpanded } = layout;
      layout.isExpanded ||= name === 'gx';
      const isDone = yield* this.send(sql);
      layout.isExpanded = isExpanded;
      return isDone;
    }
    const table = yield* this.ask(sql);
    if (table === null) return false;
    if (name === 'gexec') {
      let isDone = true;
      for (const cell of table.rows.flat())
        if (cell !== null && !this.client.isLost) isDone = (yield* this.send(cell)) && isDone;
      return isDone;
    }
    if (table.rows.length !== 1)
      return this.complain(`${table.rows.length === 0 ? 'no rows' : 'more than one row'} returned for \\gset`);
    for (const [at, column] of table.columns.entries())
      this.variables.set((word ?? '') + column.name, table.rows[0]![at] ?? '');
    return true;
  }

  private *copy(rest: string): Steps<boolean> {
    const { call } = this;
    const [, what, direction = '', quoted, bare, options] =
      /^(\(.*\)|\S+(?:\s*\(.*?\))?)\s+(to|from)\s+(?:'([^']*)'|([^\s;]+))(.*)$/is.exec(rest) ??
      gap(call.args, `\\copy ${rest}`);
    const file = quoted ?? bare!;
    if (/^(p?stdin|program)$/i.test(file)) gap(call.args, `\\copy with ${file}`);
    if (/from/i.test(direction)) {
      const input = call.readFile(file);
      return input === null
        ? this.complain(`${file}: No such file or directory`)
        : yield* this.send(`COPY ${what} FROM STDIN${options}`, input);
    }
    const sql = `COPY ${what} TO STDOUT${options}`;
    if (/^p?stdout$/i.test(file)) return yield* this.send(sql);
    const rows: string[] = [];
    if (!(yield* this.send(sql, '', (output) => typeof output === 'string' && rows.push(output)))) return false;
    call.writeFile(file, rows.join(''));
    this.say(`COPY ${rows.length - Number(/\bheader\b(?!\s+(false|off|0))/i.test(options ?? ''))}`);
    return true;
  }

  private *reconnect([database = '-', user = '-']: readonly string[]): Steps<boolean> {
    const address = { ...this.address, ...(database !== '-' && { database }), ...(user !== '-' && { user }) };
    const client = yield* connect(this.call, address);
    if (!(client instanceof PostgresClient)) return fail(2, `${this.errors}\\connect: ${client.text}`);
    this.client.close();
    this.client = client;
    this.address = address;
    this.say(`You are now connected to database "${address.database}" as user "${address.user}".`);
    return true;
  }

  private connectionText(): string {
    const { database, user, host, port } = this.address;
    const where = host.startsWith('/') ? `via socket in "${host}"` : `on host "${host}"`;
    return `You are connected to database "${database}" as user "${user}" ${where} at port "${port}".\n`;
  }
}
