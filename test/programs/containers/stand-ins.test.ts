import { createHash, createPrivateKey, hash, X509Certificate } from 'node:crypto';
import { describe, expect, it } from 'vitest';
import { withStandIns } from '../../../src/programs/containers/kubernetes/stand-ins.ts';
import { uidFrom } from '../../../src/system/definition/pod-context.ts';
import { needs } from '../linux/kit.ts';
import { certificates } from './kit.ts';

type Entries = Record<string, string>;

function replaced(...renderings: Entries[]): { entries: Entries; refused: string[] } {
  const [one, other] = renderings.map((each) => [{ kind: 'Secret', name: 'keys', value: { stringData: { ...each } } }]);
  const { value, random } = withStandIns(one!, other!)[0]!;
  return { entries: value.stringData, refused: random.map((path) => String(path[1])) };
}

function rendering(count: number): Entries {
  const bytes = (name: string, outputLength: number): Buffer =>
    createHash('shake256', { outputLength })
      .update(name + count)
      .digest();
  const word = (name: string): string => bytes(name, 30).toString('base64').replace(/\W/g, '').slice(0, 10);
  return {
    file: `user: me\nurl: store://me:${word('a')}@host/0\nother=${word('b')}\n`,
    password: word('a'),
    header: `Basic ${btoa(`me:${word('a')}`)}`,
    sum: hash('sha256', word('a')),
    id: uidFrom(word('c')),
    key: bytes('d', 32).toString('base64'),
    signs: String.fromCharCode(...bytes('e', 12).map((byte) => 32 + (byte % 95))),
  };
}

it('gives the same stand-ins for any two renderings, and keeps what follows from a password', () => {
  const { entries, refused } = replaced(rendering(0), rendering(1));
  const { password = '' } = entries;
  expect([refused, password.length, atob(entries['key']!).length]).toEqual([[], 10, 32]);
  expect(entries).toMatchObject({
    file: expect.stringMatching(`^user: me\nurl: store://me:${password}@host/0\nother=[a-f]{10}\n$`),
    header: `Basic ${btoa(`me:${password}`)}`,
    sum: hash('sha256', password),
    id: expect.stringMatching(/^\w{8}-\w{4}-4\w{3}-a\w{3}-\w{12}$/),
  });
  for (let count = 1; count < 300; count++)
    expect(replaced(rendering(count), rendering(-count)).entries).toEqual(entries);
});

it('has none for a salted hash or a short value', () => {
  const [one, other] = ['a', 'b'].map((each) => ({ hashed: `me:$2a$10$${each.repeat(53)}`, short: each }));
  expect(replaced(one!, other!).refused).toEqual(['hashed', 'short']);
});

describe('generated certificates', () => {
  needs('openssl');

  it('still fit their keys, their names and their authority', () => {
    const [one, other] = [certificates(), certificates()];
    const { entries } = replaced(one, other);
    const [ca, own] = [new X509Certificate(entries['ca']!), new X509Certificate(entries['crt']!)];
    const fits = [
      own.checkIssued(ca),
      own.verify(ca.publicKey),
      own.checkPrivateKey(createPrivateKey(entries['key']!)),
    ];
    expect([...fits, own.checkHost('log')]).toEqual([true, true, true, 'log']);
    expect(replaced(other, one).entries).toEqual(entries);
    expect(replaced({ crt: one.crt }, { crt: other.crt }).refused).toEqual(['crt']);
  });
});
