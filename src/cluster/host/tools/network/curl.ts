import { MS, SECOND, type Us } from '../../../../sim/time.ts';
import type { Arguments } from '../../arguments.ts';
import { readingInput } from '../../command.ts';
import { CONNECT_TIMEOUT_US, type HttpAnswer, type HttpRequest, roundTripUs } from '../../host-fleet.ts';
import { type Call, fail, gap, type Steps, sleep, tool } from '../../tool.ts';

/** One attempt. `code` is curl's exit code, `problem` its words for it. */
interface Transfer {
  readonly code: number;
  readonly problem: string;
  readonly answer: HttpAnswer | null;
  readonly connectUs: Us;
}

const REASONS: ReadonlyMap<number, string> = new Map([
  [200, 'OK'],
  [201, 'Created'],
  [204, 'No Content'],
  [400, 'Bad Request'],
  [404, 'Not Found'],
  [405, 'Method Not Allowed'],
  [500, 'Internal Server Error'],
  [503, 'Service Unavailable'],
]);
/** Answers after which `--retry` asks again. */
const TRANSIENT: readonly number[] = [408, 429, 500, 502, 503, 504];

/** An argument, or with `@` the text of the file that it names. */
function textOf({ stdin, readFile }: Call, word: string): string {
  if (!word.startsWith('@')) return word;
  return word === '@-' ? stdin : (readFile(word.slice(1)) ?? fail(26, `curl: Failed to open ${word.slice(1)}`));
}

/** `-d` and `-w` read a file without its line ends. */
const joinedText = (call: Call, word: string): string =>
  word.startsWith('@') ? textOf(call, word).replace(/[\r\n]/g, '') : word;

function methodOf(args: Arguments): string {
  return args.text('-X') ?? (args.has('-I') ? 'HEAD' : args.has('-d', '--data-raw', '--data-binary') ? 'POST' : 'GET');
}

function requestOf(call: Call, path: string, query: string): HttpRequest {
  const { args } = call;
  const parts = [
    ...args.all('-d').map((word) => joinedText(call, word)),
    ...args.all('--data-binary').map((word) => textOf(call, word)),
    ...args.all('--data-raw'),
  ];
  return { method: methodOf(args), path, query, headers: args.all('-H'), body: parts.join('&') };
}

