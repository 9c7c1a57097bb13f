import type { StreamEnd, StreamEvents } from '../../../kernel/calls.ts';
import type { Internal } from '../../outside.ts';
import type { Channel } from '../../processes.ts';
import { binding } from '../library/library.ts';
import { life } from '../runtime/life.ts';
import { step } from '../runtime/loop.ts';
import { unsupported } from '../runtime/unsupported.ts';

/** The pipes between a process and its child: standard streams, and the channel for messages and sockets. */

interface SentSocket {
  readonly end: StreamEnd;
  readonly isPipe: boolean;
  readonly isIpv6: boolean;
}

/** Without bytes, it is the end of the stream. */
interface Chunk {
  readonly bytes?: Uint8Array;
  readonly socket?: SentSocket | undefined;
}

function toSend(handle: Internal): SentSocket {
  if (handle.isConnected !== true)
    unsupported('sending a server or a datagram socket to another process, as a cluster without round-robin does,');
  const name: { family?: string } = {};
  handle.getsockname?.(name);
  return { end: handle.share(), isPipe: handle instanceof binding('pipe_wrap').Pipe, isIpv6: name.family === 'IPv6' };
}

function received({ end, isPipe, isIpv6 }: SentSocket): object {
  const handle = isPipe ? new (binding('pipe_wrap').Pipe)(0) : new (binding('tcp_wrap').TCP)(0);
  if (isIpv6) handle.bind6('::');
  life.host.processes.adopt(end, (own) => handle.attach(own));
  return handle;
}

/** Makes a channel the other end of one of libuv's pipes. `name` is how traces call the peer. */
export function attach(pipe: Internal, channel: Channel, name: string): Internal {
  const address = { address: '', port: 0, path: name };
  let socket: SentSocket | undefined;
  let hasEnded = false;
  const nothing = (): void => {};
  const events: StreamEvents = pipe.attach({
    ...{ local: address, remote: address, isFull: false, setReading: nothing, keepAlive: nothing },
    write(bytes: Uint8Array): number {
      // The program may use its buffer again.
      channel.send({ bytes: new Uint8Array(bytes), socket });
      socket = undefined;
      return bytes.length;
    },
    end: () => void channel.send({}),
    reset: () => channel.close(),
    close: () => channel.close(),
  } satisfies StreamEnd);
  for (const method of ['writeBuffer', 'writeUtf8String']) {
    const write = pipe[method];
    pipe[method] = (request: unknown, data: unknown, handle?: unknown): unknown => {
      if (handle) socket = toSend(handle);
      return write.call(pipe, request, data);
    };
  }
  const read = (chunk: Chunk | null): void => {
    if (hasEnded || pipe.isClosed) return;
    hasEnded = chunk?.bytes === undefined;
    if (chunk?.socket !== undefined) pipe.pendingHandle = received(chunk.socket);
    if (chunk?.bytes === undefined) events.onEnd();
    else events.onData(chunk.bytes, '', []);
  };
  life.host.processes.listen(channel, () => {
    for (const chunk of channel.inbox.splice(0)) step(() => read(chunk as Chunk | null));
  });
  return pipe;
}
