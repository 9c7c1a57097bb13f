import { describe, expect, it } from 'vitest';
import { printable } from '../../src/cli/terminal/output.ts';
import { painter } from '../../src/report/paint.ts';
import { plainText } from '../../src/report/plain-text.ts';

const ESC = String.fromCharCode(27);
const HOSTILE = `::error::title ${ESC}[2J${ESC}[31mRED${String.fromCharCode(7)}\n  ::error::second\r\nrest ::still text\ttab`;

describe('texts that would give orders', () => {
  it('shows every control character instead of sending it', () => {
    expect(plainText(`a${ESC}]0;x${String.fromCharCode(0x9b)}b\rc`)).toBe('a\\u001b]0;x\\u009bb\\u000dc');
    expect(plainText('left‮right')).toBe('left\\u202eright');
  });

  it('begins no line as a CI service expects its orders, and keeps the words', () => {
    expect(printable(HOSTILE).split('\n')).toEqual([
      ': :error::title \\u001b[2J\\u001b[31mRED\\u0007',
      '  : :error::second',
      'rest ::still text\ttab',
    ]);
  });

  it('lets our own colours through where there are some, and nothing beside', () => {
    const text = `${painter(true).bad('no')} ${ESC}[2J`;
    expect(printable(text, 'painted')).toBe(`${painter(true).bad('no')} \\u001b[2J`);
    expect(printable(text)).not.toContain(ESC);
  });

  it('leaves documents as they are', () => {
    expect(printable('::error title=x::y\n', 'document')).toBe('::error title=x::y\n');
    const json = JSON.stringify({ text: HOSTILE + String.fromCharCode(0x9b) }, null, 2);
    expect(JSON.parse(printable(json))).toEqual(JSON.parse(json));
  });
});
