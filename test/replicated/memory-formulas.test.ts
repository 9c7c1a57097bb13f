import { expect, it } from 'vitest';
import type { RealThread } from '../../src/programs/linux/tracing/real-thread.ts';
import { Formulas, pathsIn } from '../../src/replicated/memory/formulas.ts';
import { VoteReader } from '../../src/replicated/memory/no-vote.ts';
import { VariableReader } from '../../src/replicated/memory/variable-reader.ts';

it('formulas follow the memory, and keep all bits of wide and unsigned integers', () => {
  const memory = Buffer.alloc(24);
  const thread = { read: (at: number, bytes: Buffer) => memory.copy(bytes, 0, at) } as unknown as RealThread;
  const unsigned = (offset: number, bytes: number) => ({ offsets: [offset], bytes, isSigned: false });
  const layout = { id: unsigned(0, 8), first: unsigned(8, 8), count: unsigned(16, 1) };
  const reader = new VariableReader(0, new Map(Object.entries(layout)));
  const formulas = new Formulas({ vote: 'id', term: 'first', op_number: ['first + count - 1', '7'] }, reader.integers);

  const vote = () => new VoteReader(undefined).idIn(formulas.votedFor, {});

  memory.writeBigInt64LE(-1n);
  reader.refresh(thread);
  expect([formulas.state(), vote()]).toEqual([{ term: 0, op_number: 7 }, '']);

  memory.writeBigUInt64LE(0x8000_0000_8000_0001n);
  memory.writeBigUInt64LE(0x1_8000_0000n, 8);
  memory.writeUInt8(200, 16);
  reader.refresh(thread);
  expect(formulas.state()).toEqual({ term: 0x1_8000_0000, op_number: 0x1_8000_0000 + 199 });
  expect(vote()).toBe(String(0x8000_0000_8000_0001n));
});

it('a digest keeps all 64 bits', () => {
  const memory = Buffer.alloc(16);
  const thread = { read: (at: number, bytes: Buffer) => memory.copy(bytes, 0, at) } as unknown as RealThread;
  const variables = { applied_number: 'applied', digest: 'hash' };
  const layout = pathsIn(variables).map(
    (path, at) => [path, { offsets: [8 * at], bytes: 8, isSigned: false }] as const,
  );
  const reader = new VariableReader(0, new Map(layout));
  memory.writeBigUInt64LE(7n);
  memory.writeBigUInt64LE(0xf000_0000_0000_0001n, 8);
  reader.refresh(thread);
  expect(new Formulas(variables, reader.integers).state()).toEqual({ applied_number: 7, digest: 'f000000000000001' });
});
