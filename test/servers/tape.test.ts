import { expect, it } from 'vitest';
import { Tape } from '../../src/servers/tape.ts';

function played(...answers: string[]): string[] {
  const calls: string[] = [];
  const link = {
    open: () => void calls.push('open'),
    write: (bytes: Uint8Array) => void calls.push(`${bytes}`),
    read: () => Buffer.from(answers.shift()!),
    close: () => void calls.push('close'),
  };
  const tape = new Tape();
  const piece = Buffer.from('PO');
  tape.opened(link);
  tape.wrote(link, Buffer.from('PING'));
  tape.read(link, piece);
  // A link reads each piece into the same buffer.
  tape.read(link, piece.fill('NG'));
  tape.closed(link);
  tape.play();
  return calls;
}

it('plays what was sent, and takes the answer in any pieces', () => {
  expect(played('P', 'ONG')).toEqual(['open', 'PING', 'close']);
});

it('throws where the server answers differently', () => {
  expect(() => played('PANG')).toThrow('answers differently');
  expect(() => played('PONGS')).toThrow('answers differently');
});
