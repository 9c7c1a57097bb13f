/** Asks a real node for its status. The request comes from the router, so no partition hides the answer. */
import { spawn } from 'node:child_process';
import { connect } from 'node:net';
import type { Readable } from 'node:stream';
import type { StatusRequest } from '../../../system/definition/cluster.ts';
import { responseIn } from '../../../system/http/wire.ts';
import { requestBytes } from '../../states/status-requests.ts';

const PATIENCE_MS = 2_000;

function answerOn(stream: Readable, { path }: StatusRequest, close: () => void): Promise<string | undefined> {
  return new Promise((resolve) => {
    let received = '';
    const end = (text: string | undefined): void => {
      clearTimeout(timer);
      close();
      resolve(text);
    };
    const timer = setTimeout(() => end(undefined), PATIENCE_MS);
    const read = (isClosed: boolean): void => {
      const raw = isClosed && received !== '' ? { status: 200, body: received } : undefined;
      const response = path === undefined ? raw : responseIn(received, 'GET', isClosed);
      if (response !== undefined || isClosed) end(response?.status === 200 ? response.body : undefined);
    };
    stream.on('data', (bytes: Buffer) => {
      received += bytes.toString('latin1');
      read(false);
    });
    stream.on('error', () => {}).on('close', () => read(true));
  });
}

export function askAt(address: string, name: string, request: StatusRequest): Promise<string | undefined> {
  const socket = connect(request.port, address);
  socket.write(requestBytes(request, name));
  return answerOn(socket, request, () => socket.destroy());
}

/** For a node that listens only on its own loopback. `dial` is the command that connects to the port there. */
export function askOnLoopback(
  [tool, ...args]: readonly string[],
  name: string,
  request: StatusRequest,
): Promise<string | undefined> {
  const child = spawn(tool!, args, { stdio: ['pipe', 'pipe', 'ignore'] });
  child.stdin.on('error', () => {}).write(requestBytes(request, name));
  return answerOn(child.stdout, request, () => child.stdin.end());
}
