import { toBytes } from '../../../../sim/byte-strings.ts';
import { SECOND, type Us } from '../../../../sim/time.ts';
import type { Arguments } from '../../arguments.ts';
import { readingInput } from '../../command.ts';
import type { HttpAnswer } from '../../host-fleet.ts';
import { type Call, fail, gap, type Steps, sleep, tool } from '../../tool.ts';
import { broken, limitUs, type Transfer, transfer } from './transfer.ts';

/** The last request of an attempt, its URL, and the answers that led to it. */
interface Attempt extends Transfer {
  readonly url: string;
  readonly redirects: readonly HttpAnswer[];
}

const REDIRECTS_MAX = 50;

export const REASONS: ReadonlyMap<number, string> = new Map([
  [200, 'OK'],
  [201, 'Created'],
  [202, 'Accepted'],
  [204, 'No Content'],
  [301, 'Moved Permanently'],
  [302, 'Found'],
  [307, 'Temporary Redirect'],
  [308, 'Permanent Redirect'],
  [400, 'Bad Request'],
  [401, 'Unauthorized'],
  [403, 'Forbidden'],
  [404, 'Not Found'],
  [405, 'Method Not Allowed'],
  [409, 'Conflict'],
  [429, 'Too Many Requests'],
  [500, 'Internal Server Error'],
  [502, 'Bad Gateway'],
  [503, 'Service Unavailable'],
  [504, 'Gateway Timeout'],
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
  const posts = args.has('-d', '--data-raw', '--data-binary', '--data-urlencode', '--json') && !args.has('-G');
  return args.text('-X') ?? (args.has('-I') ? 'HEAD' : posts ? 'POST' : 'GET');
}

function encoded({ args }: Call, word: string): string {
  if (/^[^=]*@[^=]*$/.test(word)) gap(args, '--data-urlencode of a file');
  const at = word.indexOf('=') + 1;
  return word.slice(0, at).replace(/^=/, '') + encodeURIComponent(word.slice(at));
}

function dataOf(call: Call): string {
  const { args } = call;
  return [
    ...args.all('-d').map((word) => joinedText(call, word)),
    ...[...args.all('--data-binary'), ...args.all('--json')].map((word) => textOf(call, word)),
    ...args.all('--data-raw'),
    ...args.all('--data-urlencode').map((word) => encoded(call, word)),
  ].join('&');
}

/** `-b` takes cookies, or a file that `-c` has written. Their domains and paths are not looked at. */
function cookiesOf({ args, readFile }: Call): string[] {
  const inJar = (path: string): string[] =>
    [...(readFile(path) ?? '').matchAll(/\t(\S+)\t(\S*)$/gm)].map(([, name, value]) => `${name}=${value}`);
  const cookies = args.all('-b').flatMap((word) => (word.includes('=') ? word : inJar(word)));
  return cookies.length === 0 ? [] : [`Cookie: ${cookies.join('; ')}`];
}

/** Where an answer sends its client, or ''. */
function locationOf(url: string, answer: HttpAnswer | null): string {
  if (answer === null || answer.code < 300 || answer.code >= 400) return '';
  const location = /^location: *(.*)$/im.exec(answer.headers?.join('\n') ?? '')?.[1] ?? '';
  return location.startsWith('/') ? `${/^(\w+:\/\/)?[^/?]*/.exec(url)?.[0]}${location}` : location;
}

function* attempt(call: Call, first: string): Steps<Attempt> {
  const { args, fleet } = call;
  const data = dataOf(call);
  const headers = [...args.all('-H'), ...(args.has('--json') ? ['Content-Type: application/json'] : [])];
  headers.push(...args.all('-A').map((each) => `User-Agent: ${each}`), ...cookiesOf(call));
  for (const user of args.all('-u'))
    headers.push(`Authorization: Basic ${btoa(/^[ -~]*:[ -~]*$/.test(user) ? user : gap(args, `the user ${user}`))}`);
  let request = { method: methodOf(args), headers, body: args.has('-G') ? '' : data };
  let url = args.has('-G') && data !== '' ? `${first}${first.includes('?') ? '&' : '?'}${data}` : first;
  const endUs = fleet.world.nowUs + limitUs(call, '-m');
  const redirects: HttpAnswer[] = [];
  for (;;) {
    const done = yield* transfer(call, url, request, endUs);
    const location = args.has('-L') ? locationOf(url, done.answer) : '';
    if (done.answer === null || location === '') return { ...done, url, redirects };
    if (redirects.length === (args.number('--max-redirs') ?? REDIRECTS_MAX))
      return { ...broken(47, `Maximum (${redirects.length}) redirects followed`), url, redirects };
    // Only 307 and 308 promise that the request stays what it was.
    if (done.answer.code < 307 && !args.has('-I')) request = { method: args.text('-X') ?? 'GET', headers, body: '' };
    redirects.push(done.answer);
    url = location;
  }
}

const bodyOf = (args: Arguments, { code, answer }: Transfer): string =>
  args.has('-I') || (code !== 0 && args.has('-f')) ? '' : (answer?.body ?? '');

function headText({ code, contentType, headers = [], body }: HttpAnswer): string {
  const fields = [`content-type: ${contentType}`, ...headers, `content-length: ${toBytes(body).length}`];
  return `HTTP/1.1 ${code} ${REASONS.get(code) ?? ''}\r\n${fields.join('\r\n')}\r\n\r\n`;
}

function writeOut(call: Call, url: string, done: Attempt, totalUs: Us): string {
  const { args } = call;
  const seconds = (us: Us): string => (us / SECOND).toFixed(6);
  const status = String((done.answer ?? done.redirects.at(-1))?.code ?? '000');
  const variables = new Map([
    ['http_code', status],
    ['response_code', status],
    ['exitcode', String(done.code)],
    ['errormsg', done.code === 0 ? '' : done.problem],
    ['method', methodOf(args)],
    ['url', url],
    ['url_effective', done.url.includes('://') ? done.url : `http://${done.url}`],
    ['redirect_url', locationOf(done.url, done.answer)],
    ['num_redirects', String(done.redirects.length)],
    ['content_type', done.answer?.contentType ?? ''],
    ['size_download', String(toBytes(bodyOf(args, done)).length)],
    ['time_namelookup', seconds(0)],
    ['time_appconnect', seconds(done.url.startsWith('https:') ? 2 * done.connectUs : 0)],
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
    const done = yield* attempt(call, url);
    attempts.push(done);
    const heads = [...done.redirects, ...(done.answer === null ? [] : [done.answer])].map(headText).join('');
    const jar = [...heads.matchAll(/^set-cookie: *([^=]+)=([^;\r]*)/gim)].map(
      ([, name, value]) => `.\tTRUE\t/\tFALSE\t0\t${name}\t${value}\n`,
    );
    for (const path of args.all('-c')) call.writeFile(path, `# Netscape HTTP Cookie File\n${jar.join('')}`);
    const dump = args.text('-D');
    if (dump === '-' || dump === '/dev/stdout') call.print(heads);
    else if (dump !== undefined) call.writeFile(dump, heads);
    const text = (args.has('-I', '-i') ? heads : '') + bodyOf(args, done);
    if (file === '-' || file === '/dev/stdout') call.print(text);
    else if (text !== '' && call.exists?.(file.replace(/[^/]*$/, '.')) === false) {
      const lost = { ...done, code: 23, problem: 'Failure writing output to destination' };
      call.print(writeOut(call, url, lost, fleet.world.nowUs - startedUs));
      return [lost];
    } else if (done.code === 0 || text !== '') call.writeFile(file, text);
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
      about: 'Asks a host of the fleet over HTTP or HTTPS. There is no progress meter.',
      options: `-s,--silent -S,--show-error -f,--fail --fail-with-body -L,--location -k,--insecure -4,--ipv4 -m,--max-time=
        --connect-timeout= -o,--output= -w,--write-out= -I,--head -i,--include -X,--request= -H,--header= -d,--data=
        --data-raw= --data-binary= --retry= --retry-delay= --retry-connrefused --retry-all-errors --no-progress-meter
        -G,--get --data-urlencode= --json= -g,--globoff -D,--dump-header= --max-redirs= --cacert= -u,--user=
        -v,--verbose -A,--user-agent= -b,--cookie= -c,--cookie-jar= -N,--no-buffer --compressed --http1.1 -O,--remote-name`,
      operands: 'URL...',
    },
    function* (call) {
      const { args } = call;
      if (args.has('-f') && args.has('--fail-with-body'))
        fail(2, 'curl: You must select either --fail or --fail-with-body, not both.');
      if (args.has('-I') && args.has('-d') && !args.has('-G'))
        fail(2, 'Warning: You can only select one HTTP request method!');
      if (args.text('-X') === 'HEAD' && !args.has('-I')) gap(args, '-X HEAD, which waits for a body (write -I),');
      for (const word of [...args.all('-H'), ...args.all('-o'), ...args.all('-D')])
        if (/^@|^\/dev\/(?:stderr|fd)/.test(word)) gap(args, word);
      const attempts: Transfer[] = [];
      for (const [at, url] of args.operands.entries())
        attempts.push(
          ...(yield* download(call, url, args.all('-o')[at] ?? (args.has('-O') ? url.replace(/.*\//, '') : '-'))),
        );
      if (args.has('-v')) call.mayDiffer?.('curl -v, which shows only the heads of answers here,');
      const heads = attempts.flatMap(({ answer }) =>
        answer && args.has('-v') ? headText(answer).replace(/.*\r\n/g, '< $&') : [],
      );
      const told = args.has('-s') && !args.has('-S') ? [] : attempts.filter(({ code }) => code !== 0);
      return {
        stdout: '',
        stderr: heads.join('') + told.map(({ code, problem }) => `curl: (${code}) ${problem}\n`).join(''),
        code: attempts.at(-1)?.code ?? 0,
      };
    },
  ),
  (argv) => argv.some((word) => word.endsWith('@-')),
);
