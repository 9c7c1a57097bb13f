import type { Machine } from '../../../../sim/host/machine.ts';
import { MS, SECOND, type Us } from '../../../../sim/time.ts';
import { parseCertificate } from '../../certificate.ts';
import { CONNECT_TIMEOUT_US, type HttpAnswer, type HttpRequest, reachesPort, roundTripUs } from '../../host-fleet.ts';
import { type Call, FOREVER_US, gap, type Steps, sleep } from '../../tool.ts';
import { isOpen } from './socket-table.ts';

/** One request of curl. `code` is its exit code, `problem` its words for it. */
export interface Transfer {
  readonly code: number;
  readonly problem: string;
  readonly answer: HttpAnswer | null;
  readonly connectUs: Us;
}

export const broken = (code: number, problem: string): Transfer => ({ code, problem, answer: null, connectUs: 0 });

/** 0 stands for no limit. */
export const limitUs = ({ args }: Call, option: string): Us => (args.number(option) ?? 0) * SECOND || FOREVER_US;

/** Why a handshake of TLS fails, or null. */
function handshake({ args, fleet, readFile, nowMs }: Call, to: Machine, name: string, port: number): Transfer | null {
  const certificate = fleet.certificate?.(to, port) ?? null;
  if (certificate === null) return broken(35, 'OpenSSL/3.0.19: error:0A00010B:SSL routines::wrong version number');
  if (args.has('-k')) return null;
  const { names, issuer, fromMs, untilMs } = certificate;
  const distrusted = (why: string): Transfer => broken(60, `SSL certificate problem: ${why}`);
  const path = args.text('--cacert');
  if (path !== undefined) {
    const authority = parseCertificate(readFile(path) ?? '');
    if (authority === null) return broken(77, `error setting certificate file: ${path}`);
    if (issuer !== `CN=${authority.names[0]}`) return distrusted('unable to get local issuer certificate');
  } else if (issuer === `CN=${names[0]}`) return distrusted('self-signed certificate');
  if (nowMs() < fromMs) return distrusted('certificate is not yet valid');
  if (nowMs() >= untilMs) return distrusted('certificate has expired');
  if (names.includes(name) || names.includes(name.replace(/^[^.]+/, '*'))) return null;
  return broken(60, `SSL: no alternative certificate subject name matches target host name '${name}'`);
}

/** What a server answers after its waits; undefined when `endUs` comes first. */
function* answerBy({ fleet }: Call, steps: Steps<HttpAnswer | null>, endUs: Us): Steps<HttpAnswer | null | undefined> {
  try {
    for (let step = steps.next(); ;) {
      if (step.done === true) return step.value;
      const [wait, leftUs] = [step.value, endUs - fleet.world.nowUs];
      const came = yield wait.kind === 'sleep'
        ? sleep(Math.min(wait.us, leftUs))
        : { ...wait, timeoutUs: Math.min(wait.timeoutUs, leftUs) };
      if (fleet.world.nowUs >= endUs) return undefined;
      step = steps.next(came);
    }
  } finally {
    steps.return(null);
  }
}

/** Sends one request, and gives up at `endUs`. */
export function* transfer(
  call: Call,
  url: string,
  request: Omit<HttpRequest, 'path' | 'query'>,
  endUs: Us,
): Steps<Transfer> {
  const { args, fleet, machine } = call;
  if (/\[\w+-\w+|\{[^}]*,/.test(url) && !args.has('-g')) gap(args, 'a range or a list in a URL');
  if (/(?<![\\/])\[[^\]]/.test(url) && !args.has('-g')) return broken(3, 'bad range in URL');
  const match = /^(?:(\w+):\/\/)?([\w.-]+)(?::(\d{1,5}))?(\/[^?#\s]*)?(?:\?([^#\s]*))?(?:#.*)?$/.exec(
    args.has('-g') ? url : url.replace(/(?<!\\)[{}]|\\(?=[{}[\]])/g, ''),
  );
  if (match === null)
    return url.includes('@')
      ? gap(args, 'a user in the URL')
      : broken(3, 'URL using bad/illegal format or missing URL');
  const [, scheme = 'http', name = '', portText, path = '/', query = ''] = match;
  const isSecure = scheme === 'https';
  if (scheme !== 'http' && !isSecure) gap(args, scheme);
  const asked = Number(portText ?? (isSecure ? 443 : 80));
  const named = fleet.machineOf(name, call.onHost);
  const { machine: to, port } = fleet.kubernetes?.forwards.get(`${named?.name}:${asked}`) ?? {
    machine: named,
    port: asked,
  };
  if (to === null) return broken(6, `Could not resolve host: ${name}`);
  const unconnected = (us: Us): string => `Failed to connect to ${name} port ${port} after ${Math.floor(us / MS)} ms`;
  const leftUs = endUs - fleet.world.nowUs;
  const patienceUs = Math.min(limitUs(call, '--connect-timeout'), leftUs, CONNECT_TIMEOUT_US);
  const connectUs = roundTripUs(fleet, machine, to);
  if (!reachesPort(fleet, machine, to, port) || connectUs > patienceUs) {
    yield sleep(patienceUs);
    return broken(28, `${unconnected(patienceUs)}: Timeout was reached`);
  }
  const late = broken(
    28,
    `Operation timed out after ${Math.floor(limitUs(call, '-m') / MS)} milliseconds with 0 bytes received`,
  );
  const tripsUs = (isSecure ? 3 : 2) * connectUs;
  yield sleep(Math.min(tripsUs, leftUs));
  if (tripsUs > leftUs) return late;
  const refusal = broken(7, `${unconnected(connectUs)}: Couldn't connect to server`);
  const silence = broken(52, 'Empty reply from server');
  const speaksTls = (fleet.certificate?.(to, port) ?? null) !== null;
  if (!fleet.reaches(machine, to) || ((isSecure || speaksTls) && !isOpen(fleet, to, port))) return refusal;
  const failure = isSecure ? handshake(call, to, name, port) : speaksTls ? silence : null;
  if (failure !== null) return failure;
  const reply = fleet.http(to, port, { ...request, path, query }, { from: machine, name });
  if (reply === null) return refusal;
  const answer = 'code' in reply ? reply : yield* answerBy(call, reply, endUs);
  if (answer === undefined) return late;
  if (answer === null) return silence;
  const code = answer.code >= 400 && args.has('-f', '--fail-with-body') ? 22 : 0;
  return { code, problem: `The requested URL returned error: ${answer.code}`, answer, connectUs };
}
