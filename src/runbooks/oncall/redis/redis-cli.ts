/** redis-cli as a client of the real server. It prints what redis-cli 7.0 prints into a pipe. */
import { Arguments } from '../../../platform/host/arguments.ts';
import { type CommandResult, failed, ok, readingInput } from '../../../platform/host/command.ts';
import { Ending } from '../../../platform/host/misuse.ts';
import { type Call, FOREVER_US, fail, gap, lines, type Steps, sleep, tool } from '../../../platform/host/tool.ts';
import { unsupportedIn } from '../../../programs/servers/redis/commands.ts';
import { decode, ErrorReply, fromBytes, type Reply, toBytes } from '../../../programs/servers/redis/resp.ts';
import { MS, SECOND } from '../../../sim/time.ts';
import type { Fleet } from '../fleet.ts';
import { RedisClient } from './client.ts';
import { biggestKeys, scan } from './key-walks.ts';
import { csvText, rawText, terminalText, wordsOf } from './replies.ts';

const SPEC = {
  name: 'redis-cli',
  about: 'Sends commands to the real Redis. It prints as into a pipe, unless --no-raw is given.',
  options: `-h= -p= -a,--pass= --user= -u= -n= -r= -i= -x -e -c --raw --no-raw --csv --scan --pattern= --count= --bigkeys
    --memkeys --latency --no-auth-warning --tls --insecure --cacert= --cert= --key= --sni= -v,--version`,
  operands: '[COMMAND...]',
  stops: true,
} as const;
const MODES = ['--scan', '--bigkeys', '--memkeys', '--latency', '-v'];

const WARNING = "Warning: Using a password with '-a' or '-u' option on the command line interface may not be safe.\n";
/** The replies of these commands are text, which is printed as it is. */
const VERBATIM = /^(info|lolwut|client (list|info)|cluster (nodes|info)|latency (graph|doctor)|memory doctor)\b/i;
const STREAMING = /^(monitor|[ps]?subscribe)$/i;
/** Such a command can never work, whatever the incident is. */
const MISSPELLED = /^-ERR (unknown (sub)?command|wrong number of arguments|syntax error|Unknown option)/i;

function addressIn({ args, env }: Call<Fleet>) {
  const uri = args.text('-u');
  const [, login, host, port, database] =
    uri === undefined
      ? []
      : (/^rediss?:\/\/(?:(.*)@)?([^:/]*)(?::(\d+))?(?:\/(\d*))?$/.exec(uri) ?? fail(1, 'Invalid URI scheme'));
  const [password, user] = login?.split(/:(.*)/s, 2).reverse() ?? [];
  return {
    host: host || (args.text('-h') ?? '127.0.0.1'),
    port: Number(port ?? args.number('-p') ?? 6_379),
    database: Number(database || (args.number('-n') ?? 0)),
    user: user || args.text('--user'),
    password: password ?? args.text('-a') ?? env.get('REDISCLI_AUTH'),
    isPasswordTyped: password !== undefined || args.has('-a'),
  };
}

/** One call of the tool, once it is connected. */
class Conversation {
  errors = '';
  /** What is printed from the reply to a misspelled command on; null while there is none. */
  misspelled: string | null = null;
  private readonly call: Call<Fleet>;
  private readonly client: RedisClient;

  constructor(call: Call<Fleet>, client: RedisClient) {
    this.call = call;
    this.client = client;
  }

  *logIn({ user, password, database }: ReturnType<typeof addressIn>): Steps<void> {
    const login = password === undefined ? [] : [['AUTH', ...(user ? [user] : []), password]];
    for (const words of [...login, ...(database === 0 ? [] : [['SELECT', String(database)]])]) {
      const reply = yield* this.client.ask(words, FOREVER_US);
      if (reply instanceof ErrorReply)
        this.errors += `${words[0] === 'AUTH' ? 'AUTH' : `SELECT ${database}`} failed: ${reply.message}\n`;
    }
  }

  *work(): Steps<void> {
    const { args, stdin } = this.call;
    const ask = this.ask.bind(this);
    const given = (option: string, word: string): string[] =>
      args.has(option) ? [word, toBytes(args.text(option)!)] : [];
    if (args.has('--scan'))
      yield* scan(ask, [...given('--pattern', 'MATCH'), ...given('--count', 'COUNT')], (keys) =>
        this.print(lines(keys)),
      );
    else if (args.has('--bigkeys', '--memkeys'))
      yield* biggestKeys(ask, args.has('--memkeys'), (bytes) => this.print(bytes));
    else if (args.has('--latency')) yield* this.latency();
    else if (args.operands.length > 0)
      yield* this.repeat([...args.operands, ...(args.has('-x') ? [stdin] : [])].map(toBytes));
    else {
      for (const words of toBytes(stdin).split('\n').map(wordsOf)) {
        if (/^(quit|exit)$/i.test(words[0] ?? '')) return;
        if (words.length > 0) yield* this.command(words);
      }
    }
  }

