import { describe, expect, it } from 'vitest';
import { parseJson } from '../../../src/plan/input/json.ts';
import { readLines, readText } from '../../../src/plan/input/text.ts';
import { parseYaml } from '../../../src/plan/input/yaml.ts';
import { scratch } from '../../support/scratch.ts';

const saved = (bytes: Uint8Array) => `${scratch({ f: bytes })}/f`;

describe('text', () => {
  // Lines of odd length, so that reads of the file end within characters and between CR and LF.
  const text = 'aé€😀b\n'.repeat(70_000);
  const windows = `\ufeff${text.replaceAll('\n', '\r\n')}`;

  it.each([
    ['UTF-8', Buffer.from(text)],
    ['UTF-8 with a mark and CRLF', Buffer.from(windows)],
    ['CR alone', Buffer.from(text.replaceAll('\n', '\r'))],
    ['UTF-16LE', Buffer.from(windows, 'utf16le')],
    ['UTF-16BE', Buffer.from(windows, 'utf16le').swap16()],
  ])('reads %s', (_, bytes) => {
    const file = saved(bytes);
    expect(readText(file, 'text') === text).toBe(true);
    expect(`${[...readLines(file, 'text')].join('\n')}\n` === text).toBe(true);
  });

  it.each([
    [
      /f:70001:4: this is not text in UTF-8/,
      Buffer.concat([Buffer.from(windows), Buffer.from('café au lait', 'latin1')]),
    ],
    [/f:2:4: this is not text in UTF-8/, Buffer.from('\ncafé', 'latin1')],
    [/f:1:2: this is not text in UTF-8/, Buffer.from('id: a', 'utf16le')],
    [/f:1:2: this is not text in UTF-8/, Buffer.from('\ufeffa\ud800b', 'utf16le')],
  ])('refuses with %s', (message, bytes) => expect(() => readText(saved(bytes), 'text')).toThrow(message));
});

describe('YAML and JSON', () => {
  const bomb = Array.from({ length: 30 }, (_, n) => `a${n + 1}: &a${n + 1} [*a${n}, *a${n}]`).join('\n');

  it.each([
    [/f:1:\d+: is nested too deeply/, '['.repeat(20_000)],
    [/f:1:\d+: is nested too deeply/, '- '.repeat(20_000)],
    [/f:6\d:\d+: is nested too deeply/, Array.from({ length: 500 }, (_, n) => `${' '.repeat(n)}a:`).join('\n')],
    [/f:15:\d+: uses anchors too often/, `a0: &a0 x\n${bomb}`],
    [/f:1:8: nothing has the anchor &a yet/, 'a: &a [*a]'],
    [/f:2:1: a second document/, 'a: 1\n---\nb: 2'],
    [/f:2:1: .*unique/, 'a: 1\na: 2'],
  ])('refuses YAML with %s', (message, text) => expect(() => parseYaml(text, 'f')).toThrow(message));

  it('takes brackets in a text for text', () => {
    expect(parseYaml(`a: '${'['.repeat(99)}'\n---\n`, 'f').value).toEqual({ a: '['.repeat(99) });
  });

  it.each([
    [/f:1:65: is nested too deeply/, '['.repeat(20_000)],
    [/f:2:2: key a stands twice/, '{"a":1,\n "a":2}'],
    [/f:2:1: is not JSON/, '{"a":1,\n}'],
    [/f:1:1: is not JSON/, ''],
  ])('refuses JSON with %s', (message, text) => expect(() => parseJson(text, 'f')).toThrow(message));

  it.each([parseJson, parseYaml])('finds a value, its key, and what is nearest to a missing one', (parse) => {
    const { located } = parse('{"a": [1,\n {"b": 2}]}', 'f');
    expect(located.at(['a', 1, 'b'], '', '')).toMatchObject({ line: 2, column: 8, path: 'a[1].b' });
    expect(located.at(['a', 1, 'b'], '', '', true)).toMatchObject({ line: 2, column: 3 });
    expect(located.at(['a', 1, 'c'], '', '')).toMatchObject({ line: 2, column: 2 });
  });
});
