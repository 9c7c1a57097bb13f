import { describe, expect, it } from 'vitest';
import { glimpse } from '../../../src/programs/node/guest/trace/glimpse.ts';
import { Conversation } from '../../../src/programs/servers/redis/conversation.ts';
import { encode, withStrings } from '../../../src/programs/servers/redis/resp.ts';
import { commandText, replyText } from '../../../src/programs/servers/redis/words.ts';

/** The name of the command that each reply answers, when all bytes arrive one by one. */
function paired(commands: string[][], replies: string): (string | null)[] {
  const conversation = new Conversation(false);
  const requests = [...commands.map(encode).join('')].flatMap((byte) => conversation.requests(byte, [], 0));
  expect(requests.map(({ command }) => command?.words)).toEqual(commands);
  for (const { command } of requests) conversation.expect(command!);
  const responses = [...replies].flatMap((byte) => conversation.responses(byte));
  expect(responses.map(({ bytes }) => bytes).join('')).toBe(replies);
  return responses.map(({ command }) => command?.name ?? null);
}

describe('a conversation with Redis', () => {
  it('pairs nested replies, attributes and pushes of RESP 3', () => {
    const replies = '%1\r\n+a\r\n*2\r\n_\r\n$2\r\n\r\n\r\n>2\r\n$10\r\ninvalidate\r\n*0\r\n|1\r\n+ttl\r\n:1\r\n$-1\r\n';
    expect(
      paired(
        [
          ['hgetall', 'a\r\n'],
          ['GET', ''],
        ],
        replies,
      ),
    ).toEqual(['HGETALL', null, 'GET']);
  });

  it('tells messages from replies in RESP 2 only for a subscriber', () => {
    const [message, confirmed] = [encode(['message', 'a', 'hi']), encode(['subscribe', 'a', '1'])];
    expect(paired([['LRANGE', 'list', '0', '2']], message)).toEqual(['LRANGE']);
    const replies = confirmed + confirmed + message + encode(['pong', '']);
    expect(paired([['SUBSCRIBE', 'a', 'b'], ['PING']], replies)).toEqual(['SUBSCRIBE', null, null, 'PING']);
  });

  it('gives each command of one packet the line that wrote it', () => {
    const first = encode(['GET', 'a']);
    const sites = [
      [0, 'a.ts:1'],
      [first.length, 'a.ts:2'],
    ] as const;
    const requests = new Conversation(false).requests(`${first}PING\r\n`, sites, 0);
    expect(requests.map(({ command }) => command?.site)).toEqual(['a.ts:1', 'a.ts:2']);
  });

  it('changes strings inside a reply, and their lengths', () => {
    expect(withStrings('*2\r\n:1\r\n$2\r\nab\r\n', (text) => `${text}c`)).toBe('*2\r\n:1\r\n$3\r\nabc\r\n');
  });

  it('is put into words without raw bytes', () => {
    expect(glimpse(Buffer.from(encode(['AUTH', 'secret']) + encode(['SET', 'a', '1'])))).toBe('AUTH; SET a 1');
    expect(commandText({ name: 'SET', words: ['set', 'a b', '\x93\x01\x02'], site: '' })).toBe('SET "a b" (3 bytes)');
    expect(replyText('*3\r\n$2\r\n\xc3\xa9\r\n_\r\n-ERR no\r\n')).toBe('["é", nil, error ERR no]');
  });
});