  private print(bytes: string): void {
    if (this.misspelled === null) this.call.print(fromBytes(bytes));
    else this.misspelled += fromBytes(bytes);
  }

  private *next(): Steps<string> {
    return (yield* this.client.next(FOREVER_US)) ?? fail(1, `${this.errors}Error: Server closed the connection`);
  }

  private *ask(...commands: (string | number)[][]): Steps<Reply[]> {
    const replies: Reply[] = [];
    this.client.send(...commands);
    for (const [name] of commands) {
      const reply = decode(yield* this.next());
      replies.push(reply instanceof ErrorReply ? fail(1, `${this.errors}${name} error: ${reply.message}`) : reply);
    }
    return replies;
  }

  private *repeat(words: string[]): Steps<void> {
    const { args } = this.call;
    for (let left = args.text('-r') === '-1' ? Infinity : (args.number('-r') ?? 1); left > 0; left--) {
      yield* this.command(words);
      if (args.has('-i')) yield sleep(args.number('-i')! * SECOND);
    }
  }

  private *command(words: string[]): Steps<void> {
    const { args } = this.call;
    const name = words[0]!.toUpperCase();
    const lacking = unsupportedIn({ name, words, site: '' });
    if (lacking !== '') gap(args, `${lacking} on the real server`);
    this.client.send(words);
    do {
      const reply = name === 'SHUTDOWN' ? yield* this.client.next(FOREVER_US) : yield* this.next();
      if (reply === undefined) return;
      const value = decode(reply);
      if (MISSPELLED.test(reply)) this.misspelled ??= '';
      if (value instanceof ErrorReply && args.has('-e')) fail(1, this.errors + fromBytes(value.message));
      if (VERBATIM.test(words.join(' '))) this.print(rawText(value));
      else
        this.print(
          `${args.has('--csv') ? csvText(value) : args.has('--no-raw') ? terminalText(reply) : rawText(value)}\n`,
        );
      if (value instanceof ErrorReply) return;
    } while (STREAMING.test(name));
  }

  /** Into a pipe, it samples for one interval and prints the least, the greatest and the mean in ms, and the count. */
  private *latency(): Steps<void> {
    const { args, fleet } = this.call;
    const samples: number[] = [];
    for (
      const endUs = fleet.world.nowUs + (args.number('-i') || 1) * SECOND;
      fleet.world.nowUs < endUs;
      yield sleep(10 * MS)
    ) {
      const startUs = fleet.world.nowUs;
      yield* this.ask(['PING']);
      samples.push(Math.floor((fleet.world.nowUs - startUs) / MS));
    }
    const mean = samples.reduce((sum, each) => sum + each) / samples.length;
    this.print(`${Math.min(...samples)} ${Math.max(...samples)} ${mean.toFixed(2)} ${samples.length}\n`);
  }
}

function* run(call: Call<Fleet>): Steps<CommandResult> {
  const { args, fleet, machine, onHost } = call;
  if (args.has('-v')) return ok('redis-cli 7.0\n');
  const address = addressIn(call);
  const { host, port, isPasswordTyped } = address;
  const warning = isPasswordTyped && !args.has('--no-auth-warning') ? WARNING : '';
  const to = fleet.machineOf(host, onHost);
  const client =
    to === null
      ? 'Name or service not known'
      : yield* RedisClient.open(fleet.site, machine, fleet.behind(to, port), port, FOREVER_US);
  if (typeof client === 'string')
    return failed(1, `${warning}Could not connect to Redis at ${host}:${port}: ${client}\n`);
  const conversation = new Conversation(call, client);
  conversation.errors = warning;
  try {
    yield* conversation.logIn(address);
    yield* conversation.work();
  } finally {
    client.close();
  }
  const { errors, misspelled } = conversation;
  // redis-cli ends with 0 after an error of the server. The step fails all the same, as a reader of the runbook would.
  return { ...failed(0, errors), ...(misspelled !== null && { complaint: 'unknown-option', stdout: misspelled }) };
}

function readsInput(argv: readonly string[]): boolean {
  try {
    const args = new Arguments(SPEC, argv);
    return args.has('-x') || (args.operands.length === 0 && !args.has(...MODES));
  } catch (error) {
    if (error instanceof Ending) return false;
    throw error;
  }
}

export const redisCli = readingInput(tool<Fleet>(SPEC, run), readsInput);
