/** Reads the state of a program in any language, by asking it over a socket. */

import type { Closable } from '../../programs/kernel/calls.ts';
import { addressOn } from '../../programs/kernel/packet.ts';
import type { Kernel } from '../../programs/supervisor/kernel.ts';
import { cut } from '../../report/explain/words.ts';
import type { StatusAnswer, StatusRequest } from '../../system/definition/cluster.ts';
import { readExposition } from '../../system/http/exposition.ts';
import { bytesOf, responseIn } from '../../system/http/wire.ts';
import { latin1 } from '../../system/work/exchanges.ts';

/** A server may export a gauge only after it has first set it, so this is no error of the config. */
export class MissingSample extends Error {}

export function answerOf(node: string, text: string): StatusAnswer {
  return {
    node,
    text,
    get json() {
      return JSON.parse(text);
    },
    metric(name, labels = {}, otherwise) {
      // A page may have thousands of samples, and is read several times in a simulated second.
      const read = readExposition(
        text
          .split('\n')
          .filter((line) => line.startsWith(name))
          .join('\n'),
        [],
      );
      const found = (typeof read === 'string' ? [] : read.samples).find(
        (sample) =>
          sample.name === name &&
          Object.entries(labels).every(([key, value]) => new Map(sample.labels).get(key) === value),
      );
      const value = found?.value ?? otherwise;
      if (value !== undefined) return value;
      throw new MissingSample(
        `the answer has no such sample of the metric ${name}, and metric() has no default as its third argument`,
      );
    },
  };
}

export function requestBytes({ port, path, body }: StatusRequest, node: string): Buffer {
  if (path === undefined) return Buffer.from(body ?? '');
  return bytesOf({
    method: body === undefined ? 'GET' : 'POST',
    url: `http://${node}:${port}${path}`,
    headers: body === undefined ? [] : [['Content-Type', 'application/json']],
    body: Buffer.from(body ?? ''),
    followsRedirects: false,
  });
}

/** Sends one request. `onEnd` gets the answer, or why there is none. To be called within an event of the kernel's host. */
export function askForStatus(
  { machine, sockets }: Kernel,
  request: StatusRequest,
  viaLoopback: boolean,
  onEnd: (answer: StatusAnswer | string) => void,
): Closable {
  let received = '';
  let isOver = false;
  const close = (): void => {
    isOver = true;
    connection.close();
  };
  const end = (answer: StatusAnswer | string): void => {
    if (isOver) return;
    close();
    onEnd(answer);
  };
  const read = (isClosed: boolean): void => {
    const raw = isClosed && received !== '' ? { status: 200, body: received } : undefined;
    const response = request.path === undefined ? raw : responseIn(received, 'GET', isClosed);
    if (response?.status === 200) end(answerOf(machine.name, response.body));
    else if (response !== undefined) end(`it answers ${response.status} ${cut(response.body, 100)}`);
    else if (isClosed) end('it closes the connection without an answer');
  };
  const owner = { isAlive: true, writesWhole: true, opened: new Set<Closable>(), enter: (go: () => void) => go() };
  const to = { address: viaLoopback ? '127.0.0.1' : addressOn(machine), port: request.port };
  const connection = sockets.connect(owner, to, {
    onOpen: () => void connection.write(requestBytes(request, machine.name)),
    onData(bytes) {
      received += latin1(bytes);
      read(false);
    },
    onEnd: () => read(true),
    onError: (code) => end(`${code} on port ${request.port}`),
    onDrain() {},
  });
  return { close };
}