function* transfer(call: Call, url: string): Steps<Transfer> {
  const { args, fleet, machine } = call;
  const broken = (code: number, problem: string): Transfer => ({ code, problem, answer: null, connectUs: 0 });
  const match = /^(?:(\w+):\/\/)?([\w.-]+)(?::(\d{1,5}))?(\/[^?#\s]*)?(?:\?([^#\s]*))?(?:#.*)?$/.exec(url);
  if (match === null) return broken(3, 'URL using bad/illegal format or missing URL');
  const [, scheme = 'http', name = '', port = '80', path = '/', query = ''] = match;
  if (scheme !== 'http') gap(args, scheme);
  const request = requestOf(call, path, query);
  const to = fleet.machineOf(name, call.onHost);
  if (to === null) return broken(6, `Could not resolve host: ${name}`);
  // 0 stands for no limit.
  const limitUs = (option: string): Us => (args.number(option) ?? 0) * SECOND || Number.MAX_SAFE_INTEGER;
  const unconnected = (us: Us): string => `Failed to connect to ${name} port ${port} after ${Math.floor(us / MS)} ms`;
  const patienceUs = Math.min(limitUs('--connect-timeout'), limitUs('-m'), CONNECT_TIMEOUT_US);
  const connectUs = roundTripUs(fleet, machine, to);
  if (!fleet.reaches(machine, to) || connectUs > patienceUs) {
    yield sleep(patienceUs);
    return broken(28, `${unconnected(patienceUs)}: Timeout was reached`);
  }
  yield sleep(Math.min(2 * connectUs, limitUs('-m')));
  if (2 * connectUs > limitUs('-m'))
    return broken(28, `Operation timed out after ${Math.floor(limitUs('-m') / MS)} milliseconds with 0 bytes received`);
  const answer = fleet.reaches(machine, to) ? fleet.http(to, Number(port), request) : null;
  if (answer === null) return broken(7, `${unconnected(connectUs)}: Couldn't connect to server`);
  const code = answer.code >= 400 && args.has('-f', '--fail-with-body') ? 22 : 0;
  return { code, problem: `The requested URL returned error: ${answer.code}`, answer, connectUs };
}

const bodyOf = (args: Arguments, { code, answer }: Transfer): string =>
  args.has('-I') || (code !== 0 && args.has('-f')) ? '' : (answer?.body ?? '');

function headText({ code, contentType, body }: HttpAnswer): string {
  return `HTTP/1.1 ${code} ${REASONS.get(code) ?? ''}\r\ncontent-type: ${contentType}\r\ncontent-length: ${body.length}\r\n\r\n`;
}

function writeOut(call: Call, url: string, done: Transfer, totalUs: Us): string {
  const { args } = call;
  const seconds = (us: Us): string => (us / SECOND).toFixed(6);
  const status = String(done.answer?.code ?? '000');
  const variables = new Map([
    ['http_code', status],
    ['response_code', status],
    ['exitcode', String(done.code)],
    ['errormsg', done.code === 0 ? '' : done.problem],
    ['method', methodOf(args)],
    ['url', url],
    ['content_type', done.answer?.contentType ?? ''],
    ['size_download', String(bodyOf(args, done).length)],
    ['time_namelookup', seconds(0)],
    ['time_appconnect', seconds(0)],
    ['time_redirect', seconds(0)],
    ['time_connect', seconds(done.connectUs)],
    ['time_pretransfer', seconds(done.connectUs)],
    ['time_starttransfer', seconds(done.answer === null ? 0 : totalUs)],
    ['time_total', seconds(totalUs)],
  ]);
  return joinedText(call, args.text('-w') ?? '').replace(/%\{(\w+)\}|%%|\\[nrt]/g, (all, name?: string) => {
    if (name !== undefined) return variables.get(name) ?? gap(args, `the variable ${all}`);
    return all === '%%' ? '%' : (JSON.parse(`"${all}"`) as string);
  });
}

function isRetried(args: Arguments, { code, answer }: Transfer): boolean {
  if (code === 6 || code === 28 || TRANSIENT.includes(answer?.code ?? 0)) return true;
  return (code === 7 && args.has('--retry-connrefused')) || (code !== 0 && args.has('--retry-all-errors'));
}

/** Gets one URL into `file`, as often as `--retry` allows; answers all attempts. */
function* download(call: Call, url: string, file: string): Steps<Transfer[]> {
  const { args, fleet } = call;
  const attempts: Transfer[] = [];
  for (let backoffS = 1; ; backoffS = Math.min(600, 2 * backoffS)) {
    const startedUs = fleet.world.nowUs;
    const done = yield* transfer(call, url);
    attempts.push(done);
    const text = (done.answer !== null && args.has('-I', '-i') ? headText(done.answer) : '') + bodyOf(args, done);
    if (file === '-') call.print(text);
    else if (done.code === 0 || text !== '') call.writeFile(file, text);
    if (attempts.length > (args.number('--retry') ?? 0) || !isRetried(args, done)) {
      call.print(writeOut(call, url, done, fleet.world.nowUs - startedUs));
      return attempts;
    }
    yield sleep((args.number('--retry-delay') || backoffS) * SECOND);
  }
}

export const curl = readingInput(
  tool(
    {
      name: 'curl',
      about: 'Asks a host of the fleet over HTTP. Nothing redirects, and there is no progress meter.',
      options: `-s,--silent -S,--show-error -f,--fail --fail-with-body -L,--location -k,--insecure -4,--ipv4 -m,--max-time=
        --connect-timeout= -o,--output= -w,--write-out= -I,--head -i,--include -X,--request= -H,--header= -d,--data=
        --data-raw= --data-binary= --retry= --retry-delay= --retry-connrefused --retry-all-errors --no-progress-meter`,
      operands: 'URL...',
    },
    function* (call) {
      const { args } = call;
      const attempts: Transfer[] = [];
      for (const [at, url] of args.operands.entries())
        attempts.push(...(yield* download(call, url, args.all('-o')[at] ?? '-')));
      const told = args.has('-s') && !args.has('-S') ? [] : attempts.filter(({ code }) => code !== 0);
      return {
        stdout: '',
        stderr: told.map(({ code, problem }) => `curl: (${code}) ${problem}\n`).join(''),
        code: attempts.at(-1)?.code ?? 0,
      };
    },
  ),
  (argv) => argv.some((word) => word.endsWith('@-')),
);
