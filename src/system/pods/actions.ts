/** What probes, hooks and health checks do: a command in a container, or a request to its host. */

import { masked } from '../../plan/secrets/masking.ts';
import type { Closable } from '../../programs/kernel/calls.ts';
import { addressOn } from '../../programs/kernel/packet.ts';
import type { Channel, Report } from '../../programs/node/processes.ts';
import type { Kernel } from '../../programs/supervisor/kernel.ts';
import type { Unit } from '../../programs/supervisor/unit.ts';
import { SECOND } from '../../sim/time.ts';
import type { PodAction } from '../definition/pods.ts';
import { headerOf } from '../http/messages.ts';
import { undecodedIn } from '../http/wire.ts';
import { OlderTls, TlsClient } from './tls-client.ts';

const SHOWN_LENGTH_MAX = 200;
/** As in Go's HTTP client, which the kubelet uses. */
const REDIRECTS = [301, 302, 303, 307, 308];
const REQUESTS_MAX = 10;

/** An HTTP hook succeeds with any status, and a probe only with one below 400. */
type Purpose = 'probe' | 'lifecycle';

export interface Attempt {
  /** Undefined while it lasts, '' after a success, and otherwise a phrase such as `has exited with 1`. */
  outcome(): string | undefined;
  cancel(): void;
}

function lastLineOf({ inbox }: Channel): string {
  const chunks = (inbox as ({ bytes: Uint8Array } | null)[]).flatMap((chunk) => (chunk ? [chunk.bytes] : []));
  return masked(Buffer.concat(chunks).toString()).trim().split('\n').at(-1)!.slice(0, SHOWN_LENGTH_MAX);
}

/** As a child of the unit, the command ends with it. Its output stays out of the host's log. */
export function runIn(kernel: Kernel, unit: Unit, argv: readonly string[]): Attempt {
  const calls = kernel.children.callsOf({ isAlive: true, opened: new Set(), enter() {} }, { ...unit, isProbe: true });
  const [reports, reporter] = calls.channel();
  const [output, writer] = calls.channel();
  const pid = calls.spawn({
    parentPid: 0,
    argv: kernel.around.withSettings(argv),
    isTool: true,
    execArgv: [],
    env: unit.env,
    folder: unit.image.folder,
    stdio: [null, writer, writer],
    reports: reporter,
    ends: [writer],
  });
  return {
    outcome() {
      const end = (reports.inbox as (Report | null)[]).find((report) => report?.exitCode !== undefined);
      if (!end) return undefined;
      if (end.exitCode === 0 && end.signal === undefined) return '';
      const printed = lastLineOf(output);
      return `has exited with ${end.signal ?? end.exitCode}${printed && `, after printing: ${printed}`}`;
    },
    cancel: () => void kernel.kill(pid, 'SIGKILL'),
  };
}

function requestText({ path, headers = [] }: PodAction, authority: string, purpose: Purpose): string {
  const usual = [
    ['Host', authority],
    ['User-Agent', `kube-${purpose}/1.34`],
    ['Accept', '*/*'],
    ['Connection', 'close'],
  ].filter(([name]) => !headers.some(([given]) => given.toLowerCase() === name!.toLowerCase()));
  return [`GET ${path} HTTP/1.1`, ...[...usual, ...headers].map((each) => each.join(': ')), '', ''].join('\r\n');
}

/** The kubelet follows a redirect only to the same host. Any other counts as a success. */
function redirected({ machine }: Kernel, action: PodAction, location: string): PodAction | undefined {
  const address = addressOn(machine);
  const url = URL.parse(location, `${action.usesTls ? 'https' : 'http'}://${address}:${action.port}${action.path}`);
  if (url?.hostname !== address) return undefined;
  const usesTls = url.protocol === 'https:';
  return { ...action, usesTls, port: Number(url.port || (usesTls ? 443 : 80)), path: url.pathname + url.search };
}

/** A text says why the request has failed. */
function decrypted({ around, machine }: Kernel, tls: TlsClient, bytes: Uint8Array): Buffer | string {
  try {
    return tls.read(bytes);
  } catch (error) {
    const { message } = error as Error;
    const remedy =
      'allow TLS 1.3 in the server, or list the key, such as readinessProbe, under `ignore` of kubernetes()';
    if (error instanceof OlderTls) around.diedOf(machine.id, `${message} is not simulated`, remedy);
    return `has failed in TLS: ${message}`;
  }
}

/** The kubelet runs on the pod's node, so no partition comes between them. It asks at the pod's address, not at localhost. */
function request(kernel: Kernel, action: PodAction, purpose: Purpose, count = 1): Attempt {
  const { sockets, machine, agenda } = kernel;
  const to = { address: addressOn(machine), port: action.port! };
  let received = '';
  let outcome: string | undefined;
  let next: Attempt | undefined;
  let tls: TlsClient | undefined;
  const end = (result: string): void => {
    if (outcome === undefined) agenda.after(0, () => connection.close());
    outcome ??= result;
  };
  const read = (isClosed: boolean): void => {
    if (outcome !== undefined) return;
    const { status = 0, headers = [] } = undecodedIn(received, 'GET', isClosed) ?? {};
    const location = REDIRECTS.includes(status) ? headerOf(headers, 'location') : undefined;
    const further = location ? redirected(kernel, action, location) : undefined;
    if (further !== undefined) {
      end(`has been redirected ${REQUESTS_MAX} times`);
      if (count < REQUESTS_MAX) next = request(kernel, further, purpose, count + 1);
    } else if (status > 0) end(status < 400 || purpose === 'lifecycle' ? '' : `has got the status ${status}`);
    else if (isClosed) end('has got no answer before the connection was closed');
  };
  const owner = { isAlive: true, writesWhole: true, opened: new Set<Closable>(), enter: (go: () => void) => go() };
  const connection = sockets.connect(owner, to, {
    onOpen() {
      const text = Buffer.from(requestText(action, `${to.address}:${to.port}`, purpose));
      if (action.path === undefined) end('');
      else if (action.usesTls) tls = new TlsClient(text, (bytes) => connection.write(bytes));
      else connection.write(text);
    },
    onData(bytes) {
      const plain = tls === undefined ? Buffer.from(bytes) : decrypted(kernel, tls, bytes);
      if (typeof plain === 'string') end(plain);
      else received += plain.toString('latin1');
      read(tls?.hasEnded === true);
    },
    onEnd: () => read(true),
    onError: (code) => end(`has got ${code} on port ${to.port}`),
    onDrain() {},
  });
  return {
    outcome: () => (next === undefined ? outcome : next.outcome()),
    cancel: () => (next === undefined ? end('was cancelled') : next.cancel()),
  };
}

/** To be called within an event of the kernel's host. */
export function begin(kernel: Kernel, unit: Unit, action: PodAction, purpose: Purpose): Attempt {
  if (action.command !== undefined) return runIn(kernel, unit, action.command);
  if (action.port !== undefined) return request(kernel, action, purpose);
  const endUs = kernel.world.nowUs + action.sleepSeconds! * SECOND;
  return { outcome: () => (kernel.world.nowUs < endUs ? undefined : ''), cancel() {} };
}
