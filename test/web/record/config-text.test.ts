import { expect, it } from 'vitest';
import { ConfigText, NotEditable, quoted } from '../../../src/web/record/config-text.ts';

const edited = (text: string, edit: (config: ConfigText) => void): string => {
  const config = new ConfigText(text);
  edit(config);
  return config.text;
};

it('changes only the named keys, through constants and calls, and keeps comments, types and line ends', () => {
  const before = `const env: Record<string, string> = {
  A: 'a', // first
  B: 'b',
  C: 'c' // last
};
export default defineSystem({ services: { db: postgres({ port: 1 }), api: { env } } });`;
  const after = `const env: Record<string, string> = {
  A: 'x', // first
  C: 'c', // last
  'D-1': 'd',
};
export default defineSystem({ services: { db: postgres({ port: 1, setup: s }), api: { env, localhost: { 80: 'h' } } } });`;
  for (const end of ['\n', '\r\n']) {
    const text = edited(before.replaceAll('\n', end), (config) => {
      const env = ['services', 'api', 'env'];
      config.set([...env, 'A'], "'x'");
      config.remove([...env, 'B']);
      config.set([...env, 'D-1'], "'d'");
      config.set(['services', 'db', 'setup'], 's');
      config.set(['services', 'api', 'localhost', '80'], "'h'");
    });
    expect(text).toBe(after.replaceAll('\n', end));
  }
});

it('spreads a value that is no object literal', () => {
  expect(edited('defineSystem({ env: load() })', (config) => config.set(['env', 'A'], '1'))).toBe(
    'defineSystem({ env: { ...load(), A: 1 } })',
  );
});

it('keeps an object on one line when its only key is replaced', () => {
  const text = edited("defineSystem({ localhost: { 5432: 'db' } })", (config) => {
    config.remove(['localhost', '5432']);
    config.set(['localhost', '5433'], "'db'");
  });
  expect(text).toBe("defineSystem({ localhost: { 5433: 'db' } })");
});

it('writes any text as a string', () => {
  for (const text of ["it's", 'a\\', '\\"', '"); evil("', 'a\nb'])
    expect(new Function(`return ${quoted(text)}`)()).toBe(text);
});

it.each(['defineSystem(make())', 'defineSystem({}); defineSystem({})', 'defineSystem({'])(
  'does not edit %s',
  (text) => {
    expect(() => new ConfigText(text)).toThrow(NotEditable);
  },
);
